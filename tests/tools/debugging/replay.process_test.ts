/** `gyre replay`. */
import { assert, assertEquals } from "@std/assert";
import {
  readScript,
  type TimedMessage,
} from "../../../lib/tools/debugging/node_script.ts";
import { Pairing } from "../../../lib/tools/debugging/pairing.ts";
import { Replay } from "../../../lib/tools/debugging/replay.ts";
import { ReplayView } from "../../../lib/tools/debugging/replay_view.ts";
import { openRun } from "../../../lib/tools/debugging/stored_run.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { message, RUN, storeOf } from "../../support/debugging/runs.ts";
import { ADDITION, program, start } from "./addition.ts";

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
    message(
      5,
      "lin-kv",
      "n0",
      { type: "read_ok", in_reply_to: 3 },
      { arrived: [7], turn: 9 },
    ),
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
  assertEquals(
    [pairing.pair(first), pairing.pair(second)],
    ["similar", "equal"],
  );
  assertEquals([...pairing.bodies.values()].map(({ msg_id }) => msg_id), [
    11,
    10,
  ]);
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
