/**
 * Finds the addresses at which a program takes its own locks. The search is for bytes, so
 * some may be inside other instructions. A hardware breakpoint never triggers there.
 */
import type { Buffer } from "node:buffer";
import type { Elf, Section, Span } from "./elf.ts";
import { goFunctions, isGo, ownGoCode } from "./go_tables.ts";

/** Groups of addresses in the file. Each group deserves the same attention, whatever its size. */
export type LockSites = readonly (readonly number[])[];

/** `lock cmpxchg` with up to 32 bits, which takes a mutex. Larger operands are pointers and counters. */
const TAKE_MUTEX = /^f0(4[0-7])?0fb[01]/;
/** `lock xadd`, with which Go takes a read lock. With a -1 just before, it releases a lock. */
const ADD = /^f0(4.)?0fc1/;
const MINUS_ONE = "ffffffff";
/** A jump or a call through the address of a function in a shared library. */
const INDIRECT = /^ff[12]5/;
const [LOCK_PREFIX, CALL, INDIRECT_PREFIX] = [0xf0, 0xe8, 0xff];

const GO_LOCK =
  /^(internal\/)?sync(\.\(\*(RW)?Mutex\)\.R?Lock$|\.\(\*(HashTrie)?Map\b|\/atomic\.)|^runtime\.(chansend1|chanrecv[12]|selectgo)$/;
const C_LOCK = /^_*pthread_(mutex_lock|rwlock_(rd|wr)lock)$/;
/** The locks of Rust's standard library and of `parking_lot`, and the semaphore in those of Tokio. */
const RUST_LOCK =
  /(Mutex|RwLock)\$LT\$\S*\$GT\$(4lock|4read|5write)17h|_(5Mutex|6RwLock)\w*E(4lock|4read|5write)|batch_semaphore.*Acquire.*4poll/;
/** Rust's libraries whose locks are their own. The user's code may be inlined in any other, such as Tokio's tasks. */
const RUST_LIBRARY =
  /(\d|\.\.)(sync|stdio|panic)|parking_lot|(5tokio|tokio\.\.)(?!.*4task)/;

/** Returns the places of a program's locks. */
export function findLockSites(elf: Elf): LockSites {
  const code = elf.section(".text");
  if (code === undefined) return [];
  return isGo(elf) ? [inGo(elf, code)] : inOthers(elf, code);
}

/** Go inlines most locks, and its runtime has hundreds, so only the user's functions count. */
function inGo(elf: Elf, code: Section): number[] {
  const functions = goFunctions(elf);
  const locks = startsOf(functions, GO_LOCK);
  const { bytes, start } = code;
  return functions.filter(ownGoCode(elf)).flatMap((own) => [
    ...scan(code, own, LOCK_PREFIX, (at) => {
      const hex = hexAt(bytes, at);
      return TAKE_MUTEX.test(hex) ||
        ADD.test(hex) && !hexAt(bytes, at - 12, 12).includes(MINUS_ONE);
    }),
    ...scan(
      code,
      own,
      CALL,
      (at) => locks.includes(start + targetOf(bytes, at + 1)),
    ),
  ]);
}

/** Returns the functions that take a lock, and the places where one is inlined. */
function inOthers(elf: Elf, code: Section): LockSites {
  const functions = elf.functions();
  const slots = startsOf(elf.imports(), C_LOCK);
  const imported = elf.sections
    .filter(({ name }) => slots.length > 0 && /^\.(plt|text)/.test(name))
    .flatMap((one) =>
      scan(
        one,
        one,
        INDIRECT_PREFIX,
        (at) =>
          slots.includes(one.start + targetOf(one.bytes, at + 2)) &&
          INDIRECT.test(hexAt(one.bytes, at)),
      )
    );
  const libraries = functions.filter(({ name }) => RUST_LIBRARY.test(name));
  const inlined = scan(
    code,
    code,
    LOCK_PREFIX,
    (at) => TAKE_MUTEX.test(hexAt(code.bytes, at)),
  ).filter((at) =>
    !libraries.some(({ start, end }) => start <= at && at < end)
  );
  const called = [C_LOCK, RUST_LOCK].flatMap((one) => startsOf(functions, one));
  return [[...imported, ...called], inlined];
}

function startsOf(spans: readonly Span[], name: RegExp): number[] {
  const matching = spans.filter((one) => name.test(one.name));
  return [...new Set(matching.map(({ start }) => start))];
}

/**
 * Returns the addresses in a part of a section that start with a byte and pass a test.
 *
 * @param test Gets an offset in the section.
 */
function scan(
  { bytes, start }: Section,
  part: Span,
  byte: number,
  test: (at: number) => boolean,
): number[] {
  const found: number[] = [];
  for (let at = part.start - start; at < part.end - start; at++) {
    if (bytes[at] === byte && test(at)) found.push(start + at);
  }
  return found;
}

function hexAt(bytes: Buffer, at: number, length = 4): string {
  return bytes.toString("hex", at, at + length);
}

/** Returns the offset that the last four bytes of an instruction point to. */
function targetOf(bytes: Buffer, at: number): number {
  return at + 4 > bytes.length ? NaN : at + 4 + bytes.readInt32LE(at);
}
