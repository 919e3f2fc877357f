/** The risks in the messages of a valid test. */
import { assertEquals } from "@std/assert";
import { buildCase } from "../../../lib/tools/diagnosis/case.ts";
import type { SentMessage } from "../../../lib/tools/runner/network.ts";
import { testOn } from "../../support/report/test_on.ts";

function sent(src: string, dest: string, body: object): SentMessage {
  const line = JSON.stringify({ src, dest, body });
  return { src, dest, line, sentUs: 0, arrivedUs: 0 };
}

/** The test has three requests. */
function risksOf(messages: SentMessage[]): string[] {
  const { length } = messages;
  const { result } = testOn(
    ["3b"],
    [
      { f: "add", value: 0 },
      { f: "read", result: [0] },
      { f: "read", result: [0], final: true },
    ],
    { messages, messageCount: length, messagesBetweenNodes: length },
  );
  assertEquals(result.outcome, "valid");
  return buildCase(result).causes.map(({ kind }) => kind);
}

Deno.test("a valid test shows a reused id, but not a retry", () => {
  const tell = (value: number) =>
    sent("n0", "n1", { type: "tell", msg_id: 1, value });
  assertEquals(risksOf([tell(1), tell(2)]), ["reused-id"]);
  assertEquals(risksOf([tell(1), tell(1)]), []);
});

Deno.test("a valid test shows errors that answer errors", () => {
  const error = { type: "error", code: 10 };
  const pair = [sent("n0", "n1", error), sent("n1", "n0", error)];
  assertEquals(risksOf(Array(5).fill(pair).flat()), ["circle"]);
});

Deno.test("a valid test shows a storm from 100 messages per request on", () => {
  const tell = sent("n0", "n1", { type: "tell" });
  assertEquals(risksOf(Array(300).fill(tell)), ["storm"]);
  assertEquals(risksOf(Array(297).fill(tell)), []);
});

Deno.test("an acknowledgement that repeats its peer's id reuses none", () => {
  const messages = [
    sent("n0", "n1", { type: "tell", msg_id: 1, value: 1 }),
    sent("n1", "n0", { type: "tell", msg_id: 1, value: 2 }),
    sent("n0", "n1", { type: "told", msg_id: 1 }),
  ];
  assertEquals(risksOf(messages), []);
});
