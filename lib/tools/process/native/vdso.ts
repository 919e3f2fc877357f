/**
 * A replacement for the vDSO, the library from which programs read the time
 * without a system call. It reads the node's clock from a page that it shares
 * with Gyre.
 */
import process from "node:process";
import { type NodeClock, READING_NS } from "../node_clock.ts";
import { cString, libc } from "./libc.ts";
import { getLong, ints, longs, MAP_SHARED, PROT, setLong } from "./linux.ts";
import { clockCode, ELF_MACHINE, PAGE_SIZE } from "./x86_64.ts";

/** The library's page, and then that of the variables. */
export const VDSO_SIZE: number = 2 * PAGE_SIZE;
/** The offsets of the variables in their page. */
const NS = 0;
const WALL_OFFSET_NS = 8;
const READINGS_LEFT = 16;
/**
 * After this many readings, a thread stops, so that a loop that polls the clock
 * lets time pass.
 */
const READINGS_PER_STOP = 200;
const MFD_CLOEXEC = 1;

/** The offsets of the library's parts. */
// deno-fmt-ignore
const AT = {
  segments: 64, dynamic: 256, hash: 400, symbols: 448, symbolVersions: 496,
  version: 512, names: 576, code: 640,
};
const FUNCTION = "__vdso_clock_gettime";
/** The version that programs ask for, and its ELF hash. */
const VERSION = "LINUX_2.6";
const VERSION_HASH = 0x3ae75f6;
/** The size of `Elf64_Sym`. */
const SYMBOL_SIZE = 24;

function shorts(...values: readonly number[]): Uint8Array {
  return new Uint8Array(Uint16Array.from(values).buffer);
}

/**
 * Returns an `Elf64_Phdr` for a part of the file that is loaded at its own
 * offset.
 */
function segment(
  type: number,
  flags: number,
  from: number,
  size: number,
): number[] {
  const alignment = 8;
  return [
    ...ints(type, flags),
    ...longs(from, from, from, size, size, alignment),
  ];
}

/**
 * Returns the smallest ELF library that exports the function. See elf(5) for
 * its structures.
 */
function buildLibrary(): Uint8Array {
  const names = cString(`\0${FUNCTION}\0${VERSION}`);
  // deno-fmt-ignore
  const dynamic = longs(
    4, AT.hash, 5, AT.names, 6, AT.symbols,          // DT_HASH, DT_STRTAB, DT_SYMTAB
    10, names.length, 11, SYMBOL_SIZE,               // DT_STRSZ, DT_SYMENT
    0x6ffffff0, AT.symbolVersions,                   // DT_VERSYM
    0x6ffffffc, AT.version, 0, 0,                    // DT_VERDEF, the end
  );
  const image = new Uint8Array(VDSO_SIZE);
  // deno-fmt-ignore
  image.set([
    ...cString("\x7fELF\x02\x01\x01"), ...longs(0),  // 64 bits, little-endian
    ...shorts(3, ELF_MACHINE), ...ints(1),           // a shared library
    ...longs(0, AT.segments, 0), ...ints(0),
    ...shorts(64, 56, 2, 64, 0, 0),                  // sizes and numbers of headers
    ...segment(1, 5, 0, PAGE_SIZE),                  // PT_LOAD, readable and executable
    ...segment(2, 4, AT.dynamic, dynamic.length),    // PT_DYNAMIC, read-only
  ]);
  image.set(dynamic, AT.dynamic);
  image.set(ints(1, 2, 1, 0, 0), AT.hash); // one bucket, with symbol 1
  // Symbol 1 is a global function in section 1, and has version 2.
  image.set(
    [...ints(1), 0x12, 0, 1, 0, ...longs(AT.code, 1)],
    AT.symbols + SYMBOL_SIZE,
  );
  image.set(shorts(0, 2), AT.symbolVersions);
  // deno-fmt-ignore
  image.set([
    ...shorts(1, 0, 2, 1),                           // Elf64_Verdef: version 2, with one name
    ...ints(VERSION_HASH, 20, 0),                    // that name follows after these 20 bytes
    ...ints(FUNCTION.length + 2, 0),                 // Elf64_Verdaux: its offset in `names`
  ], AT.version);
  image.set(names, AT.names);
  image.set(codeFor(READING_NS), AT.code);
  return image;
}

function codeFor(readingNs: number): number[] {
  const variables = PAGE_SIZE - AT.code;
  return clockCode({
    ns: variables + NS,
    wallOffsetNs: variables + WALL_OFFSET_NS,
    readingsLeft: variables + READINGS_LEFT,
  }, readingNs);
}

const LIBRARY = buildLibrary();

/** The vDSO of one node. All of its processes map the same memory. */
export class Vdso {
  /** The path of the file that the processes map. */
  readonly path: string;
  readonly #fd = libc.memfd_create(cString("vdso"), MFD_CLOEXEC);
  readonly #address: bigint;
  readonly #code: Uint8Array;
  readonly #variables: DataView;
  readonly #clock: NodeClock;

  constructor(clock: NodeClock) {
    const size = BigInt(VDSO_SIZE);
    const access = PROT.READ | PROT.WRITE;
    this.path = `/proc/${process.pid}/fd/${this.#fd}`;
    libc.write(this.#fd, LIBRARY, size);
    this.#address = libc.mmap(0n, size, access, MAP_SHARED, this.#fd, 0n);
    const memory = libc.memoryAt(this.#address, VDSO_SIZE);
    this.#code = new Uint8Array(memory, AT.code);
    this.#variables = new DataView(memory, PAGE_SIZE);
    this.#clock = clock;
  }

  /** Changes the time that each reading takes. No thread may be running. */
  setReadingNs(ns: number): void {
    this.#code.set(codeFor(ns));
  }

  /** Shows the clock to a thread that is about to run. */
  publish(): void {
    const { ns, wallOffsetNs } = this.#clock;
    setLong(this.#variables, NS, ns);
    this.#variables.setBigInt64(WALL_OFFSET_NS, wallOffsetNs, true);
    this.#variables.setInt32(READINGS_LEFT, READINGS_PER_STOP, true);
  }

  /**
   * Takes the clock back after a thread has run. Its readings have advanced it.
   */
  collect(): void {
    this.#clock.ns = getLong(this.#variables, NS);
  }

  close(): void {
    libc.munmap(this.#address, BigInt(VDSO_SIZE));
    libc.close(this.#fd);
  }
}
