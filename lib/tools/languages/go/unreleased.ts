/**
 * Reads the locks that calls have left held. embedded/held/held.go records
 * them. It misses a lock that is taken through `sync.Locker`, or left held by a
 * panic.
 */
import { Buffer } from "node:buffer";
import type { Memory } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";

/** These 16 bytes precede the pointer to a package's first record. */
const MARK = Buffer.from("\xffGyre's holdings", "latin1");
/** The offsets of the fields in a record. */
const RECORD = { isLeft: 8, mutex: 24, place: 32, isRW: 56, size: 64 };
/** Read locks may be left at every request. The newest records come first. */
const MAX_RECORDS = 10_000;
/** The state of a `sync.Mutex` counts its waiters above this bit. An `RWMutex` starts with one for its writers. */
const WAITER_SHIFT = 3;
/** The offset of `readerCount` in an `RWMutex`, and the amount that a writer subtracts from it. */
const READERS = { offset: 16, writer: 2 ** 30 };

/** Returns the places that left a mutex held for which a goroutine waits. */
export function readUnreleased(memory: Memory): Place[] {
  const image = memory.read(memory.start, memory.end - memory.start);
  const places = new Set<string>();
  for (let at = -1; (at = image.indexOf(MARK, at + 1)) !== -1;) {
    let address = memory.word(memory.start + at + MARK.length);
    for (let i = 0; address !== 0 && i < MAX_RECORDS; i++) {
      const record = memory.read(address, RECORD.size);
      const word = (offset: number) => Number(record.readBigUint64LE(offset));
      const mutex = memory.read(word(RECORD.mutex), READERS.offset + 4);
      if (record[RECORD.isLeft] && hasWaiters(mutex, !!record[RECORD.isRW])) {
        places.add(
          memory.read(word(RECORD.place), word(RECORD.place + 8)).toString(),
        );
      }
      address = word(0);
    }
  }
  return [...places].map((json) => JSON.parse(json));
}

function hasWaiters(mutex: Buffer, isRW: boolean): boolean {
  if (mutex.readInt32LE(0) >> WAITER_SHIFT > 0) return true;
  // With a writer and a reader, one of them waits.
  const readers = isRW ? mutex.readInt32LE(READERS.offset) : 0;
  return readers < 0 && readers > -READERS.writer;
}
