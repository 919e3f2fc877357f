/** How `gyre test` explains a missing value. */
import { assertEquals } from "@std/assert";
import type { SentMessage } from "../../lib/runner/network.ts";
import { findMissing, lossAfter, storyOf } from "../../lib/explain/story.ts";
import type { TestResult } from "../../lib/runner/result.ts";
import type { HistoryEntry } from "../../lib/checkers/history.ts";

/** An operation that took 1 ms. */
function entry(fields: Partial<HistoryEntry>): HistoryEntry {
  const { invokedAt = 0 } = fields;
  return {
    f: "add",
    index: 0,
    process: "c1.0",
    node: "n0",
    invokedAt,
    completedAt: invokedAt + 1,
    status: "ok",
    final: false,
    ...fields,
  };
}

/** A message that forwards a value. */
function forwards(
  value: number,
  src: string,
  dest: string,
  lost?: "partition",
): SentMessage {
  const body = { type: "forward", message: value, msg_id: 99 };
  const line = JSON.stringify({ src, dest, body });
  return lost
    ? { sentUs: 2e6, src, dest, line, lost }
    : { sentUs: 2e6, arrivedUs: 2e6, src, dest, line };
}

const history = [
  entry({ value: 7, invokedAt: 1000 }),
  entry({ value: 8, invokedAt: 2000, index: 1 }),
  entry({ f: "read", final: true, result: [7, 8] }),
  entry({ f: "read", final: true, result: [7], node: "n1" }),
];
const partition = {
  kind: "partition" as const,
  fromUs: 1.5e6,
  untilUs: 3e6,
  nodes: [],
  drops: { n1: ["n0", "n2"] },
};

/** Returns the explanation of the missing value for these messages. */
function told(messages: SentMessage[]): string[] {
  const result = { history, messages, causedFaults: [partition] };
  return storyOf(findMissing(history)!, result as unknown as TestResult)
    .map(({ text }) => text);
}

Deno.test("findMissing returns the node that lacks the most values, and the first missing one", () => {
  assertEquals(findMissing(history), {
    node: "n1",
    value: 8,
    sentMs: 2000,
    missing: 1,
    acknowledged: 2,
  });
  assertEquals(findMissing(history.slice(0, 3)), undefined);
});

Deno.test("storyOf: a value that was lost and never sent again", () => {
  assertEquals(
    told([
      forwards(8, "n0", "n2"),
      forwards(8, "n0", "n1", "partition"),
      forwards(8, "n2", "n1", "partition"),
      forwards(99, "n0", "n1"), // another value, and no `msg_id`
    ]),
    [
      "c1 sent 8 to n0, and n0 acknowledged it",
      "n0 and n2 sent it to n1; both were lost (partition from 1.5 to 3.0 s)",
      "n0 and n2 never retried",
    ],
  );
});

Deno.test("storyOf: a value that no node sent to the node", () => {
  const end = { ...forwards(7, "n0", "n2"), sentUs: 12e6 };
  assertEquals(told([forwards(8, "n0", "n2"), end]), [
    "c1 sent 8 to n0, and n0 acknowledged it",
    "n0 sent it to n2",
    "no node ever sent it to n1",
  ]);
});

Deno.test("storyOf: a value that the node received but doesn't return", () => {
  assertEquals(
    told([forwards(8, "n0", "n1")]).at(-1),
    "n1 got it from n0 at 2.0 s, but its last reply doesn't contain it",
  );
});

Deno.test("storyOf: a value that the node lost when it was killed", () => {
  const kill = { kind: "kill", fromUs: 2.4e6, untilUs: 3e6, nodes: ["n1"] };
  const messages = [forwards(8, "n0", "n1")];
  const result = { history, messages, causedFaults: [kill] };
  const story = storyOf(findMissing(history)!, result as unknown as TestResult);
  assertEquals(
    story.at(-1)!.text,
    "n1 got it from n0 at 2.0 s, but was killed at 2.4 s and lost it",
  );
});

Deno.test("lossAfter returns the message that was lost while a request waited for its reply", () => {
  const messages = [
    forwards(1, "n0", "n1", "partition"),
    forwards(2, "n2", "n1"),
    forwards(3, "n2", "n1", "partition"),
  ];
  const result = { messages, causedFaults: [partition] };
  const told = (fields: Partial<HistoryEntry>) =>
    lossAfter(
      entry({ f: "generate", node: "n2", status: "info", ...fields }),
      result as unknown as TestResult,
    ).map(({ text }) => text);
  assertEquals(told({ invokedAt: 1900 }), [
    'n2 sent "forward" to n1; it was lost (partition from 1.5 to 3.0 s)',
  ]);
  assertEquals(told({ invokedAt: 2100 }), []);
  assertEquals(told({ invokedAt: 1900, status: "ok" }), []);
});

Deno.test("storyOf: a value that was still spreading at the end of the test", () => {
  const late = { ...forwards(8, "n2", "n3"), sentUs: 9e6 };
  const end = { ...forwards(7, "n0", "n2"), sentUs: 10e6 };
  assertEquals(
    told([forwards(8, "n0", "n2"), late, end]).at(-1),
    "3 nodes had it when the test ended: it spreads too slowly",
  );
  const muchLater = { ...end, sentUs: 20e6 };
  assertEquals(
    told([forwards(8, "n0", "n2"), late, muchLater]).at(-1),
    "no node ever sent it to n1",
  );
});

Deno.test("storyOf shortens a long explanation in the middle", () => {
  const messages = Array.from(
    { length: 12 },
    (_, i) => ({ ...forwards(8, `n${i + 2}`, `n${i + 3}`), sentUs: 1e6 * i }),
  );
  const end = { ...forwards(7, "n0", "n2"), sentUs: 30e6 };
  const lines = told([...messages, end]);
  assertEquals(lines.slice(6, 9), [
    "n7 sent it to n8",
    "…",
    "n13 sent it to n14",
  ]);
});

Deno.test("storyOf: a value that the node returns as a string", () => {
  const asStrings = history.map((entry) =>
    entry.final && Array.isArray(entry.result)
      ? { ...entry, result: entry.result.concat("8") }
      : entry
  );
  const messages = [forwards(8, "n0", "n1")];
  const result = { history: asStrings, messages, causedFaults: [] };
  const story = storyOf(
    findMissing(asStrings)!,
    result as unknown as TestResult,
  );
  assertEquals(
    story.at(-1)!.text,
    'the last reply of n1 has it as a string: "8"',
  );
});
