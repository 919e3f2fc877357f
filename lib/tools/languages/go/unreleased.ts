/**
 * Finds the locks that a stopped Go program has taken and never released. The
 * code in `embedded/held/held.go` keeps a linked list of records in the
 * program's memory, one for each lock that a call has left held. It misses a
 * lock that is taken through `sync.Locker`, or left held by a panic.
 */
import { Buffer } from "node:buffer";
import { longAt } from "../shared/elf.ts";
import type { Memory } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";
import { findMarks, readImage } from "./image.ts";

/** These 16 bytes precede the pointer to a package's first record. */
const MARK = Buffer.from("\xffGyre's holdings", "latin1");
/** The offsets of the fields in a record. */
const RECORD = {
  next: 0,
  isLeft: 8,
  mutex: 24,
  place: 32,
  placeLength: 40,
  isRW: 56,
  size: 64,
};
/**
 * The largest number of records that are read from a list, newest first. A node
 * may leave a read lock held at every request.
 */
const MAX_RECORDS = 10_000;
/**
 * The state of a `sync.Mutex`, shifted right by this many bits, is its number
 * of waiters. An `RWMutex` starts with such a mutex, for its writers.
 */
const WAITER_SHIFT = 3;
/** The offset and the size of `readerCount` in an `RWMutex`, and the amount that a writer subtracts from it. */
const READERS = { offset: 16, size: 4, writer: 2 ** 30 };

/** Returns the places that left a mutex held for which a goroutine waits. */
export function readUnreleased(memory: Memory): Place[] {
  const places = new Set<string>();
  for (const offset of findMarks(readImage(memory), MARK)) {
    let address = memory.word(memory.start + offset + MARK.length);
    for (let i = 0; address !== 0 && i < MAX_RECORDS; i++) {
      const record = memory.read(address, RECORD.size);
      if (record[RECORD.isLeft] && hasWaiters(memory, record)) {
        const json = memory.read(
          longAt(record, RECORD.place),
          longAt(record, RECORD.placeLength),
        );
        places.add(json.toString());
      }
      address = longAt(record, RECORD.next);
    }
  }
  return [...places].map((json) => JSON.parse(json));
}

/** Whether a goroutine waits for the mutex of a record. */
function hasWaiters(memory: Memory, record: Buffer): boolean {
  const mutex = memory.read(
    longAt(record, RECORD.mutex),
    READERS.offset + READERS.size,
  );
  const waiters = mutex.readInt32LE(0) >> WAITER_SHIFT;
  if (waiters > 0) return true;
  if (!record[RECORD.isRW]) return false;
  // A negative count shows a writer, and a count above `-READERS.writer` shows
  // a reader as well. One of the two must be waiting.
  const readers = mutex.readInt32LE(READERS.offset);
  return readers < 0 && readers > -READERS.writer;
}
