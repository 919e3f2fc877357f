/** Reads the sections and symbols of a 64-bit program for Linux. */
import type { Buffer } from "node:buffer";

/** A named range of addresses. */
export interface Span {
  name: string;
  start: number;
  end: number;
}

export interface Section extends Span {
  bytes: Buffer;
  /** The index of the section that it refers to. */
  link: number;
}

/** The sizes of a section's header, a symbol and a relocation. */
const [HEADER_SIZE, SYMBOL_SIZE, RELOCATION_SIZE] = [64, 24, 24];
const FUNCTION = 2;

export const longAt = (bytes: Buffer, at: number): number =>
  Number(bytes.readBigUInt64LE(at));

export const textAt = (bytes: Buffer, at: number): string =>
  bytes.toString("latin1", at, bytes.indexOf(0, at));

/** Addresses are those in the file. A program may be loaded further up. */
export class Elf {
  /** The address of its first instruction. */
  readonly entry: number;
  readonly sections: readonly Section[];

  /** @throws {RangeError} The file is damaged. */
  constructor(file: Buffer) {
    const headerOf = (i: number) =>
      file.subarray(longAt(file, 40) + i * HEADER_SIZE);
    const length = file.readUint16LE(60);
    const namesAt = length && longAt(headerOf(file.readUint16LE(62)), 24);
    this.entry = longAt(file, 24);
    this.sections = Array.from({ length }, (_, i) => {
      const header = headerOf(i);
      const [start, offset] = [longAt(header, 16), longAt(header, 24)];
      const size = longAt(header, 32);
      return {
        name: textAt(file, namesAt + header.readUint32LE(0)),
        start,
        end: start + size,
        bytes: file.subarray(offset, offset + size),
        link: header.readUint32LE(40),
      };
    });
  }

  /** Returns the first section whose name ends with `name`. */
  section(name: string): Section | undefined {
    return this.sections.find((one) => one.name.endsWith(name));
  }

  /** Returns its functions. A stripped file has none. */
  functions(): Span[] {
    const table = this.section(".symtab");
    return entriesOf(table, SYMBOL_SIZE)
      .filter((symbol) => (symbol[4]! & 15) === FUNCTION)
      .map((symbol) => {
        const start = longAt(symbol, 8);
        const name = this.#nameOf(table!, symbol);
        return { name, start, end: start + longAt(symbol, 16) };
      })
      .filter(({ start }) => start !== 0);
  }

  /** Returns the places that get the addresses of functions in shared libraries. */
  imports(): Span[] {
    const table = this.section(".dynsym");
    const symbols = entriesOf(table, SYMBOL_SIZE);
    return [".rela.plt", ".rela.dyn"]
      .flatMap((name) => entriesOf(this.section(name), RELOCATION_SIZE))
      .filter((relocation) => relocation.readUint32LE(12) !== 0)
      .map((relocation) => {
        const start = longAt(relocation, 0);
        const symbol = symbols[relocation.readUint32LE(12)]!;
        return { name: this.#nameOf(table!, symbol), start, end: start + 8 };
      });
  }

  #nameOf({ link }: Section, symbol: Buffer): string {
    return textAt(this.sections[link]!.bytes, symbol.readUint32LE(0));
  }
}

function entriesOf(section: Section | undefined, size: number): Buffer[] {
  return Array.from(
    { length: (section?.bytes.length ?? 0) / size },
    (_, i) => section!.bytes.subarray(i * size, (i + 1) * size),
  );
}
