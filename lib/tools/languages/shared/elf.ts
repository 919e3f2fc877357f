/** Reads the sections and symbols of a 64-bit program for Linux. */
import { Buffer } from "node:buffer";

/** A named range of addresses. */
export interface Span {
  name: string;
  start: number;
  end: number;
}

/** A section of an executable, with its contents. */
export interface Section extends Span {
  bytes: Buffer;
  /** The index of a related section. A table of symbols links to their names. */
  link: number;
}

// The offsets of the fields in `Elf64_Ehdr`, `Elf64_Shdr`, `Elf64_Sym` and `Elf64_Rela`: see elf(5).
const FILE = { entry: 24, sections: 40, sectionCount: 60, namesIndex: 62 };
const SECTION = {
  name: 0,
  type: 4,
  flags: 8,
  address: 16,
  offset: 24,
  size: 32,
  link: 40,
};
const SYMBOL = { name: 0, info: 4, address: 8, size: 16 };
const RELOCATION = { address: 0, symbol: 12 };

const MAGIC = "\x7fELF\x02";
const HEADER_BYTES = 64;
const SECTION_BYTES = 64;
const SYMBOL_BYTES = 24;
const RELOCATION_BYTES = 24;
const POINTER_BYTES = 8;
/** These bits of a symbol's `info` have its type. */
const TYPE_MASK = 0xf;
const FUNCTION_TYPE = 2;
/** Types of sections: the two that list symbols and their names, and one without bytes in the file. */
const TYPE = { symbols: 2, names: 3, zeros: 8 };
/** Flags of sections. */
const FLAG = { isLoaded: 2, isCode: 4 };

/** A range of offsets in a file. */
export interface FilePart {
  start: number;
  end: number;
  /** Whether the part may have the texts that the program uses. */
  isData: boolean;
}

/** Fills a buffer from an offset of a file, and returns the part that it has filled. */
export type ReadPart = (start: number, target: Buffer) => Buffer;

/**
 * Lists the parts of a file that {@linkcode Elf} needs: all but the debug data. Returns
 * `undefined` if the file is in another format, or has no sections.
 *
 * @throws {RangeError} The file is damaged.
 */
export function listElfParts(
  read: ReadPart,
  fileSize: number,
): FilePart[] | undefined {
  const header = read(0, Buffer.alloc(HEADER_BYTES));
  if (!header.toString("latin1").startsWith(MAGIC)) return undefined;
  const tableStart = longAt(header, FILE.sections);
  const tableBytes = header.readUint16LE(FILE.sectionCount) * SECTION_BYTES;
  if (tableBytes === 0) return undefined;
  const bytes = read(tableStart, Buffer.alloc(tableBytes));
  const parts = [
    { start: 0, end: HEADER_BYTES, isData: true },
    { start: tableStart, end: tableStart + tableBytes, isData: false },
    ...splitTable({ bytes }, SECTION_BYTES).flatMap(toPart),
  ];
  return parts.some(({ end }) => end > fileSize) ? failAsDamaged() : parts;
}

function toPart(section: Buffer): FilePart | [] {
  const type = section.readUint32LE(SECTION.type);
  const flags = section.readUint32LE(SECTION.flags);
  const isLoaded = (flags & FLAG.isLoaded) !== 0 && type !== TYPE.zeros;
  if (!isLoaded && type !== TYPE.symbols && type !== TYPE.names) return [];
  const start = longAt(section, SECTION.offset);
  const end = start + longAt(section, SECTION.size);
  return { start, end, isData: isLoaded && (flags & FLAG.isCode) === 0 };
}

/** Reads an unsigned 64-bit number. */
export function longAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

/** Reads a string that ends with a null byte. */
export function textAt(bytes: Buffer, at: number): string {
  return bytes.toString("latin1", at, bytes.indexOf(0, at));
}

/** An executable. Its addresses are those in the file; the system may load it at an offset. */
export class Elf {
  /** The address of the program's first instruction. */
  readonly entry: number;
  readonly sections: readonly Section[];
  #functions: readonly Span[] | undefined;

  /**
   * Reads the entry point and the sections of an ELF file.
   *
   * @throws {RangeError} The file is damaged.
   */
  constructor(file: Buffer) {
    this.entry = longAt(file, FILE.entry);
    this.sections = readSections(file);
  }

  /** Returns the first section whose name ends with `name`. */
  section(name: string): Section | undefined {
    return this.sections.find((section) => section.name.endsWith(name));
  }

  /** Returns the functions that the file defines. A stripped file has none. */
  functions(): readonly Span[] {
    return this.#functions ??= this.#readFunctions();
  }

  #readFunctions(): Span[] {
    const table = this.section(".symtab");
    if (table === undefined) return [];
    return splitTable(table, SYMBOL_BYTES)
      .filter((symbol) =>
        (symbol.readUInt8(SYMBOL.info) & TYPE_MASK) === FUNCTION_TYPE
      )
      .map((symbol) => {
        const start = longAt(symbol, SYMBOL.address);
        const end = start + longAt(symbol, SYMBOL.size);
        return { name: this.#nameOf(table, symbol), start, end };
      })
      .filter(({ start }) => start !== 0);
  }

  /** Returns the slots into which the loader writes the addresses of functions in shared libraries. */
  imports(): Span[] {
    const table = this.section(".dynsym");
    if (table === undefined) return [];
    const symbols = splitTable(table, SYMBOL_BYTES);
    const relocations = [".rela.plt", ".rela.dyn"]
      .flatMap((name) => this.section(name) ?? [])
      .flatMap((section) => splitTable(section, RELOCATION_BYTES));
    return relocations.flatMap((relocation) => {
      const index = relocation.readUint32LE(RELOCATION.symbol);
      if (index === 0) return []; // the relocation has no symbol
      const name = this.#nameOf(table, symbols[index] ?? failAsDamaged());
      const start = longAt(relocation, RELOCATION.address);
      return { name, start, end: start + POINTER_BYTES };
    });
  }

  #nameOf(table: Section, symbol: Buffer): string {
    const names = this.sections[table.link] ?? failAsDamaged();
    return textAt(names.bytes, symbol.readUint32LE(SYMBOL.name));
  }
}

function readSections(file: Buffer): Section[] {
  const count = file.readUint16LE(FILE.sectionCount);
  if (count === 0) return [];
  const headerAt = (index: number) =>
    file.subarray(longAt(file, FILE.sections) + index * SECTION_BYTES);
  const namesHeader = headerAt(file.readUint16LE(FILE.namesIndex));
  const namesOffset = longAt(namesHeader, SECTION.offset);
  return Array.from({ length: count }, (_, index) => {
    const header = headerAt(index);
    const start = longAt(header, SECTION.address);
    const offset = longAt(header, SECTION.offset);
    const size = longAt(header, SECTION.size);
    return {
      name: textAt(file, namesOffset + header.readUint32LE(SECTION.name)),
      start,
      end: start + size,
      bytes: file.subarray(offset, offset + size),
      link: header.readUint32LE(SECTION.link),
    };
  });
}

function splitTable(
  { bytes }: Pick<Section, "bytes">,
  entryBytes: number,
): Buffer[] {
  return Array.from(
    { length: bytes.length / entryBytes },
    (_, i) => bytes.subarray(i * entryBytes, (i + 1) * entryBytes),
  );
}

function failAsDamaged(): never {
  throw new RangeError("the executable refers to an entry that it lacks");
}
