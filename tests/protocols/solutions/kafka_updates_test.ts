/** The batching of kafka's gossip. */
import { assertEquals } from "@std/assert";
import {
  joinUpdates,
  type Segment,
  splitUpdate,
} from "../../../lib/protocols/solutions/kafka_updates.ts";

/** Returns a segment with a message at each of the offsets. */
function segment(from: number, to: number, offsets: number[] = []): Segment {
  return {
    node: "n1",
    key: "k",
    from,
    to,
    entries: offsets.map((offset) => [offset, "message"]),
  };
}

Deno.test("kafka updates: adjacent segments of one node and log are joined, without changing the originals", () => {
  const first = segment(0, 2, [0]);
  const other = { ...segment(2, 3), node: "n2" };
  assertEquals(
    joinUpdates(
      { segments: [first, other], committed: { k: 1, l: 1 } },
      { segments: [segment(2, 4, [3]), segment(5, 6)], committed: { k: 2 } },
    ),
    {
      segments: [segment(0, 4, [0, 3]), other, segment(5, 6)],
      committed: { k: 2, l: 1 },
    },
  );
  assertEquals(first, segment(0, 2, [0]));
});

Deno.test("kafka updates: a long segment is split into adjacent ones", () => {
  assertEquals(
    splitUpdate({ segments: [segment(0, 9, [1, 3, 5, 7])], committed: {} }, 2),
    [
      { segments: [segment(0, 5, [1, 3])], committed: {} },
      { segments: [segment(5, 9, [5, 7])], committed: {} },
    ],
  );
});

Deno.test("kafka updates: segments, messages and committed offsets all take room in a piece", () => {
  const segments = [
    segment(0, 1, [0]),
    segment(1, 2),
    segment(2, 3, [2]),
    segment(3, 4),
  ];
  assertEquals(splitUpdate({ segments, committed: { k: 1 } }, 2), [
    { segments: segments.slice(0, 1), committed: { k: 1 } },
    { segments: segments.slice(1, 3), committed: {} },
    { segments: segments.slice(3), committed: {} },
  ]);
});
