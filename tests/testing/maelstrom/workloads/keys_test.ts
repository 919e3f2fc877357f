/** The choice of keys. */
import { assertEquals, assertThrows } from "@std/assert";
import {
  KeyPool,
  pickKey,
  splitIntoChunks,
} from "../../../../lib/testing/maelstrom/workloads/keys.ts";
import { draws, OPTIONS } from "../../../support/maelstrom/workloads.ts";

Deno.test("pickKey replaces all keys at the same time", () => {
  const rotation = { activeKeyCount: 3, operationsPerKey: 10 };
  assertEquals(
    [0, 29, 30, 60].map((index) => pickKey(draws(0.5), index, rotation)),
    [1, 1, 4, 7],
  );
});

Deno.test("splitIntoChunks leaves the remainder in the last chunk", () => {
  assertEquals(splitIntoChunks([1, 2, 3, 4, 5], 2), [[1, 2], [3, 4], [5]]);
});

Deno.test("KeyPool picks each key twice as often as the one before it", () => {
  const keys = new KeyPool({ ...OPTIONS, keyCount: 3 });
  assertEquals(
    Array.from({ length: 7 }, (_, i) => keys.pick(draws((i + 0.5) / 7))),
    [0, 1, 1, 2, 2, 2, 2],
  );
  assertThrows(
    () => new KeyPool({ ...OPTIONS, keyCount: 0 }).pick(draws()),
    RangeError,
    "Cannot pick one of 0 keys",
  );
});

Deno.test("KeyPool replaces a key after its last write", () => {
  const keys = new KeyPool(OPTIONS);
  const writes = Array.from({ length: 5 }, () => keys.pickWrite(draws(0)));
  assertEquals(writes.map(({ key, value }) => `${key}=${value}`), [
    "0=1",
    "0=2",
    "2=1",
    "2=2",
    "3=1",
  ]);
});

Deno.test("KeyPool picks a key even if the weights of all keys would overflow", () => {
  const keys = new KeyPool({ ...OPTIONS, keyCount: 2000 });
  assertEquals([keys.pick(draws(0.75)), keys.pick(draws(0.3))], [1999, 1998]);
});
