/**
 * Maps the addresses of a Go program to functions, files and lines. It reads
 * the tables with which Go 1.20 and later print their stacks. Those are in the
 * memory of every Go program, even a stripped one or one in WebAssembly.
 *
 * The layout is that of `runtime/symtab.go`. In this file, the module is
 * `runtime.moduledata`, which points to all tables. A record is the
 * `runtime._func` of one function. The image is the memory into which the
 * executable is loaded.
 */
import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import { longAt } from "../shared/elf.ts";
import type { Memory } from "../shared/observer.ts";
import { findMarks, readImage } from "./image.ts";
import { frameOf, type GoFrame } from "./stacks.ts";

/** The start of the tables' header, for pointers of 8 bytes and code that is measured in single bytes. */
const MAGIC = Buffer.from("f1ffffff00000108", "hex");
/** The header's field with the offset of the names. */
const HEADER_NAMES = 32;
/**
 * The positions of words in `runtime.moduledata`. Those after `text` differ
 * between versions, and are searched up to `searchEnd`.
 */
const MODULE = {
  names: 1,
  namesLength: 2,
  units: 4,
  files: 7,
  filesLength: 8,
  values: 10,
  functions: 13,
  count: 17,
  lastPc: 21,
  text: 22,
  searchEnd: 48,
};
/** The offsets of the fields in `runtime._func`. */
const FUNCTION = {
  name: 4,
  frameSizes: 16,
  files: 20,
  lines: 24,
  tableCount: 28,
  unit: 32,
  dataCount: 43,
  tables: 44,
};
/** The size of `runtime.inlinedCall`, and the offsets of its fields. */
const CALL = { size: 16, name: 4, parent: 8 };
/** The positions of the inlined calls among a function's tables, and among its data. */
const INLINED = { table: 2, data: 3 };
/** The offset that stands for missing data. */
const NO_DATA = 0xffffffff;
const INT_BYTES = 4;
const WORD_BYTES = 8;
/** An entry of the function table has two integers: the offsets of a function's code and of its record. */
const ENTRY_BYTES = 2 * INT_BYTES;
/** A varint has seven bits in each byte. The eighth says that more bytes follow. */
const VARINT_BASE = 128;
/**
 * The pointer to the functions' data has no fixed position in the module. Each
 * candidate is tested on this many functions.
 */
const SAMPLES = 100;
/**
 * A candidate is right if it gives more than this share of the samples an
 * inlined call with a name.
 */
const MIN_NAMED_SHARE = 0.8;
/** In WebAssembly, each function has this many addresses. */
const WASM_FUNCTION_SIZE = 1 << 16;

/**
 * Returns the tables of a program, or `undefined` if they have no known header.
 *
 * @throws {RangeError} The header is known, but the tables' format is not.
 */
export function readLineTable(memory: Memory): LineTable | undefined {
  const { start } = memory;
  const image = readImage(memory);
  for (const at of findMarks(image, MAGIC)) {
    // The module starts with pointers to the header and to the names.
    const header = BigInt(start + at);
    const names = header + image.readBigUint64LE(at + HEADER_NAMES);
    const pointers = Buffer.from(BigUint64Array.of(header, names).buffer);
    const module = image.indexOf(pointers);
    if (module !== -1) return new LineTable(image, start, module);
  }
  return undefined;
}

/**
 * Finds the function, the file and the line of an address. The private members
 * locate data by its offset in the image, and an instruction by its `codeOffset`
 * from the start of its function.
 */
export class LineTable {
  readonly #image: Buffer;
  /** The address of the image's first byte. */
  readonly #start: number;
  /** The offset of `runtime.moduledata`. */
  readonly #module: number;
  /**
   * The number of functions. The table has one further entry, which marks the
   * end of the last function.
   */
  readonly #count: number;
  /** The unit of a function's offset. In recent versions, WebAssembly counts functions instead of addresses. */
  readonly #scale: number;
  /** The offset of the functions' data, which has their inlined calls. */
  readonly #data: number;

  /**
   * Locates the line table in the image of a Go program.
   *
   * @throws {RangeError} The format is unknown after all.
   */
  constructor(image: Buffer, start: number, module: number) {
    this.#image = image;
    this.#start = start;
    this.#module = module;
    this.#count = this.#word(MODULE.count) - 1;
    const codeSize = this.#word(MODULE.lastPc) - this.#word(MODULE.text);
    const lastOffset = this.#int(this.#entry(this.#count));
    // If offsets count addresses, the last one is about the size of the code.
    const countsFunctions = codeSize > 2 * lastOffset;
    this.#scale = countsFunctions ? WASM_FUNCTION_SIZE : 1;
    this.#data = this.#findData();
  }

  /** Returns the distance from the stack pointer to the return address; `undefined` outside the code. */
  frameSizeAt(address: number): number | undefined {
    const located = this.#functionAt(address);
    if (located === undefined) return undefined;
    return this.#value(
      located.record + FUNCTION.frameSizes,
      located.codeOffset,
    );
  }

  /** Returns the calls at an instruction, inlined ones first. */
  framesAt(address: number): GoFrame[] {
    const located = this.#functionAt(address);
    if (located === undefined) return [];
    const { record } = located;
    let { codeOffset } = located;
    const calls = this.#inlinedCalls(record);
    const indices = record + FUNCTION.tables + INT_BYTES * INLINED.table;
    const frames: GoFrame[] = [];
    // Each inlined call leads to an instruction of its caller.
    while (calls !== undefined) {
      const index = this.#value(indices, codeOffset);
      if (index < 0) break;
      const call = this.#data + calls + index * CALL.size;
      frames.push(this.#frame(record, codeOffset, call + CALL.name));
      codeOffset = this.#int(call + CALL.parent);
    }
    return [...frames, this.#frame(record, codeOffset, record + FUNCTION.name)];
  }

  /** Returns the address at which a function starts. */
  addressOf(symbol: string): number | undefined {
    const index = this.#records().findIndex((record) =>
      this.#text(MODULE.names, record + FUNCTION.name) === symbol
    );
    return index === -1 ? undefined : this.#startOf(index);
  }

  /**
   * Returns the files of the user's packages. A file whose functions are all
   * inlined has no record, so the files are taken from the table of files, by
   * their folders.
   */
  ownFiles(): string[] {
    const hasFile = (record: number) =>
      this.#int(record + FUNCTION.files) !== 0;
    const frames = this.#records().filter(hasFile)
      .map((record) => this.#frame(record, 0, record + FUNCTION.name));
    const foreignFiles = new Set(
      frames.filter(({ isOwn }) => !isOwn).map(({ file }) => file),
    );
    const mayBeOwn = (file: string) => !foreignFiles.has(file);
    const ownFolders = new Set(
      frames.map(({ file }) => file).filter(mayBeOwn).map(dirname),
    );
    return this.#allFiles()
      .filter((file) => mayBeOwn(file) && ownFolders.has(dirname(file)));
  }

  #allFiles(): string[] {
    const start = this.#table(MODULE.files);
    const end = start + this.#word(MODULE.filesLength);
    return this.#image.toString("utf8", start, end).split("\0");
  }

  /** Describes an instruction. `nameField` is the offset of the field that names its function, which may be inlined. */
  #frame(record: number, codeOffset: number, nameField: number): GoFrame {
    // A function numbers its files within its compilation unit.
    const fileIndex = this.#int(record + FUNCTION.unit) +
      this.#value(record + FUNCTION.files, codeOffset);
    const fileField = this.#table(MODULE.units) + INT_BYTES * fileIndex;
    const symbol = this.#text(MODULE.names, nameField);
    const file = this.#text(MODULE.files, fileField);
    const line = this.#value(record + FUNCTION.lines, codeOffset);
    return frameOf(symbol, file, line);
  }

  /** Finds the function that contains an address, by binary search. */
  #functionAt(
    address: number,
  ): { record: number; codeOffset: number } | undefined {
    const offsetIn = (index: number) => address - this.#startOf(index);
    let [low, high] = [0, this.#count];
    if (offsetIn(low) < 0 || address >= this.#word(MODULE.lastPc)) {
      return undefined;
    }
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (offsetIn(middle) < 0) high = middle;
      else low = middle;
    }
    return { record: this.#record(low), codeOffset: offsetIn(low) };
  }

  /** Finds the module's pointer to the functions' data: the one with which inlined calls have names. */
  #findData(): number {
    const samples = this.#records()
      .flatMap((record) => this.#inlinedCalls(record) ?? [])
      .slice(0, SAMPLES);
    for (let position = MODULE.text; position < MODULE.searchEnd; position++) {
      const data = this.#table(position);
      const named = samples.filter((calls) => this.#hasName(data + calls));
      if (named.length > MIN_NAMED_SHARE * SAMPLES) return data;
    }
    throw new RangeError("no inlined calls");
  }

  /** Whether the bytes at an offset could be an inlined call, because they point to the start of a name. */
  #hasName(call: number): boolean {
    if (call < 0 || call + CALL.size > this.#image.length) return false;
    const name = this.#int(call + CALL.name);
    // The first name has the offset 0, which can't be told from empty memory.
    return name > 0 && name < this.#word(MODULE.namesLength) &&
      this.#image[this.#table(MODULE.names) + name - 1] === 0;
  }

  /** Returns the offset of a function's inlined calls in the data, if it has any. */
  #inlinedCalls(record: number): number | undefined {
    const tableCount = this.#int(record + FUNCTION.tableCount);
    const dataCount = this.#image.readUint8(record + FUNCTION.dataCount);
    if (tableCount <= INLINED.table || dataCount <= INLINED.data) {
      return undefined;
    }
    // The offsets of a function's data follow those of its tables.
    const dataOffsets = record + FUNCTION.tables + INT_BYTES * tableCount;
    const offset = this.#int(dataOffsets + INT_BYTES * INLINED.data);
    return offset === NO_DATA ? undefined : offset;
  }

  /**
   * Returns the value that a pc-value table has at an instruction, or
   * -1 if it has none. The table is a series of pairs of varints: a change of
   * the value, and the number of bytes of code for which the new value holds.
   *
   * @param tableField The offset of the record's field that points to the
   * table.
   */
  #value(tableField: number, codeOffset: number): number {
    if (this.#int(tableField) === 0) return -1;
    let at = this.#table(MODULE.values) + this.#int(tableField);
    const readVarint = (): number => {
      const byte = this.#image.readUint8(at++);
      return byte < VARINT_BASE
        ? byte
        : byte - VARINT_BASE + VARINT_BASE * readVarint();
    };
    let value = -1;
    let coveredBytes = 0;
    while (coveredBytes <= codeOffset) {
      const change = readVarint();
      // A zero ends the table, except in the first pair.
      if (change === 0 && coveredBytes > 0) return -1;
      value += (change >>> 1) ^ -(change & 1); // the lowest bit is the sign
      coveredBytes += readVarint();
    }
    return value;
  }

  #startOf(index: number): number {
    return this.#word(MODULE.text) +
      this.#int(this.#entry(index)) * this.#scale;
  }

  /** Returns the offset of an entry in the function table. */
  #entry(index: number): number {
    return this.#table(MODULE.functions) + ENTRY_BYTES * index;
  }

  #record(index: number): number {
    return this.#table(MODULE.functions) +
      this.#int(this.#entry(index) + INT_BYTES);
  }

  /**
   * Reads a null-terminated string from a table. `field` is the offset of the
   * integer that has the string's position.
   */
  #text(table: number, field: number): string {
    const at = this.#table(table) + this.#int(field);
    return this.#image.toString("utf8", at, this.#image.indexOf(0, at));
  }

  #records(): number[] {
    return Array.from({ length: this.#count }, (_, i) => this.#record(i));
  }

  /** Returns the offset to which a word of the module points. */
  #table(position: number): number {
    return this.#word(position) - this.#start;
  }

  /** Reads a word of the module. */
  #word(position: number): number {
    return longAt(this.#image, this.#module + WORD_BYTES * position);
  }

  #int(at: number): number {
    return this.#image.readUint32LE(at);
  }
}
