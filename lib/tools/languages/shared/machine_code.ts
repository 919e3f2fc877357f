/**
 * Finds the addresses at which a program for x86-64 takes locks. The search is for bytes, so
 * some may be inside other instructions. A hardware breakpoint never triggers there.
 */
import type { Buffer } from "node:buffer";
import type { LockSites } from "../runtime.ts";
import type { Elf, Section, Span } from "./elf.ts";

/** `lock cmpxchg` with up to 32 bits, which takes a mutex. Larger operands are pointers and counters. */
export const TAKE_MUTEX = /^f0(4[0-7])?0fb[01]/;
export const LOCK_PREFIX = 0xf0;
/** A jump or a call through the address of a function in a shared library. */
const INDIRECT = /^ff[12]5/;
const INDIRECT_PREFIX = 0xff;
const PTHREAD_LOCK = /^_*pthread_(mutex_lock|rwlock_(rd|wr)lock)$/;

/**
 * Returns the functions that take a lock, and the places where one is inlined.
 *
 * @param lock Matches the symbols of such functions, besides those of the C library.
 * @param isLibrary Whether the inlined locks of a symbol aren't the user's.
 */
export function mutexSites(
  elf: Elf,
  lock?: RegExp,
  isLibrary: (symbol: string) => boolean = () => false,
): LockSites {
  const code = elf.section(".text");
  if (code === undefined) return [];
  const functions = elf.functions();
  const slots = startsOf(elf.imports(), PTHREAD_LOCK);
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
  const libraries = functions.filter(({ name }) => isLibrary(name));
  const inlined = scan(
    code,
    code,
    LOCK_PREFIX,
    (at) => TAKE_MUTEX.test(hexAt(code.bytes, at)),
  ).filter((at) =>
    !libraries.some(({ start, end }) => start <= at && at < end)
  );
  const called = [PTHREAD_LOCK, lock].flatMap((one) =>
    one ? startsOf(functions, one) : []
  );
  return [[...imported, ...called], inlined];
}

export function startsOf(spans: readonly Span[], name: RegExp): number[] {
  const matching = spans.filter((one) => name.test(one.name));
  return [...new Set(matching.map(({ start }) => start))];
}

/**
 * Returns the addresses in a part of a section that start with a byte and pass a test.
 *
 * @param test Gets an offset in the section.
 */
export function scan(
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

export function hexAt(bytes: Buffer, at: number, length = 4): string {
  return bytes.toString("hex", at, at + length);
}

/** Returns the offset that the last four bytes of an instruction point to. */
export function targetOf(bytes: Buffer, at: number): number {
  return at + 4 > bytes.length ? NaN : at + 4 + bytes.readInt32LE(at);
}
