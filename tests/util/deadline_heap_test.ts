import { assert, assertEquals } from "@std/assert";
import fc from "../support/fast_check.ts";
import { DeadlineHeap } from "../../lib/util/deadline_heap.ts";

type Entry = { deadline: number; id: number; position: number };

const inOrder = (a: Entry, b: Entry) => a.deadline - b.deadline || a.id - b.id;

function randomEntries(length: number, seed: number): Entry[] {
  return Array.from({ length }, (_, id) => {
    seed = seed * 48_271 % 2_147_483_647;
    return { deadline: seed % 1000, id, position: -1 };
  });
}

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

Deno.test("property: push and remove keep the heap sorted by deadline, then id", async () => {
  const command = fc.oneof(
    { weight: 3, arbitrary: fc.record({ push: fc.nat(20) }) },
    { weight: 2, arbitrary: fc.record({ remove: fc.nat() }) },
  );
  await fc.assert(fc.property(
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

Deno.test("after each removal, no entry precedes its parent", () => {
  for (let seed = 1; seed <= 100; seed++) {
    const heap = new DeadlineHeap<Entry>();
    const entries = randomEntries(100, seed);
    for (const entry of entries) heap.push(entry, entry.deadline);
    while (entries.length > 0) {
      heap.remove(entries.shift()!);
      const tree = entries.toSorted((a, b) => a.position - b.position);
      const parentOf = ({ position }: Entry) =>
        tree[Math.floor((position - 1) / 4)]!;
      assert(tree.slice(1).every((one) => inOrder(parentOf(one), one) < 0));
    }
  }
});

Deno.test("a removed entry's place goes to one of its own children, not to an earlier cousin", () => {
  const heap = new DeadlineHeap<Entry>();
  // Entry 8 has the children 33 to 36, which are followed by those of entry 9.
  const early = [0, 2, 9, 37];
  const entries = Array.from(
    { length: 40 },
    (_, id) => ({ deadline: early.includes(id) ? 0 : 1, id, position: -1 }),
  );
  for (const entry of entries) heap.push(entry, entry.deadline);
  heap.remove(entries[8]!);
  assertEquals(drain(heap).slice(0, early.length), early);
});

Deno.test("entries that come in the order of their deadlines move no others", () => {
  const heap = new DeadlineHeap();
  const written: number[] = [];
  for (let id = 0; id < 6; id++) {
    const entry = {
      id,
      set position(_: number) {
        written.push(id);
      },
    };
    heap.push(entry, id);
  }
  assertEquals(written, [0, 1, 2, 3, 4, 5]);
});

Deno.test("a large heap stays sorted while it shrinks, also when it is filled again", () => {
  const heap = new DeadlineHeap<Entry>();
  for (const seed of [1, 2]) {
    const entries = randomEntries(20_000, seed);
    for (const entry of entries) heap.push(entry, entry.deadline);
    for (const entry of entries) if (entry.id % 3 === 0) heap.remove(entry);
    const left = entries.filter(({ id }) => id % 3 !== 0).sort(inOrder);
    assertEquals(drain(heap), left.map(({ id }) => id));
  }
});

// Only a copy frees an array's memory. `end_to_end/node/memory.process_test.ts` measures that.
Deno.test("a large heap copies both arrays whenever it has shrunk to less than a quarter", () => {
  function copiedLengths(size: number): number[] {
    const heap = new DeadlineHeap<Entry>();
    for (let id = 0; id < size; id++) {
      heap.push({ deadline: id, id, position: -1 }, id);
    }
    const lengths: number[] = [];
    const { slice } = Array.prototype;
    Array.prototype.slice = function () {
      lengths.push(this.length);
      return slice.call(this);
    };
    try {
      drain(heap);
    } finally {
      Array.prototype.slice = slice;
    }
    return lengths;
  }
  assertEquals(copiedLengths(999), []);
  assertEquals(copiedLengths(1000), [249, 249]);
  assertEquals(copiedLengths(8000), [1999, 1999, 499, 499]);
});
