/**
 * Reads the function table and the build information of a Go executable. Even a
 * stripped program keeps both.
 */
import { type Elf, longAt, type Span, textAt } from "../shared/elf.ts";

/** The first bytes of the function table since Go 1.18. */
const MAGIC = /^f[01]ffffff/;
/** The offsets of the fields in the table's header. */
const HEADER = { count: 8, code: 24, names: 32, functions: 64 };

/** An entry of the table has the offset of a function's code, and that of its record. */
const ENTRY = { code: 0, record: 4, size: 8 };
/** The offset of the name's field in a record. */
const RECORD_NAME = 4;

/** Returns the functions of a program; none if its table has an unknown format. */
export function functionsOf(elf: Elf): readonly Span[] {
  const table = elf.section(".gopclntab")?.bytes;
  if (table === undefined) return [];
  const symbols = elf.functions();
  if (symbols.length > 0 || !MAGIC.test(table.toString("hex", 0, 4))) {
    return symbols;
  }
  // The header of recent versions lacks the address of the code.
  const code = longAt(table, HEADER.code) || elf.section(".text")?.start;
  if (code === undefined) return [];
  const names = longAt(table, HEADER.names);
  const entries = table.subarray(longAt(table, HEADER.functions));
  const field = (index: number, offset: number) =>
    entries.readUint32LE(index * ENTRY.size + offset);
  return Array.from({ length: longAt(table, HEADER.count) }, (_, i) => {
    const name = entries.readUint32LE(field(i, ENTRY.record) + RECORD_NAME);
    return {
      name: textAt(table, names + name),
      start: code + field(i, ENTRY.code),
      end: code + field(i + 1, ENTRY.code),
    };
  });
}

/** Returns the text that lists the version of Go, the modules and the flags of the build. */
export function readBuildInfo(elf: Elf): string {
  return elf.section(".go.buildinfo")?.bytes.toString("latin1") ?? "";
}
