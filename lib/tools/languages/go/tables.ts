/** Reads the tables that even a stripped Go program keeps. */
import { type Elf, longAt, type Span, textAt } from "../shared/elf.ts";

/** The first bytes of the function table since Go 1.18, and the offsets in its header. */
const MAGIC = /^f[01]ffffff/;
const HEADER = { count: 8, code: 24, names: 32, functions: 64 };

/** Returns the functions of a program; none if its table has an unknown format. */
export function functionsOf(elf: Elf): Span[] {
  const table = elf.section(".gopclntab")?.bytes;
  if (table === undefined) return [];
  const symbols = elf.functions();
  if (symbols.length > 0 || !MAGIC.test(table.toString("hex", 0, 4))) {
    return symbols;
  }
  const code = longAt(table, HEADER.code) || elf.section(".text")!.start;
  const names = longAt(table, HEADER.names);
  const entries = table.subarray(longAt(table, HEADER.functions));
  const word = (at: number) => entries.readUint32LE(at);
  // An entry has the function's offset, and that of a record with its name.
  return Array.from({ length: longAt(table, HEADER.count) }, (_, i) => ({
    name: textAt(table, names + word(word(8 * i + 4) + 4)),
    start: code + word(8 * i),
    end: code + word(8 * i + 8),
  }));
}

/** Returns the text that lists the version of Go, the modules and the flags of the build. */
export function buildInfoOf(elf: Elf): string {
  return elf.section(".go.buildinfo")?.bytes.toString("latin1") ?? "";
}
