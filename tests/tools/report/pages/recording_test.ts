/** The messages and log lines in a report's player. */
import { assertEquals } from "@std/assert";
import { record } from "../../../../lib/tools/report/pages/recording.ts";
import type { SentMessage } from "../../../../lib/tools/runner/network.ts";

/** Returns a run with a message in each ms. */
function runOf(count: number, line = "{}") {
  const messages = Array.from(
    { length: count },
    (_, i) => ({ sentUs: i * 1000, line }) as SentMessage,
  );
  return { messages, messageCount: count };
}

const logsAt = (...times: number[]) =>
  times.map((atMs) => ({ atMs, node: "n0", text: "key" }));

Deno.test("recording: a run of up to 20,000 messages is whole, with all its logs", () => {
  const logs = logsAt(-5, 99_999);
  const recording = record(runOf(20_000), logs, 3000, undefined);
  assertEquals([recording.messages.length, recording.range, recording.logs], [
    20_000,
    undefined,
    logs,
  ]);
});

Deno.test("recording: a longer run begins a second before the failure, and has only the logs of that time", () => {
  const { range, logs } = record(
    runOf(25_000),
    logsAt(1999, 2000, 21_999, 22_000),
    3000,
    undefined,
  );
  assertEquals(range, { fromUs: 2_000_000, untilUs: 21_999_000 });
  assertEquals(logs, logsAt(2000, 21_999));
});

Deno.test("recording: its messages have at most ten million characters, even if that leaves none", () => {
  const count = (length: number) =>
    record(runOf(3, "x".repeat(length)), [], 0, undefined).messages.length;
  assertEquals([count(5_000_000), count(10_000_001)], [2, 0]);
});

Deno.test("recording: secrets are hidden in logs, strings and numbers, and messages stay JSON", () => {
  const hide = (text: string) => text.replace(/key|123/, "?");
  const { messages, logs } = record(
    runOf(1, '{"a":"\\u006bey","b":1234,"c":1.0}'),
    logsAt(0),
    0,
    hide,
  );
  assertEquals([messages[0]?.line, logs[0]?.text], [
    '{"a":"?","b":"?4","c":1.0}',
    "?",
  ]);
});

Deno.test("recording: a shortened one also has the blamed messages outside its period, with their secrets hidden", () => {
  const run = runOf(25_000);
  const blamed = new Map(
    [24_000, 5, 3000].map((i) => [run.messages[i]!, "key"]),
  );
  const hide = (text: string) => text.replace("key", "?");
  const { messages, range } = record(run, [], 3000, hide, blamed);
  assertEquals(
    messages.flatMap(({ sentUs, blame }, m) =>
      blame ? [[m, sentUs, blame]] : []
    ),
    [[0, 5000, "?"], [1001, 3_000_000, "?"], [20_001, 24_000_000, "?"]],
  );
  assertEquals(range, { fromUs: 2_000_000, untilUs: 21_999_000 });
});
