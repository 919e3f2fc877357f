/** Exploring all schedules: completeness, and the detection of faulty nodes. */
import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { Node, type SendBody } from "../../../lib/mod.ts";
import type { RpcCallback } from "../../../lib/core/rpc/pending_rpcs.ts";
import {
  type Explorable,
  explore,
  replay,
} from "../../../lib/testing/sim/mod.ts";
import { type NodeClass, Rpcs } from "./explore/rpcs.ts";
import { WORLDS } from "./explore/worlds.ts";
import { runScript } from "../../support/run_script.ts";
import { test } from "../../support/permissions.ts";

/** Words from letters in any order, each up to a maximum number; `wrong` is a problem. */
function words(letters: Record<string, number>, wrong?: string): Explorable {
  let word = "";
  return {
    actions: () =>
      Object.keys(letters).filter((one) =>
        word.split(one).length <= letters[one]!
      ),
    act: (letter) => word += letter,
    state: () => word,
    problem: () => word === wrong ? `it says ${word}` : undefined,
  };
}

Deno.test("explore tries all orders and returns a shortest schedule with a problem", () => {
  const { counterexample: _, ...all } = explore({
    start: () => words({ a: 1, b: 1, c: 1 }),
  });
  // 3 + 3 * 2 + 3 * 2 * 1 words and the empty one.
  assertEquals(all, { states: 16, seenAgain: 0, depth: 3, complete: true });
  const start = () => words({ a: 2, b: 2 }, "aba");
  const { counterexample } = explore({ start });
  assertEquals(counterexample, {
    schedule: ["a", "b", "a"],
    problem: "it says aba",
  });
  assertEquals(replay(start, counterexample!.schedule), "it says aba");
  assertEquals(replay(start, ["a", "b"]), undefined);
});

Deno.test("explore doesn't continue from a state that it has already seen", () => {
  const sorted = () => {
    const world = words({ a: 1, b: 1, c: 1 });
    return { ...world, state: () => [...world.state()].sort().join("") };
  };
  const { states, seenAgain } = explore({ start: sorted });
  assertEquals({ states, seenAgain }, { states: 8, seenAgain: 12 - 7 });
});

Deno.test("explore stops at `maxDepth`, `maxStates` and `maxMs`", () => {
  const start = () => words({ a: 9, b: 9 });
  const { depth, complete, states } = explore({ start, maxDepth: 4 });
  assertEquals([depth, complete, states], [4, false, 31]);
  const few = explore({ start, maxStates: 20 });
  assertEquals([few.depth, few.complete, few.states], [3, false, 20]);
  const none = explore({ start, maxMs: 0 });
  assertEquals([none.depth, none.complete, none.states], [0, false, 1]);
  assertThrows(
    () => explore({ start, maxDepth: -1 }),
    RangeError,
    "'maxDepth' must be a number from 0, got -1",
  );
});

Deno.test("explore reports an action that throws, and replay rejects an impossible action", () => {
  const start = () => ({
    ...words({ a: 1 }),
    act: () => {
      throw new Error("no");
    },
  });
  const { counterexample } = explore({ start });
  assertEquals(counterexample!.problem, "'a' throws Error: no");
  assertEquals(replay(start, ["a"]), "'a' throws Error: no");
  assertThrows(
    () => replay(() => words({ a: 1 }), ["a", "b"]),
    Error,
    "Action 2, 'b', is not possible. Possible actions: none",
  );
});

for (const [name, { start }] of Object.entries(WORLDS)) {
  Deno.test(`explore ${name}: finds no problem in 300 states`, () => {
    const { states, seenAgain, counterexample } = explore({
      start,
      maxStates: 300,
    });
    assertEquals(counterexample, undefined);
    assert(states === 300 && seenAgain > 100, `${states}, ${seenAgain}`);
  });
}

/** A node that accepts replies from any sender. */
class Trusting extends Node {
  readonly #dests: Map<number, string> = new Map();

  override rpc(dest: string, body: SendBody, ...rest: unknown[]): never {
    const id = super.rpc(dest, body, ...rest as [RpcCallback]);
    this.#dests.set(id, dest);
    return id as never;
  }

  override receive(line: string): void {
    const message = JSON.parse(line);
    const src = this.#dests.get(message.body.in_reply_to) ?? message.src;
    super.receive(JSON.stringify({ ...message, src }));
  }
}

/** Creates a node class that changes the callbacks or options of RPCs. */
function changing(
  change: (
    callback: RpcCallback,
    options: { timeoutMs: number; signal?: AbortSignal },
  ) => [RpcCallback, { timeoutMs: number; signal?: AbortSignal }],
): NodeClass {
  return class extends Node {
    override rpc(dest: string, body: SendBody, ...rest: unknown[]): never {
      const [callback, options] = rest as Parameters<typeof change>;
      return super.rpc(dest, body, ...change(callback, options)) as never;
    }
  };
}

/** Faulty nodes and the expected problem. */
const WRONG: [what: string, Class: NodeClass, found: string][] = [
  [
    "accepts a reply from another node",
    Trusting,
    "replies-checked: RPC ",
  ],
  [
    "calls the callback twice after a timeout",
    changing((callback, options) => [(error, reply) => {
      callback(error, reply);
      if (error?.code === 0) callback(error, reply);
    }, options]),
    "was called a second time",
  ],
  [
    "expires RPCs too early",
    changing((callback, { timeoutMs, ...options }) => [
      callback,
      { ...options, timeoutMs: timeoutMs - 1 },
    ]),
    "never-early: RPC ",
  ],
  [
    "ignores aborts",
    changing((callback, { timeoutMs }) => [callback, { timeoutMs }]),
    "was aborted but is still pending",
  ],
  [
    "drops error replies",
    changing((callback, options) => [
      (error, reply) => error?.code === 22 ? undefined : callback(error, reply),
      options,
    ]),
    "but its callback was not called",
  ],
  [
    "expires all RPCs after the same time",
    changing((callback, options) => [callback, { ...options, timeoutMs: 100 }]),
    "timed out 50 ms late",
  ],
];
for (const [what, Class, found] of WRONG) {
  Deno.test(`explore finds a node that ${what}, and the schedule replays`, () => {
    const start = () => new Rpcs({ nodes: 3, Class });
    const { counterexample } = explore({ start, maxDepth: 6 });
    assert(counterexample !== undefined);
    assertStringIncludes(counterexample.problem, found);
    const { schedule, problem } = counterexample;
    assertEquals(replay(start, schedule), problem);
    assertEquals(replay(() => new Rpcs({ nodes: 3 }), schedule), undefined);
  });
}

const task = (...args: string[]) =>
  runScript(new URL("./explore/main.ts", import.meta.url), ...args);

test("deno task verify explore prints the number of states", async () => {
  const { code, stdout, stderr } = await task("rpcs", "--depth", "3");
  assertEquals([code, stderr], [0, ""]);
  assertStringIncludes(stdout, "\n  3 actions: ");
  assert(
    /all schedules of up to 3 actions: nothing is wrong in \d+ states, \d+ times seen again\n$/
      .test(stdout),
    stdout,
  );
});

test("deno task verify explore --replay prints a transcript of the schedule", async () => {
  const schedule = "rpcs:send,send,time,deliver-0,abort";
  const { code, stdout } = await task("--replay", schedule);
  assertEquals(code, 0);
  assertEquals(stdout.split("\n"), [
    "1 send",
    '  message 0, n0 to n1: {"type":"relay","number":0,"msg_id":1}',
    "2 send",
    '  message 1, n0 to n2: {"type":"refuse","number":1,"msg_id":2}',
    "3 time",
    "  it is 50 ms",
    "  n0's RPC 2 to n2 is reaped",
    "4 deliver-0",
    '  message 2, n1 to n2: {"type":"ask","number":0,"msg_id":1}',
    "5 abort",
    "  n0's RPC 1 to n1 is cancelled",
    "nothing is wrong",
    "",
  ]);
});

test("deno task verify explore rejects invalid options", async () => {
  for (
    const [args, text] of [
      [["nowhere"], "explore: there is no world 'nowhere' (try --help)"],
      [["--replay", "nowhere:send"], "explore: there is no world 'nowhere'"],
      [["--replay", "rpcs:time"], "Action 1, 'time', is not possible"],
      [["rpcs", "--replay", "rpcs:send"], "--replay takes no WORLD argument"],
      [["--depth", "0"], "depth"],
    ] as const
  ) {
    const { code, stdout, stderr } = await task(...args);
    assertEquals([code, stdout], [2, ""]);
    assertStringIncludes(stderr, text);
  }
});
