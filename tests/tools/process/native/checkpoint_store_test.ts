/** The checkpoints that a thread keeps. */
import { assertEquals } from "@std/assert";
import {
  CheckpointStore,
  MAX_BYTES,
} from "../../../../lib/tools/process/native/checkpoint_store.ts";

/** Returns a store, and the keys of the checkpoints that it has recorded and that still live. */
function openStore() {
  const store = new CheckpointStore<
    { bytes: number; paths: Set<string>; discard(): void }
  >();
  const recorded: string[] = [];
  const living = new Set<string>();
  /** Starts a node, whose prelude reads the file with the name of its key. Returns whether it had a checkpoint. */
  const start = (key: string, { bytes = 1, generation = 0 } = {}) => {
    if (store.find(generation, key)) return true;
    store.add(key, () => {
      recorded.push(key);
      living.add(key);
      return {
        bytes,
        paths: new Set([key]),
        discard: () => living.delete(key),
      };
    });
    return false;
  };
  return { store, start, recorded, living };
}

Deno.test("checkpoints: those that exceed the limit in bytes are ended, and no more are recorded", () => {
  const { start, recorded, living } = openStore();
  const bytes = MAX_BYTES / 2;
  const startAll = () => [..."abcd"].map((key) => start(key, { bytes }));
  startAll();
  assertEquals(startAll(), [true, true, false, false]);
  assertEquals([recorded, [...living]], [["a", "b", "c"], ["a", "b"]]);
});

Deno.test("checkpoints: tiny ones are limited, too", () => {
  const { start, living } = openStore();
  for (let i = 0; i < 1000; i++) start(String(i));
  assertEquals(living.has("999"), false);
});

Deno.test("checkpoints: a new generation frees the memory of the last", () => {
  const { start, living } = openStore();
  for (const key of "ab") start(key, { bytes: MAX_BYTES });
  start("c", { generation: 1 });
  assertEquals([start("c", { generation: 1 }), [...living]], [true, ["c"]]);
});

Deno.test("checkpoints: one that has read a changed file ends, and isn't recorded again", () => {
  const { store, start, recorded, living } = openStore();
  for (const key of "ab") start(key);
  store.discardReadersOf("a");
  assertEquals([start("a"), start("b")], [false, true]);
  assertEquals([recorded, [...living]], [["a", "b"], ["b"]]);
});
