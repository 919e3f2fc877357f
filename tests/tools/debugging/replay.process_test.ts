/** `gyre replay`. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import {
  readScript,
  type TimedMessage,
} from "../../../lib/tools/debugging/node_script.ts";
import { Pairing } from "../../../lib/tools/debugging/pairing.ts";
import { Replay } from "../../../lib/tools/debugging/replay.ts";
import { ReplayView } from "../../../lib/tools/debugging/replay_view.ts";
import { openRun } from "../../../lib/tools/debugging/stored_run.ts";
import { inFolder } from "../../commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { gyre, message, RUN, storeOf } from "./runs.ts";

const COUNTER = fileURLToPath(new URL("counter.mjs", import.meta.url));
const program = { bin: Deno.execPath(), args: ["run", "-A", COUNTER] };

function start(t: number, client: string) {
  return [
    message(t, client, "n0", { type: "init", node_id: "n0", msg_id: 1 }),
    message(t + 1, "n0", client, { type: "init_ok", in_reply_to: 1 }),
  ];
}

/** The stored run takes an hour, and its request to lin-kv has another id. */
const ADDITION = [
  ...start(-2, "c0"),
  message(0, "c1", "n0", { type: "add", delta: 2, msg_id: 1 }, { op: 0 }),
  message(1, "n0", "lin-kv", { type: "read", key: "sum", msg_id: 7 }),
  message(3_600_000, "lin-kv", "n0", {
    type: "read_ok",
    value: 5,
    in_reply_to: 7,
  }),
  message(3_600_001, "n0", "c1", { type: "add_ok", sum: 2, in_reply_to: 1 }),
];

async function replay(events: object[], args: string[] = [], input = "") {
  let result!: Awaited<ReturnType<typeof gyre>>;
  await inFolder(storeOf(events, { program }), async (folder) => {
    result = await gyre(folder, ["replay", "n0", ...args], input);
  });
  return result;
}

const inMode = (mode: string) => ["--", ...program.args, mode];

test("replay repeats a node's replies, with this time's ids and without the clock", async () => {
  const { code, stdout } = await replay(ADDITION);
  match(stdout, /^Started n0: .*deno.* run -A .*counter\.mjs.?\n/);
  assertEquals(
    stdout.split("\n").slice(3).filter((line) => !/logged: read 5$/.test(line)),
    [
      '  0.000 s  operation 0: n0 got add {"delta":2} from c1',
      '           n0 sent read {"key":"sum"} to lin-kv',
      '3600.000 s  n0 got read_ok {"value":5} from lin-kv',
      '           operation 0: n0 replied add_ok {"sum":2} to c1',
      "Replies to clients: 2 as in the stored run, 0 different.",
      "",
    ],
  );
  assertStringIncludes(stdout, "n0 logged: read 5");
  assertEquals(code, 0);
});

test("replay marks a reply that differs", async () => {
  const { code, stdout } = await replay(ADDITION, inMode("fixed"));
  match(
    stdout,
    /add_ok \{"sum":7\} to c1\n +DIFFERS: the stored reply is add_ok \{"sum":2\}\n/,
  );
  assertStringIncludes(stdout, "1 as in the stored run, 1 different");
  match(
    stdout,
    /is for operation 0\.\nDifferences come from .*\nOnly a new run/,
  );
  assertEquals(code, 1);
});

test("replay says where a node leaves the run, and what it waits for", async () => {
  const { code, stdout } = await replay(ADDITION, [
    "--timeout",
    "3",
    ...inMode("syncs"),
  ]);
  assertStringIncludes(
    stdout,
    'Waiting for message 3: at 0.001 s, n0 sent read {"key":"sum"} to lin-kv.\n',
  );
  assertStringIncludes(stdout, "n0 has left the stored run at message 3");
  assertStringIncludes(
    stdout,
    'n0 sent write {"key":"sync"} to lin-kv, and the stored run has no reply to that',
  );
  assertEquals(code, 1);
});

test("replay says that a fix's further request has got no reply", async () => {
  const { stdout } = await replay(ADDITION, inMode("retries"));
  match(
    stdout,
    /\nn0 sent read \{"key":"sum"\} to lin-kv, and got no reply: .*\nReplies .*\nOnly a new run can check a fix\.\n$/,
  );
});

test("the same replies after another request don't count as a repeated run", async () => {
  const { stdout } = await replay(ADDITION, inMode("asks-more"));
  match(
    stdout,
    /another content\.\n.* 0 different\.\nOnly a new run can check a fix\.\n$/,
  );
});

test("an interrupted replay doesn't claim to have repeated the run", () =>
  inFolder(storeOf(ADDITION), async (folder) => {
    const script = await readScript(await openRun(`${folder}/${RUN}`), "n0");
    const lines: string[] = [];
    const view = new ReplayView(script, (line) => lines.push(line));
    const replay: Replay = new Replay(script, program, view, {
      timeoutMs: Infinity,
      started: () => Promise.resolve(replay.cancel()),
      finished: () => Promise.resolve(),
    });
    assertEquals(view.conclude(await replay.run()), false);
    assertEquals(lines.slice(1), ["The replay was interrupted."]);
  }));

test("replay shows a crash, and --wait prints the process id", async () => {
  const { code, stdout } = await replay(ADDITION, [
    "--wait",
    ...inMode("crashes"),
  ], "\n");
  match(
    stdout,
    /\nIts process id is \d+\. Attach a debugger, then press Enter\.\n.* got init/,
  );
  match(
    stdout,
    /n0 logged: .*no additions[^]*n0 exited with code 1 after message 2\./,
  );
  assertEquals(code, 1);
});

test("in a replay, a set may have another order, and a node that crashed starts again", async () => {
  const tell = (t: number, value: number) => [
    message(t, "n1", "n0", { type: "tell", message: value, msg_id: t }),
    message(t + 1, "n0", "n1", { type: "tell_ok", in_reply_to: t }),
  ];
  const read = (t: number, messages: number[]) => [
    message(t, "c1", "n0", { type: "read", msg_id: t }),
    message(t + 1, "n0", "c1", { type: "read_ok", messages, in_reply_to: t }),
  ];
  const { stdout } = await replay([
    ...[start(-2, "c0"), tell(2, 1), tell(4, 2), read(6, [1, 2])].flat(),
    { t: 8, e: "fault", kind: "crash", node: "n0", until: 9 },
    ...[start(10, "c2"), read(12, []), tell(14, 3), read(16, [4])].flat(),
  ]);
  assertEquals(stdout.match(/^Started/gm)!.length, 2);
  assertEquals(stdout.match(/DIFFERS.*/g), [
    'DIFFERS: the stored reply is read_ok {"messages":[4]}; only then: [4], only now: [3]',
  ]);
});

test("replay starts the program of a run only if that is in store/", () => {
  const [text] = Object.values(storeOf(ADDITION, { program })) as [string];
  return inFolder(
    { "mail/messages.jsonl": text, "store/x": "" },
    async (folder) => {
      const refused = await gyre(folder, ["replay", "n0", "mail"]);
      assertStringIncludes(refused.stderr, "name one with --bin");
      assertEquals([refused.code, refused.stdout], [2, ""]);
      const named = await gyre(folder, [
        "replay",
        "n0",
        "mail",
        "--bin",
        program.bin,
        ...inMode("fixed"),
      ]);
      assertStringIncludes(named.stdout, "DIFFERS");
    },
  );
});

test("a replay awaits replies and the attempts of answered requests, and holds back peers during init", () => {
  const ask = (t: number, key: string) =>
    message(t, "n0", "lin-kv", { type: "read", key, msg_id: t });
  const events = [
    message(-3, "n1", "n0", { type: "early" }),
    ...start(-2, "c0"),
    ask(1, "a"),
    ask(2, "b"),
    ask(3, "a"),
    message(4, "n0", "n1", { type: "tick" }),
    message(5, "lin-kv", "n0", { type: "read_ok", in_reply_to: 3 }, {
      arrived: [7],
      turn: 9,
    }),
    message(6, "n1", "n0", { type: "overtakes" }, { arrived: [7], turn: 8 }),
    ask(8, "a"),
  ];
  return inFolder(storeOf(events), async (folder) => {
    const { inputs, awaited } = await readScript(
      await openRun(`${folder}/${RUN}`),
      "n0",
    );
    assertEquals(inputs.map(({ message }) => message.body.type), [
      "init",
      "early",
      "overtakes",
      "read_ok",
    ]);
    assertEquals(awaited.map(({ t }) => t), [-1, 1, 3]);
  });
});

Deno.test("requests that threads have swapped get their own replies", () => {
  const cas = (to: number, msg_id: number) =>
    message(0, "n0", "lin-kv", {
      type: "cas",
      key: 1,
      to,
      msg_id,
    }) as TimedMessage;
  const [first, second] = [cas(1, 1), cas(2, 2)];
  const pairing = new Pairing([first, second]);
  pairing.offer(cas(2, 10));
  assert(!pairing.pair(first));
  pairing.offer(cas(9, 11));
  assertEquals([pairing.pair(first), pairing.pair(second)], [
    "similar",
    "equal",
  ]);
  assertEquals([...pairing.bodies.values()].map(({ msg_id }) => msg_id), [
    11,
    10,
  ]);
});

test("a replay ends by itself if a node with a ticker sends its requests in another order", async () => {
  const read = (key: string, id: number) => [
    message(1, "n0", "lin-kv", { type: "read", key, msg_id: id }),
    message(1, "lin-kv", "n0", { type: "read_ok", in_reply_to: id }),
  ];
  const events = [
    ...ADDITION.slice(0, 3),
    ...read("sum", 1),
    ...read("other", 2),
  ];
  const { code, stdout } = await replay(events, inMode("swaps"));
  match(
    stdout,
    /left the stored run at message 3.*\n.*"other".* only later, as message 5/,
  );
  assertEquals(code, 1);
});

test("the wait for a late message allows for the pauses that the replay has skipped", async () => {
  const timeoutAt = async (t: number) => {
    const events = [
      ...start(0, "c0"),
      message(t, "n1", "n0", { type: "tell", msg_id: 1 }),
      message(t, "n0", "n1", { type: "retry", msg_id: 1 }),
      message(t, "n1", "n0", { type: "retry_ok", in_reply_to: 1 }),
    ];
    let result = 0;
    await inFolder(storeOf(events), async (folder) => {
      const script = await readScript(await openRun(`${folder}/${RUN}`), "n0");
      const view = new ReplayView(script, () => {});
      const now = () => Promise.resolve();
      const replay = new Replay(script, program, view, {
        started: now,
        finished: now,
      });
      view.late = ({ body }, _, timeoutMs) => {
        result = timeoutMs;
        if (body.type === "retry") replay.cancel();
      };
      await replay.run();
    });
    return result;
  };
  assertEquals(await Promise.all([13_000, 3_600_000].map(timeoutAt)), [
    16_000,
    30_000,
  ]);
});

test("an error that answers a reply is linked to it, unless a request has the same id", () => {
  const events = [
    ...start(-2, "c0"),
    message(1, "n0", "n1", { type: "gossip", msg_id: 1 }),
    ...[1, 2].flatMap((id) => [
      message(2, "n0", "n1", { type: "error", msg_id: id, in_reply_to: id }),
      message(2, "n1", "n0", { type: "error", in_reply_to: id }),
    ]),
  ];
  return inFolder(storeOf(events), async (folder) => {
    const { inputs } = await readScript(
      await openRun(`${folder}/${RUN}`),
      "n0",
    );
    assertEquals(inputs.map(({ request }) => request?.m), [undefined, 2, 5]);
  });
});
