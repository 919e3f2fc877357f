import { assertEquals } from "@std/assert";
import fc from "../support/fast_check.ts";
import { DeadlineHeap } from "../../lib/util/deadline_heap.ts";

type Entry = { deadline: number; id: number; position: number };

const inOrder = (a: Entry, b: Entry) => a.deadline - b.deadline || a.id - b.id;

/** Removes all entries, and returns their ids in that order. */
function drain(heap: DeadlineHeap<Entry>): number[] {
  const ids = [];
  while (heap.first) {
    ids.push(heap.first.id);
    heap.remove(heap.first);
  }
  return ids;
}

Deno.test("an empty heap has no deadline", () => {
  const { size, first, firstDeadline } = new DeadlineHeap();
  assertEquals([size, first, firstDeadline], [0, undefined, Infinity]);
});

Deno.test("property: push and remove keep the heap sorted by deadline, then id", () => {
  const command = fc.oneof(
    { weight: 3, arbitrary: fc.record({ push: fc.nat(20) }) },
    { weight: 2, arbitrary: fc.record({ remove: fc.nat() }) },
  );
  fc.assert(fc.property(
    fc.array(command, { maxLength: 300, size: "max" }),
    (commands) => {
      const heap = new DeadlineHeap<Entry>();
      const all: Entry[] = [];
      let model: Entry[] = [];
      commands.forEach((command, id) => {
        if ("push" in command) {
          const entry = { deadline: command.push, id, position: -1 };
          heap.push(entry, entry.deadline);
          all.push(entry);
          model.push(entry);
        } else if (all.length > 0) {
          const entry = all[command.remove % all.length]!; // maybe removed before
          heap.remove(entry);
          model = model.filter((other) => other !== entry);
        }
        model.sort(inOrder);
        assertEquals([heap.size, heap.first?.id], [model.length, model[0]?.id]);
        assertEquals(heap.firstDeadline, model[0]?.deadline ?? Infinity);
      });
      assertEquals(drain(heap), model.map(({ id }) => id));
    },
  ));
});

Deno.test("a large heap stays sorted while it shrinks, also when it is filled again", () => {
  const heap = new DeadlineHeap<Entry>();
  for (let seed of [1, 2]) {
    const entries = Array.from({ length: 20_000 }, (_, id) => {
      seed = seed * 48_271 % 2_147_483_647;
      return { deadline: seed % 1000, id, position: -1 };
    });
    for (const entry of entries) heap.push(entry, entry.deadline);
    for (const entry of entries) if (entry.id % 3 === 0) heap.remove(entry);
    const left = entries.filter(({ id }) => id % 3 !== 0).sort(inOrder);
    assertEquals(drain(heap), left.map(({ id }) => id));
  }
});
