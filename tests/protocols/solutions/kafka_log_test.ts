/** A node's copy of a log, in a cluster of the nodes a and b. */
import { assertEquals } from "@std/assert";
import { Log } from "../../../lib/protocols/solutions/kafka_log.ts";
import type { Segment } from "../../../lib/protocols/solutions/kafka_updates.ts";

/** Returns a segment with a message at each of the offsets. */
function segment(
  node: string,
  from: number,
  to: number,
  offsets: number[],
): Segment {
  return {
    node,
    key: "k",
    from,
    to,
    entries: offsets.map((offset) => [offset, node]),
  };
}

Deno.test("kafka log: only the part below all promises can be read, but all of it is sent on", () => {
  const log = new Log(["a", "b"]);
  const segments = [segment("a", 0, 5, [0, 2, 4]), segment("b", 0, 4, [1])];
  for (const added of segments) log.add(added);
  assertEquals(log.readFrom(1), [[1, "b"], [2, "a"]]);
  assertEquals(log.toSegments("k"), segments);
  assertEquals(
    [log.highestPromisedOffset, log.nextOffset("a"), log.nextOffset("b")],
    [5, 6, 5],
  );
});

Deno.test("kafka log: only the new part of a segment is added", () => {
  const log = new Log(["a", "b"]);
  log.add(segment("a", 0, 2, [0]));
  assertEquals(log.add(segment("a", 0, 2, [0])), undefined);
  assertEquals(log.add(segment("a", 0, 3, [0, 2])), segment("a", 2, 3, [2]));
});

Deno.test("kafka log: a segment is held until the one before it has arrived", () => {
  const log = new Log(["a", "b"]);
  const early = segment("a", 2, 3, [2]);
  assertEquals(
    [log.add(early), log.takeUnblockedSegment()],
    [undefined, undefined],
  );
  log.add(segment("a", 0, 2, []));
  assertEquals(
    [log.takeUnblockedSegment(), log.takeUnblockedSegment()],
    [early, undefined],
  );
});

Deno.test("kafka log: while a node is silent, adding a message doesn't read the earlier ones", () => {
  const log = new Log(["a", "b"]);
  let readCount = 0;
  const watchedEntry = new Proxy([0, "a"] as const, {
    get(entry, key) {
      readCount++;
      return Reflect.get(entry, key);
    },
  });
  log.add({ ...segment("a", 0, 1, []), entries: [watchedEntry] });
  readCount = 0;
  log.add(segment("a", 1, 3, [2]));
  assertEquals(readCount, 0);
  log.add(segment("b", 0, 3, []));
  assertEquals(log.readFrom(0).map(([offset]) => offset), [0, 2]);
});
