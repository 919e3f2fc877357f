/**
 * Reads the coverage map of a program that was built with `-Cinstrument-coverage`.
 * The map says which counters give the count of each piece of source code.
 *
 * `llvm-cov` reads the same map, but it must match the compiler's version, and
 * Rust doesn't install it by default. It also hides which counts are derived.
 * The format is that of https://llvm.org/docs/CoverageMappingFormat.html.
 */
import type { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { inflateSync } from "node:zlib";
import { memoized } from "../../../util/memoized.ts";
import type { Elf, Section } from "../shared/elf.ts";

/** The known versions of the format, as the file stores them: those of LLVM 13 and later. */
const VERSIONS = [5, 6];
/** The offsets in the record of a compilation unit. */
const UNIT = { filesSize: 4, version: 12, files: 16 };
/** The offsets in the record of a function. `unit` is a hash of its unit's files. */
const FUNCTION = { name: 0, size: 8, hash: 12, unit: 20, mapping: 28 };
/** The offsets in a function's profile data. `counters` is relative to that data. */
const PROFILE = { hash: 8, counters: 16 };
/** The two lowest bits of a term have its kind. */
const TERM = { zero: 0, counter: 1, difference: 2, sum: 3, kinds: 4 };
const WORD_BYTES = 8;
/** A varint has seven bits in each byte. The eighth says that more bytes follow. */
const VARINT_BASE = 128;

/** A count as a sum of counters: the factor of each, by its position among the program's counters. */
type Formula = ReadonlyMap<number, number>;

/** A piece of code with one count. */
export interface Region {
  line: number;
  column: number;
  lastLine: number;
  formula: Formula;
}

/** One instance of a function or a closure, with its regions in the order of the source. */
export interface MappedFunction {
  file: string;
  regions: Region[];
}

/**
 * Returns the functions of a program.
 *
 * @throws {RangeError} The map is missing, or has an unknown format.
 */
export function readCoverageMap(elf: Elf): MappedFunction[] {
  const section = (name: string) => elf.section(name) ?? failAsUnknown();
  const units = readUnits(section("__llvm_covmap").bytes);
  const profiles = section("__llvm_prf_data");
  const counters = section("__llvm_prf_cnts");
  const records = splitRecords(
    section("__llvm_covfun").bytes,
    (rest) => FUNCTION.mapping + rest.readUint32LE(FUNCTION.size),
  );
  return records.map((record) => {
    const files = units.get(record.readBigUint64LE(FUNCTION.unit));
    const address = findCounters(record, profiles);
    return readMapping(
      new Reader(record.subarray(FUNCTION.mapping)),
      files ?? failAsUnknown(),
      address && (address - counters.start) / WORD_BYTES,
    );
  });
}

/** Splits a section into its records, each of which starts at a multiple of 8 bytes. */
function splitRecords(
  section: Buffer,
  sizeOfFirst: (rest: Buffer) => number,
): Buffer[] {
  const records: Buffer[] = [];
  for (let rest = section; rest.length > 0;) {
    const size = sizeOfFirst(rest);
    records.push(rest.subarray(0, size));
    rest = rest.subarray(Math.ceil(size / WORD_BYTES) * WORD_BYTES);
  }
  return records;
}

/** Returns the files of each compilation unit, by the hash with which functions refer to them. */
function readUnits(section: Buffer): Map<bigint, string[]> {
  const records = splitRecords(
    section,
    (rest) => UNIT.files + rest.readUint32LE(UNIT.filesSize),
  );
  return new Map(records.map((record) => {
    if (!VERSIONS.includes(record.readUint32LE(UNIT.version))) failAsUnknown();
    const files = record.subarray(UNIT.files);
    const hash = createHash("md5").update(files).digest().readBigUint64LE();
    return [hash, readFiles(new Reader(files))];
  }));
}

/** Reads a list of paths. The first one is the folder in which the compiler ran. */
function readFiles(header: Reader): string[] {
  const count = header.number();
  header.number(); // the size without compression
  const compressed = header.bytes();
  const list = compressed.length > 0
    ? new Reader(inflateSync(compressed))
    : header;
  const paths = Array.from({ length: count }, () => list.bytes().toString());
  return paths.map((path) => resolve(paths[0]!, path));
}

/**
 * Returns the address of a function's counters. A function that nothing calls
 * has none. The size of its profile data differs between versions of LLVM, so
 * the data is searched by the two hashes with which it starts.
 */
function findCounters(
  record: Buffer,
  { bytes, start }: Section,
): number | undefined {
  const name = record.subarray(FUNCTION.name, FUNCTION.name + WORD_BYTES);
  const at = bytes.indexOf(name);
  if (at === -1) return undefined;
  const hash = bytes.readBigUint64LE(at + PROFILE.hash);
  if (hash !== record.readBigUint64LE(FUNCTION.hash)) return undefined;
  return start + at + Number(bytes.readBigInt64LE(at + PROFILE.counters));
}

/**
 * Reads the regions in a function's own file. Those of further files define its macros.
 *
 * @param firstCounter The position of the function's counters, if it has any.
 */
function readMapping(
  reader: Reader,
  files: readonly string[],
  firstCounter: number | undefined,
): MappedFunction {
  const [file] = reader.list(() => files[reader.number()]);
  const operands = reader.list(() => [reader.number(), reader.number()]);
  const formulaOf: (term: number) => Formula = memoized((term: number) => {
    const kind = term % TERM.kinds;
    const index = Math.floor(term / TERM.kinds);
    // Other kinds of regions, such as branches, are stored as a zero with an index.
    if (kind === TERM.zero && index > 0) failAsUnknown();
    if (kind === TERM.zero || firstCounter === undefined) return new Map();
    if (kind === TERM.counter) return new Map([[firstCounter + index, 1]]);
    const [left, right] = (operands[index] ?? failAsUnknown()).map(formulaOf);
    return combine(left!, right!, kind === TERM.sum ? 1 : -1);
  });
  let line = 0;
  const regions = reader.list((): Region => {
    const formula = formulaOf(reader.number());
    line += reader.number();
    const column = reader.number();
    const lastLine = line + reader.number();
    reader.number(); // the last column
    return { line, column, lastLine, formula };
  });
  return { file: file ?? failAsUnknown(), regions };
}

/** Adds or subtracts two formulas. */
function combine(left: Formula, right: Formula, sign: 1 | -1): Formula {
  const result = new Map(left);
  for (const [counter, factor] of right) {
    const total = (result.get(counter) ?? 0) + sign * factor;
    if (total === 0) result.delete(counter);
    else result.set(counter, total);
  }
  return result;
}

function failAsUnknown(): never {
  throw new RangeError("the coverage map has an unknown format");
}

/** Reads varints, and the values that start with their length. */
class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  number(): number {
    const byte = this.#bytes.readUint8(this.#at++);
    if (byte < VARINT_BASE) return byte;
    return byte - VARINT_BASE + VARINT_BASE * this.number();
  }

  bytes(): Buffer {
    const length = this.number();
    return this.#bytes.subarray(this.#at, this.#at += length);
  }

  list<T>(readItem: () => T): T[] {
    return Array.from({ length: this.number() }, readItem);
  }
}
