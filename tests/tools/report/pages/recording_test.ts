/** The messages and log lines in a report's player. */
import { assertEquals } from "@std/assert";
import {
  hideInRecording,
  record,
} from "../../../../lib/tools/report/pages/recording.ts";
import type { SentMessage } from "../../../../lib/tools/runner/network.ts";
import { Hider } from "../../../../lib/testing/util/secrets.ts";

/** Returns a run with a message in each ms. */
function runOf(count: number, line = "{}") {
  const messages = Array.from(
    { length: count },
    (_, i) => ({ sentUs: i * 1000, dest: "n1", line }) as SentMessage,
  );
  return { messages, messageCount: count };
}

const logsAt = (...times: number[]) =>
  times.map((atMs) => ({ atMs, node: "n0", text: "key" }));

Deno.test("recording: a run of up to 20,000 messages is whole, with all its logs", () => {
  const logs = logsAt(-5, 99_999);
  const recording = record(runOf(20_000), logs, 3000);
  assertEquals(
    [recording.messages.length, recording.range, recording.logs],
    [20_000, undefined, logs],
  );
});

Deno.test("recording: a longer run begins a second before the failure, and has only the logs of that time", () => {
  const { range, logs } = record(
    runOf(25_000),
    logsAt(1999, 2000, 21_999, 22_000),
    3000,
  );
  assertEquals(range, { fromUs: 2_000_000, untilUs: 21_999_000 });
  assertEquals(logs, logsAt(2000, 21_999));
});

Deno.test("recording: its messages have at most ten million characters, even if that leaves none", () => {
  const count = (length: number) =>
    record(runOf(3, "x".repeat(length)), [], 0).messages.length;
  assertEquals([count(5_000_000), count(10_000_001)], [2, 0]);
});

Deno.test("recording: secrets are hidden in messages, labels and the lines of each node's log", () => {
  const hider = new Hider([{ name: "KEY", value: "sesame" }]);
  const run = runOf(1, '{"body":{"a":"s\\u0065same","c":1.0}}');
  run.messages[0]!.dest = "sesame";
  const lines = [["n0", "ses"], ["n1", "other"], ["n0", "ame"]] as const;
  const logs = lines.map(([node, text]) => ({ atMs: 0, node, text }));
  const blamed = new Map([[run.messages[0]!, "not sesame"]]);
  const hidden = hideInRecording(record(run, logs, 0, blamed), hider);
  const { dest, line, blame } = hidden.messages[0]!;
  assertEquals(
    [dest, line, blame],
    ["[hidden]", '{"body":{"a":"[hidden]","c":1.0}}', "not [hidden]"],
  );
  assertEquals(hidden.logs.map(({ text }) => text), [
    "[hidden]",
    "other",
    "[hidden]",
  ]);
});

Deno.test("recording: a shortened one also has the blamed messages outside its period", () => {
  const run = runOf(25_000);
  const blamed = new Map(
    [24_000, 5, 3000].map((i) => [run.messages[i]!, "key"]),
  );
  const { messages, range } = record(run, [], 3000, blamed);
  assertEquals(
    messages.flatMap(({ sentUs, blame }, m) =>
      blame ? [[m, sentUs, blame]] : []
    ),
    [[0, 5000, "key"], [1001, 3_000_000, "key"], [20_001, 24_000_000, "key"]],
  );
  assertEquals(range, { fromUs: 2_000_000, untilUs: 21_999_000 });
});
