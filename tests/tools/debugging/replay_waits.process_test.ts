/** The order and the waits of a replay, with a fake process and a clock that skips ahead. */
import { assertEquals } from "@std/assert";
import type { TimedMessage } from "../../../lib/tools/debugging/node_script.ts";
import {
  Replay,
  type ReplayListener,
  type ReplayWaits,
} from "../../../lib/tools/debugging/replay.ts";
import { LineProcess } from "../../../lib/tools/process/line_process.ts";
import type { StoredEvent } from "../../../lib/tools/report/store/messages_file.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { read, scriptOf, send } from "../../support/debugging/events.ts";

/** Returns the messages that a node sends after an input, or "exit". */
type Answer = (body: Record<string, unknown>) => TimedMessage[] | "exit";

const realSetTimeout = setTimeout;
const INIT = [
  send(-2, "c0", "n0", { type: "init", msg_id: 1 }),
  send(-1, "n0", "c0", { type: "init_ok", in_reply_to: 1 }),
];

/** Replays a run that starts with "init". Returns its end, and its events with their times. */
async function replayed(
  stored: StoredEvent[],
  answer: Answer,
  waits: Partial<ReplayWaits> = {},
) {
  let nowMs = 0;
  const events: string[] = [];
  const record = (text: string) => void events.push(`${nowMs} ${text}`);
  const skipAhead = (fire: () => void, ms: number) =>
    realSetTimeout(() => {
      nowMs += ms;
      fire();
    });
  const start: typeof LineProcess.start = ({ onLine, onExit }) => {
    const receive = (line: string) => {
      const { body } = JSON.parse(line);
      const output = body.type === "init" ? INIT.slice(1) : answer(body);
      if (output === "exit") return onExit?.({ code: 1, signal: null });
      for (const { src, dest, body } of output) {
        onLine(JSON.stringify({ src, dest, body }));
      }
    };
    const process = { pid: 1, send: receive, stop: () => record("stop") };
    return Promise.resolve(process as unknown as LineProcess);
  };
  using _process = replaced(LineProcess, { start });
  using _clock = replaced(performance, { now: () => nowMs });
  using _timers = replaced(globalThis, {
    setTimeout: skipAhead as unknown as typeof setTimeout,
  });
  const listener: ReplayListener = {
    gave: ({ message }) => record(message.body.type),
    sent() {},
    misprinted() {},
    logged() {},
    replaced: ({ m }) => record(`replaced ${m}`),
    late: ({ m }, surplus, timeoutMs) =>
      record(`late ${m}, ${surplus?.body.type}, ${timeoutMs}`),
  };
  const end = await new Replay(
    scriptOf([...INIT, ...stored]),
    { bin: "node", args: [] },
    listener,
    {
      started: () => Promise.resolve(),
      finished: () => Promise.resolve(record("finished")),
      ...waits,
    },
  ).run();
  return { end, events: events.slice(1) };
}

const ask = (key: string, msg_id: number, fields: object = {}) =>
  send(1, "n0", "lin-kv", { type: "get", key, msg_id, ...fields });
const answerTo = (in_reply_to: number) =>
  send(2, "lin-kv", "n0", { type: "get_ok", in_reply_to });
const request = (t: number) =>
  send(t, "c1", "n0", { type: "add", msg_id: t + 1 });

test("replay: without output to wait for, a client's request pauses for up to 10 ms, and a peer's doesn't", async () => {
  const { events } = await replayed([
    request(0),
    request(4),
    request(500),
    send(900, "n1", "n0", {}),
  ], () => []);
  assertEquals(events, [
    "0 add",
    "4 add",
    "14 add",
    "14 tell",
    "14 finished",
    "14 stop",
  ]);
});

test("replay: a reply gets the id of this time's request, even if that has other content", async () => {
  const ids: unknown[] = [];
  const { events, end } = await replayed(
    [request(0), ask("a", 7), answerTo(7)],
    (body) => {
      ids.push(body["in_reply_to"]);
      return body["type"] === "add" ? [ask("a", 50, { extra: 1 })] : [];
    },
  );
  assertEquals(ids, [undefined, 50]);
  assertEquals(events.slice(0, 3), ["0 add", "0 replaced 3", "0 get_ok"]);
  assertEquals([end.missing, end.surplus], [undefined, undefined]);
});

test("replay: a message is late after 1 s more than it took, and is given up 3 s plus the skipped pauses later", async () => {
  const { events, end } = await replayed(read(10), () => []);
  assertEquals(events, ["0 read", "1001 late 3, undefined, 3102", "4103 stop"]);
  assertEquals(end.missing?.m, 3);
  assertEquals(
    (await replayed(read(9999), () => [])).events[1],
    "1001 late 3, undefined, 30000",
  );
  assertEquals(
    (await replayed(read(10), () => [], { timeoutMs: 5 })).events[2],
    "1006 stop",
  );
});

test("replay: a request that the stored run has only later is reported as early", async () => {
  const stored = [
    request(0),
    ask("a", 1),
    ask("b", 2),
    answerTo(1),
    answerTo(2),
  ];
  const { events, end } = await replayed(stored, () => [ask("b", 9)], {
    timeoutMs: 0,
  });
  assertEquals(events[1], "1001 late 3, get, 0");
  assertEquals(
    [end.missing?.m, end.early?.m, end.surplus?.body.msg_id],
    [3, 4, 9],
  );
});

test("replay: an exit ends it at once", async () => {
  const { events, end } = await replayed(
    [...read(0), ...read(1)],
    () => "exit",
  );
  assertEquals(events, ["0 read", "0 stop"]);
  assertEquals(
    [end.exit?.code, end.missing?.m, end.isCancelled],
    [1, 3, false],
  );
});

test("replay: a second init replaces the process", async () => {
  const { events } = await replayed(
    INIT.map((message) => ({
      ...message,
      t: message.t + 9,
      arrived: [message.t + 9],
    })),
    () => [],
  );
  assertEquals(events, ["0 stop", "0 init", "0 finished", "0 stop"]);
});
