/** Reads the tables that Go keeps in each program, even in a stripped one. */
import { type Elf, longAt, type Span, textAt } from "./elf.ts";

/** The first bytes of the function table since Go 1.18, and the offsets in its header. */
const MAGIC = /^f[01]ffffff/;
const HEADER = { count: 8, code: 24, names: 32, functions: 64 };
/** The lines of the build information that name a module from the user's disk. */
const OWN_MODULE = /^(?:mod\t(\S+)|dep\t(\S+)\t\(devel\))/gm;

export function isGo(elf: Elf): boolean {
  return elf.section(".gopclntab") !== undefined;
}

/** Returns the functions of a Go program. */
export function goFunctions(elf: Elf): Span[] {
  const symbols = elf.functions();
  const table = elf.section(".gopclntab")!.bytes;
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

/** Returns a test of whether a function belongs to the user's own packages. */
export function ownGoCode(elf: Elf): (one: Span) => boolean {
  const info = elf.section(".go.buildinfo")?.bytes.toString("latin1") ?? "";
  const modules = [...info.matchAll(OWN_MODULE)].map(([, a, b]) => a ?? b!);
  const prefixes = ["main", ...modules].flatMap((
    one,
  ) => [`${one}.`, `${one}/`]);
  return ({ name }) => prefixes.some((prefix) => name.startsWith(prefix));
}
