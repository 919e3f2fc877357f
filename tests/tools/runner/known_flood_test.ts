/** The early end of a repeat whose first run had a flood. */
import { assertEquals } from "@std/assert";
import {
  describeFlood,
  findFlood,
  findKnownFlood,
  isHeavy,
} from "../../../lib/tools/runner/flood.ts";
import { STORM_PER_REQUEST } from "../../../lib/testing/causes/detectors/storm.ts";
import type { SentMessage } from "../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";

Deno.test("flood: the repeat of a heavy run ends once it has many messages, in total and per request", () => {
  const inTwoSeconds = (messagesBetweenNodes: number) =>
    isHeavy({ messagesBetweenNodes, elapsedMs: 2000 } as TestResult);
  assertEquals([9999, 10_000].map(inTwoSeconds), [false, true]);
  const messages = Array(100 * STORM_PER_REQUEST);
  assertEquals(findKnownFlood(messages, 100), "too-many");
  assertEquals(findKnownFlood(messages, 101), undefined);
  assertEquals(findKnownFlood(Array(1000), 1), undefined);
});

Deno.test("flood: its duration has more digits below 100 ms", () => {
  assertEquals(
    describeFlood(9, 99),
    "the nodes sent 9 messages in 0.099 s, too many to simulate",
  );
  assertEquals(
    describeFlood(9, 100, "errors"),
    "the nodes sent 9 messages in 0.10 s, in a flood of errors that would never end",
  );
});

Deno.test("flood: copies are its cause only if they are at least a quarter of the internal messages", () => {
  const repeated = (count: number, src: string, dest: string, type: string) =>
    Array<SentMessage>(count).fill({
      sentUs: 0,
      src,
      dest,
      line: JSON.stringify({ src, dest, body: { type } }),
    });
  const floodWith = (acknowledgements: number) => {
    // A check is due at 8192 messages, and takes the rate from their later half.
    // Holes stand for the other messages, because they cost no time.
    const messages = Array<SentMessage>(4096).concat(
      repeated(10, "n0", "n1", "tell"),
      Array(4096 - 10 - acknowledgements),
      repeated(acknowledgements, "n1", "n0", "tell_ok"),
    );
    return findFlood(messages, 1);
  };
  assertEquals([30, 31].map(floodWith), ["too-many", undefined]);
});
