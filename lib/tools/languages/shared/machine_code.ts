/**
 * Finds the addresses at which an x86-64 program takes locks, so that Gyre can
 * set hardware breakpoints there. It searches for bytes without decoding
 * instructions, so a match may be inside another instruction. That is harmless,
 * because a breakpoint never triggers there.
 */
import type { Buffer } from "node:buffer";
import type { LockSites } from "../runtime.ts";
import type { Elf, Section, Span } from "./elf.ts";

/** `lock cmpxchg` with up to 32 bits, which takes a mutex. Larger operands are pointers and counters. */
export const TAKE_MUTEX = /^f0(4[0-7])?0fb[01]/;
/** The byte that makes an instruction atomic. */
export const LOCK_PREFIX = 0xf0;
/** A jump or a call through the address of a function in a shared library. */
const INDIRECT = /^ff[12]5/;
const INDIRECT_PREFIX = 0xff;
const INDIRECT_OPCODE_BYTES = 2;
const RELATIVE_ADDRESS_BYTES = 4;
const PTHREAD_LOCK = /^_*pthread_(mutex_lock|rwlock_(rd|wr)lock)$/;

/** The locks of a language, besides those of the C library. */
export interface LanguageLocks {
  /** Matches the symbols of the functions that take a lock. */
  lock: RegExp;
  /** Whether the locks that are inlined in a function belong to a library. */
  isLibrary(symbol: string): boolean;
}

/**
 * Returns two groups of addresses: the functions that take a lock, and the
 * places where a lock is inlined.
 */
export function mutexSites(elf: Elf, language?: LanguageLocks): LockSites {
  const code = elf.section(".text");
  if (code === undefined) return [];
  const functions = elf.functions();
  const names = language ? [PTHREAD_LOCK, language.lock] : [PTHREAD_LOCK];
  const called = names.flatMap((name) => startsOf(functions, name));
  const isInLibrary = (address: number) =>
    functions.some(({ name, start, end }) =>
      start <= address && address < end && language?.isLibrary(name)
    );
  const takesMutex = (at: number) => TAKE_MUTEX.test(hexAt(code.bytes, at));
  const inlined = scan(code, code, LOCK_PREFIX, takesMutex)
    .filter((address) => !isInLibrary(address));
  return [[...findImportedLocks(elf), ...called], inlined];
}

/** Finds the jumps and calls to the locks of a shared C library. */
function findImportedLocks(elf: Elf): number[] {
  const slots = startsOf(elf.imports(), PTHREAD_LOCK);
  if (slots.length === 0) return [];
  const code = elf.sections.filter(({ name }) => /^\.(plt|text)/.test(name));
  return code.flatMap((section) => {
    const { start, bytes } = section;
    const usesSlot = (at: number) =>
      slots.includes(start + targetOf(bytes, at + INDIRECT_OPCODE_BYTES)) &&
      INDIRECT.test(hexAt(bytes, at));
    return scan(section, section, INDIRECT_PREFIX, usesSlot);
  });
}

/** Returns the distinct start addresses of the spans whose names match. */
export function startsOf(spans: readonly Span[], name: RegExp): number[] {
  const matching = spans.filter((span) => name.test(span.name));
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
  const addresses: number[] = [];
  for (let at = part.start - start; at < part.end - start; at++) {
    if (bytes[at] === byte && test(at)) addresses.push(start + at);
  }
  return addresses;
}

/**
 * Returns some bytes in hexadecimal, so that a regular expression can match an
 * instruction.
 */
export function hexAt(bytes: Buffer, at: number, length = 4): string {
  return bytes.toString("hex", at, at + length);
}

/**
 * Resolves the relative address in the last four bytes of an instruction to an
 * offset in `bytes`. If those bytes are cut off, the result is NaN, which equals
 * no address.
 */
export function targetOf(bytes: Buffer, at: number): number {
  const instructionEnd = at + RELATIVE_ADDRESS_BYTES;
  if (instructionEnd > bytes.length) return NaN;
  return instructionEnd + bytes.readInt32LE(at);
}
