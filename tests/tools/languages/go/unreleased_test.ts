/** The locks that a program in Go has left held. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { readUnreleased } from "../../../../lib/tools/languages/go/unreleased.ts";

const [LOCKED, WAITER, WRITER] = [1, 8, -(2 ** 30)];

Deno.test("Go: a lock is unreleased only if its call has returned, and a goroutine waits for it", () => {
  const locks = [
    { name: "awaited", state: LOCKED + WAITER },
    { name: "in use", state: LOCKED + WAITER, isLeft: false },
    { name: "not awaited", readers: WRITER + 1 },
    { name: "only a writer", isRW: true, readers: WRITER },
    { name: "no writer", isRW: true, readers: 0 },
    { name: "a writer and a reader", isRW: true, readers: WRITER + 1 },
  ];
  const bytes = Buffer.alloc(2000);
  let link = 16 + bytes.write("\xffGyre's holdings", 16, "latin1");
  for (const [i, lock] of locks.entries()) {
    const { name, state = LOCKED, readers = 0, isLeft = true, isRW } = lock;
    const record = 200 * (i + 1);
    const [mutex, place] = [record + 64, record + 100];
    const length = bytes.write(JSON.stringify({ name }), place);
    const words = [0, isLeft ? 1 : 0, 0, mutex, place, length, 0, isRW ? 1 : 0];
    words.forEach((word, at) => bytes.writeInt32LE(word, record + 8 * at));
    bytes.writeInt32LE(state, mutex);
    bytes.writeInt32LE(readers, mutex + 16);
    bytes.writeInt32LE(record, link);
    link = record;
  }
  const places = readUnreleased({
    start: 8,
    end: 100,
    read: (at, length) => bytes.subarray(at, at + length),
    word: (at) => bytes.readInt32LE(at),
  });
  assertEquals(places, [
    { name: "awaited" },
    { name: "a writer and a reader" },
  ]);
});
