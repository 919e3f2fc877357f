/** `gyre sim --bin`, with nodes that are functions. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { fileURLToPath } from "node:url";
import { UsageError } from "../../../../lib/util/command_line.ts";
import { outcome } from "../../../support/outcome.ts";
import { root } from "../../../support/root.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import {
  assertMatch,
  racing,
  read,
  sim,
} from "../../../support/search/fake_sim.ts";

/** A counter in lin-kv. Without `cas`, it loses additions. */
const counter =
  (type: "write" | "cas"): FakeProgram => (node) => async (body) => {
    node.options.onLog?.(`got ${body.type}`);
    for (;;) {
      const { value = 0 } = await node.call("lin-kv", {
        type: "read",
        key: "sum",
      });
      if (body.type === "read") return { value };
      const to = value + body.delta;
      const fields = type === "cas"
        ? { from: value, to, create_if_not_exists: true }
        : { value: to };
      const reply = await node.call("lin-kv", { type, key: "sum", ...fields });
      if (reply.type !== "error") return {};
    }
  };

/** A broadcast node that replies once all peers have the message, however late that is. */
const patient: FakeProgram = (node) => {
  const messages = new Set();
  return async ({ type, message }) => {
    if (type === "read") return { messages: [...messages] };
    messages.add(message);
    for (const peer of type === "broadcast" ? node.peers : []) {
      const tell = () => node.call(peer, { type: "gossip", message });
      while (!await Promise.race([tell(), node.sleep(500)]));
    }
    return {};
  };
};

test("sim --bin: a lost update is stored, and the printed command repeats it", async () => {
  const { code, text, files } = await sim(
    "4 --bin BIN --seeds=50 -- x",
    counter("write"),
  );
  assertEquals(code, 1);
  assertEquals(files.length, 4);
  assertStringIncludes(files[3]!, "got add\n");
  const repeat = text.split("Repeat: sim ")[1]!;
  assertMatch(repeat, /^4 --bin BIN --seed \d --date \d{4}-\d\d-01 .* -- x$/);
  const again = await sim(repeat, counter("write"));
  assertEquals([again.code, again.files[1]], [1, files[1]]);
  assertEquals((await sim(repeat, counter("cas"))).code, 0);
});

test("sim --bin: a correct node passes, even in runs that are too short for Maelstrom's checks", async () => {
  const { code, files } = await sim(
    "4 --bin BIN --seeds 6",
    counter("cas"),
  );
  assertEquals([code, files], [0, []]);
  assertEquals((await sim("3b --bin BIN --seeds 6 --ops 1", patient)).code, 0);
  let count = 0;
  const flaky: FakeProgram = () => () =>
    count++ % 2 ? { id: count } : { type: "error", code: 11 };
  const line = "2 --bin BIN --seeds 6 --ops 1 --availability 0.4";
  assertEquals((await sim(line, flaky)).code, 0);
});

test("sim --bin: shrinking keeps the kind of failure", async () => {
  const needsAll: FakeProgram = (node) => {
    const handle = counter("write")(node);
    return (body, src) =>
      node.peers.length === 2 ? handle(body, src) : new Promise(() => {});
  };
  const { text } = await sim("4 --bin BIN", needsAll);
  assertStringIncludes(text, "run: 3 nodes, 2 requests");
});

test("sim --bin: a node fails if it is stuck, or if a type of request never succeeds", async () => {
  const stuck = await sim("4 --bin BIN", () => () => new Promise(() => {}));
  assertMatch(stuck.text, /^Seed 1 fails: n0 is stuck/);
  const refusing: FakeProgram = () => ({ type }) =>
    type === "add" ? { type: "error", code: 10 } : { value: 0 };
  const { code, text } = await sim("4 --bin BIN --seeds 4 --ops 100", refusing);
  assertEquals(code, 1);
  assertMatch(text, / fails: none of 1 "add" succeeded.*--must-succeed add$/s);
});

test("sim --bin: a failure that does not repeat is shown with the first difference, and is not shrunk", async () => {
  let starts = 0;
  const { code, text } = await sim("1 --bin BIN --seed 1", () => {
    const isFirst = starts++ === 0;
    return ({ echo }) => ({ echo: isFirst ? "wrong" : echo });
  });
  assertEquals(code, 1);
  assertMatch(
    text,
    /not repeatable: a second run differed, and passed\.\nMessage \d+ is/,
  );
  assertMatch(text, /first run: .*"wrong".*\n.*second run: /);
  assertEquals(starts, 2);
});

test("sim --bin: there is no verdict on a node that can't be simulated, or that sends without end", async () => {
  const { code, text } = await sim("1 --bin BIN", (node) => () => {
    node.options.onUnsupported!("opens a network socket");
    return {};
  });
  assertEquals(
    text,
    "No verdict for seed 1: n0 opens a network socket.\nTo search in real time: sim 1 --bin BIN --real-time",
  );
  assertEquals(code, 3);
  const storm = await sim(
    "3b --node-count 2 --bin BIN --seed 2",
    (node) => () => {
      node.call(node.peers[0]!, { type: "gossip" });
      return { messages: [] };
    },
  );
  assertMatch(storm.text, /^No verdict.*too many to simulate\.\n.*\nCause: /s);
});

test("sim --bin: an interruption ends the search, or reports the smallest run so far", async () => {
  const early = await sim("4 --bin BIN", counter("cas"), 3);
  assertMatch(early.text, /^Interrupted after \d passed seeds?\.$/);
  const late = await sim("4 --bin BIN --seed 2", counter("write"), 4);
  assertStringIncludes(late.text, "Repeat: ");
  assertEquals([early.code, late.code], [130, 130]);
});

test("sim --bin: wrong arguments are named", () => {
  for (
    const [line, message] of [
      ["4 --bin=", "--bin is empty"],
      ["--bin BIN", "name a challenge or a workload"],
      ["4 --bin BIN --node a.ts", "--bin or --node"],
      ["4 --bin BIN --log-stderr", "--log-stderr is only for gyre test"],
      ["4 --bin BIN --twice", "--twice can't be used with a program"],
      ["-w kafka-raft --bin BIN", "-w must be"],
      ["4 --bin BIN --faults throw", "--faults must be"],
      ["4 --bin BIN --only-ops 1", "needs one seed"],
      ["4 --bin BIN --seed 1 --only-nodes 3", "the run has 3 nodes"],
      ["4 --bin BIN --seed 1 --only-nodes none", "at least one node"],
      ["-w callbacks --bin BIN --faults all", "can't be checked with --faults"],
    ]
  ) assertThrows(() => read(line!), UsageError, message);
});

test("sim --bin: a search that passes says if a message was held back until init", async () => {
  const { code, text } = await sim(
    "1 --bin BIN --nodes 5 --seeds 3",
    (node) => {
      const write = node.print;
      node.print = (message) => {
        write(message);
        if (message.body.type !== "init_ok") return;
        for (const peer of node.peers) node.call(peer, { type: "hello" });
      };
      return ({ echo }) => ({ echo });
    },
  );
  assertMatch(
    text,
    /\nHint: in seed 1, n\d sent "hello" to n\d before n\d had answered "init"/,
  );
  assertEquals(code, 0);
});

test("sim --bin: a data race hides no failed check, and fails on its own", async () => {
  const races = (text: string) => text.match(/(?<=^Also: .* at )a\.go:\d/gm);
  const worse = await sim("4 --bin BIN --seeds 50", racing(counter("write")));
  assertMatch(worse.text, /^Seed \d of 50 fails: n\d's final read returned/);
  assertMatch(
    worse.text,
    /\nAlso: n0 has a data race at a\.go:7, .* Fix: hold/,
  );
  assertEquals(races(worse.text), ["a.go:7", "a.go:8"]);
  const alone = await sim("4 --bin BIN --seeds 5", racing(counter("cas")));
  assertMatch(alone.text, /^Seed 1 of 5 fails: n0 has a data race at a.go:7/);
  assertMatch(alone.text, /, in seed 1, .*\nNo other check failed in 5 seeds/);
  // The source shows the first race, so no note repeats it.
  assertMatch(alone.text, /a\.go:7, in f +← Data race: a read/);
  assertEquals(races(alone.text), ["a.go:8"]);
  assertEquals([worse.code, alone.code], [1, 1]);
});

test("sim --bin: within the challenge, too, a seed with a data race has not passed", async () => {
  using _clock = stopClock();
  const { text } = await sim(
    "1 --bin BIN --seed 2 --ops 8",
    racing((node) => {
      let latest: unknown;
      return async ({ echo }) => {
        latest = echo;
        await node.sleep(20);
        return { echo: latest };
      };
    }),
  );
  assertMatch(
    text,
    /per node, and (\d+) of \1 seeds had a data race that way\.\n/,
  );
});

test("sim --bin: a crash beside a data race needs no experiments for its line", async () => {
  const { text, failed } = await sim(
    "1 --bin BIN --seed 1 --shrink-seconds 0",
    racing((node) => () => {
      for (
        const line of [
          "panic: runtime error: index out of range",
          "",
          "goroutine 9 [running]:",
          "main.f()",
          "\t/a.go:7 +0x1",
        ]
      ) node.options.onLog!(line);
      node.options.onExit!({ code: 2, signal: null });
      return new Promise(() => {});
    }),
  );
  assertMatch(text, /^Seed 1 fails: n0 crashed/);
  assertEquals(failed.length, 2);
});

test("sim --bin: a search that time has ended after few seeds says so", async () => {
  const { code, text } = await sim(
    "4 --bin BIN --minutes 0.01 --ops 1000",
    counter("cas"),
  );
  assertMatch(
    text,
    /passed.*, but rare bugs need more seeds.*\nRare bugs .* add --minutes \d+\./,
  );
  assertEquals(code, 0);
});

test("sim --bin: each kind of hint is kept, and a node that drops a request needs no stacks for one", async () => {
  let starts = 0;
  const { text } = await sim("1 --bin BIN --nodes 2 --seeds 6", (node) => {
    const [write, isEarly] = [node.print, starts++ < 4];
    node.print = (message) => {
      write(message);
      if (!isEarly || message.body.type !== "init_ok") return;
      for (const peer of node.peers) node.call(peer, { type: "hello" });
    };
    let requests = 0;
    return ({ echo }) =>
      isEarly || node.id === "n0" || ++requests !== 5
        ? { echo }
        : new Promise(() => {});
  });
  assertMatch(text, /\nHint: in seed [12], n\d sent "hello"/);
  assertMatch(
    text,
    /\nHint: in seed [3-6], n1 left a request unanswered, .*:\n .* result: no reply/,
  );
});

test("sim --bin: a challenge may follow the options", () => {
  assertEquals(read("--seeds 9 4 --bin BIN").plan.challenge?.id, "4");
  assertEquals(read("-w echo --bin BIN 4").space.test.args, ["4"]);
});

test("sim --bin: a single number after --nodes is a count", async () => {
  const ids = (line: string) => read(`${line} --bin BIN`).space.test.nodeIds;
  assertEquals(ids("3b --nodes 2"), ["n0", "n1"]);
  assertEquals(ids("-w echo --nodes 1,2"), ["1", "2"]);
  const neverGossips: FakeProgram = () => {
    const messages: unknown[] = [];
    return ({ type, message }) =>
      type === "read" ? { messages } : (messages.push(message), {});
  };
  const line = "-w broadcast --bin BIN --nodes 3 --seeds 3";
  assertEquals((await sim(line, neverGossips)).code, 1);
});

test("sim --bin: a search stops after 500 seeds or 30 s, unless a flag sets its length", () => {
  const limits = ["", " --seeds 9", " --minutes 2", " --seed 7"].map(
    (flags) => {
      const { firstSeed, seeds, maxMs } = read(`4 --bin BIN${flags}`).plan;
      return [firstSeed, seeds, maxMs];
    },
  );
  assertEquals(limits, [
    [1, 500, 30_000],
    [1, 9, Infinity],
    [1, Infinity, 120_000],
    [7, 1, Infinity],
  ]);
});

test("sim --bin: --json counts the seeds of a search that passes", async () => {
  const valid = await sim("4 --bin BIN --json --seeds 3", counter("cas"));
  assertEquals(JSON.parse(valid.text).seeds, {
    first: 1,
    passed: 3,
    failed: [],
  });
});

test("sim --bin: a worker's error is one line", async () => {
  const cwd = Deno.makeTempDirSync();
  Deno.writeTextFileSync(`${cwd}/node.wasm`, "\0asm broken");
  const main = fileURLToPath(new URL("main.ts", root));
  const { code, stderr } = await outcome(
    [Deno.execPath(), "run", "-A", main, "sim", "1", "--bin", "node.wasm"],
    { cwd },
  );
  Deno.removeSync(cwd, { recursive: true });
  assertMatch(stderr, /^gyre sim: .*node\.wasm.*\n$/);
  assertEquals(code, 3);
});

test("sim --bin: a failure is stored even if messages between nodes have no type", async () => {
  const { code, files } = await sim(
    "3b --node-count 2 --bin BIN --seed 1",
    (node) => ({ type, message }) => {
      if (type === "broadcast") node.send(node.peers[0]!, { message });
      return type === "read"
        ? { messages: [] }
        : type
        ? {}
        : new Promise(() => {});
    },
  );
  assertEquals([code, files.length], [1, 4]);
});

test("sim --bin: every seed of a search has the whole quiet time", async () => {
  const seeds = 12;
  let lateTimers = 0;
  const compactsLate: FakeProgram = (node) => {
    const messages: unknown[] = [];
    node.sleep(59_000).then(() => lateTimers++);
    return ({ type, message }) => {
      if (type === "broadcast") messages.push(message);
      return type === "read" ? { messages } : {};
    };
  };
  await sim(`3a --bin BIN --seeds ${seeds} --recovery-time 60`, compactsLate);
  assertEquals(lateTimers, seeds);
});
