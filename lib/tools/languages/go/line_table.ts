/**
 * Reads the tables with which Go 1.20 and later print their stacks. They are in the memory
 * of every Go program, also if it is stripped or WebAssembly.
 */
import { Buffer } from "node:buffer";
import type { Memory } from "../shared/observer.ts";
import { frameOf, type GoFrame } from "./stacks.ts";
import { dirname } from "node:path";

/** The start of the tables' header, for 64-bit pointers and instructions of any length. */
const MAGIC = Buffer.from("f1ffffff00000108", "hex");
/** The header's field with the offset of the names. */
const HEADER_NAMES = 32;
/** The positions of words in `runtime.moduledata`. Those after `text` differ between versions. */
const MODULE = {
  names: 1,
  units: 4,
  files: 7,
  values: 10,
  functions: 13,
  count: 17,
  lastPc: 21,
  text: 22,
  end: 48,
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
const NO_DATA = 0xffffffff;
/** The number of functions on which the address of their data is tried. */
const SAMPLES = 100;

/** Returns the tables of a program; `undefined` if their format is unknown. */
export function lineTableOf(memory: Memory): LineTable | undefined {
  const { start, end } = memory;
  const image = memory.read(start, end - start);
  for (let at = -1; (at = image.indexOf(MAGIC, at + 1)) !== -1;) {
    // The module starts with pointers to the header and to the names.
    const header = BigInt(start + at);
    const names = header + image.readBigUint64LE(at + HEADER_NAMES);
    const module = image.indexOf(
      Buffer.from(BigUint64Array.of(header, names).buffer),
    );
    if (module !== -1) return new LineTable(image, start, module);
  }
  return undefined;
}

/** Looks up instructions. Its private members use offsets in the image in place of addresses. */
export class LineTable {
  readonly #image: Buffer;
  readonly #start: number;
  readonly #module: number[];
  /** The number of functions. One more entry has the end of the last. */
  readonly #count: number;
  /** The unit of a function's offset. In recent versions, WebAssembly counts functions instead of addresses. */
  readonly #scale: number;
  readonly #data: number;

  /** @throws {RangeError} The format is unknown after all. */
  constructor(image: Buffer, start: number, module: number) {
    this.#image = image;
    this.#start = start;
    const words = this.#module = Array.from(
      { length: MODULE.end },
      (_, i) => Number(image.readBigUint64LE(module + 8 * i)),
    );
    this.#count = words[MODULE.count]! - 1;
    const size = words[MODULE.lastPc]! - words[MODULE.text]!;
    this.#scale = size > 2 * this.#int(this.#entry(this.#count)) ? 1 << 16 : 1;
    this.#data = this.#findData();
  }

  /** Returns the distance from the stack pointer to the return address; `undefined` outside the code. */
  frameSizeAt(address: number): number | undefined {
    const found = this.#functionAt(address);
    return found &&
      this.#value(found.record + FUNCTION.frameSizes, found.offset);
  }

  /** Returns the calls at an instruction, inlined ones first. */
  framesAt(address: number): GoFrame[] {
    const found = this.#functionAt(address);
    if (found === undefined) return [];
    const { record } = found;
    const calls = this.#inlinedCalls(record);
    const frames: GoFrame[] = [];
    for (let { offset } = found;;) {
      const index = calls === undefined
        ? -1
        : this.#value(record + FUNCTION.tables + 4 * INLINED.table, offset);
      if (index < 0) {
        return [...frames, this.#frame(record, offset, record + FUNCTION.name)];
      }
      const call = this.#data + calls! + index * CALL.size;
      frames.push(this.#frame(record, offset, call + CALL.name));
      offset = this.#int(call + CALL.parent);
    }
  }

  /** Returns the files of the user's packages. One whose functions are all inlined is only in the table of files. */
  ownFiles(): string[] {
    const frames = Array.from(
      { length: this.#count },
      (_, i) => this.#record(i),
    )
      .filter((record) => this.#int(record + FUNCTION.files) !== 0)
      .map((record) => this.#frame(record, 0, record + FUNCTION.name));
    const foreign = new Set(
      frames.flatMap(({ isOwn, file }) => isOwn ? [] : file),
    );
    const folders = new Set(
      frames.flatMap(({ file = "" }) => foreign.has(file) ? [] : dirname(file)),
    );
    const start = this.#table(MODULE.files);
    return this.#image.toString(
      "utf8",
      start,
      start + this.#module[MODULE.files + 1]!,
    ).split("\0")
      .filter((file) => folders.has(dirname(file)) && !foreign.has(file));
  }

  #frame(record: number, offset: number, nameField: number): GoFrame {
    const file = this.#int(record + FUNCTION.unit) +
      this.#value(record + FUNCTION.files, offset);
    return frameOf(
      this.#text(MODULE.names, nameField),
      this.#text(MODULE.files, this.#table(MODULE.units) + 4 * file),
      this.#value(record + FUNCTION.lines, offset),
    );
  }

  #functionAt(address: number): { record: number; offset: number } | undefined {
    const offsetIn = (index: number) =>
      address - this.#module[MODULE.text]! -
      this.#int(this.#entry(index)) * this.#scale;
    let [low, high] = [0, this.#count];
    if (offsetIn(low) < 0 || address >= this.#module[MODULE.lastPc]!) {
      return undefined;
    }
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (offsetIn(middle) < 0) high = middle;
      else low = middle;
    }
    return { record: this.#record(low), offset: offsetIn(low) };
  }

  /** Finds the module's pointer to the functions' data: the one with which inlined calls have names. */
  #findData(): number {
    const samples = Array.from(
      { length: this.#count },
      (_, i) => this.#inlinedCalls(this.#record(i)) ?? [],
    ).flat().slice(0, SAMPLES);
    const hasName = (call: number) => {
      if (call < 0 || call + CALL.size > this.#image.length) return false;
      const name = this.#int(call + CALL.name);
      return name > 0 && name < this.#module[MODULE.names + 1]! &&
        this.#image[this.#table(MODULE.names) + name - 1] === 0;
    };
    // The first name has the offset 0, which can't be told from empty memory.
    const data = this.#module.slice(MODULE.text).map((word) =>
      word - this.#start
    )
      .find((base) =>
        samples.filter((calls) => hasName(base + calls)).length > 0.8 * SAMPLES
      );
    if (data === undefined) throw new RangeError("no inlined calls");
    return data;
  }

  /** Returns the offset of a function's inlined calls in the data, if it has any. */
  #inlinedCalls(record: number): number | undefined {
    const tables = this.#int(record + FUNCTION.tableCount);
    if (
      tables <= INLINED.table ||
      this.#image[record + FUNCTION.dataCount]! <= INLINED.data
    ) return undefined;
    const offset = this.#int(
      record + FUNCTION.tables + 4 * (tables + INLINED.data),
    );
    return offset === NO_DATA ? undefined : offset;
  }

  /** Looks up an instruction in a table. Each entry has a change of the value, and the length for which that holds. */
  #value(tableField: number, offset: number): number {
    if (this.#int(tableField) === 0) return -1;
    let at = this.#table(MODULE.values) + this.#int(tableField);
    const varint = (): number => {
      const byte = this.#image.readUint8(at++);
      return byte < 128 ? byte : byte - 128 + 128 * varint();
    };
    let value = -1;
    for (let end = 0; end <= offset; end += varint()) {
      const change = varint();
      if (change === 0 && end > 0) return -1;
      value += change >>> 1 ^ -(change & 1);
    }
    return value;
  }

  /** An entry has the offset of a function's code, and that of its record. */
  #entry(index: number): number {
    return this.#table(MODULE.functions) + 8 * index;
  }

  #record(index: number): number {
    return this.#table(MODULE.functions) + this.#int(this.#entry(index) + 4);
  }

  #text(table: number, field: number): string {
    const at = this.#table(table) + this.#int(field);
    return this.#image.toString("utf8", at, this.#image.indexOf(0, at));
  }

  #table(position: number): number {
    return this.#module[position]! - this.#start;
  }

  #int(at: number): number {
    return this.#image.readUint32LE(at);
  }
}
