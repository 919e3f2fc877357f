/** Finds the user's locks in a Go program, with the tables that even a stripped one keeps. */
import type { LockSites } from "../runtime.ts";
import { type Elf, longAt, type Span, textAt } from "../shared/elf.ts";
import {
  hexAt,
  LOCK_PREFIX,
  scan,
  startsOf,
  TAKE_MUTEX,
  targetOf,
} from "../shared/machine_code.ts";
import { MAELSTROM } from "./stacks.ts";

/** The first bytes of the function table since Go 1.18, and the offsets in its header. */
const MAGIC = /^f[01]ffffff/;
const HEADER = { count: 8, code: 24, names: 32, functions: 64 };
/** The lines of the build information that name a module on the user's disk: its own, one of its workspace, or a replaced one. */
const OWN_MODULE =
  /^(?:mod\t(\S+)|dep\t(\S+)\t(?:\(devel\)|.*\n=>\t[^\t]+\t\(devel\)))/gm;
/** `lock xadd`, with which Go takes a read lock. With a -1 just before, it releases a lock. */
const ADD = /^f0(4.)?0fc1/;
const MINUS_ONE = "ffffffff";
const CALL = 0xe8;
const LOCK =
  /^(internal\/)?sync(\.\(\*(RW)?Mutex\)\.R?Lock$|\.\(\*(HashTrie)?Map\b|\/atomic\.)|^runtime\.(chansend1|chanrecv[12]|selectgo)$/;

/** Go inlines most locks, and its runtime has hundreds, so only the user's functions count. */
export function lockSites(elf: Elf): LockSites {
  const code = elf.section(".text");
  if (!code || !elf.section(".gopclntab")) return [];
  const functions = functionsOf(elf);
  const locks = startsOf(functions, LOCK);
  const { bytes, start } = code;
  return [
    functions.filter(ownCode(elf)).flatMap((own) => [
      ...scan(code, own, LOCK_PREFIX, (at) => {
        const hex = hexAt(bytes, at);
        return TAKE_MUTEX.test(hex) ||
          ADD.test(hex) && !hexAt(bytes, at - 12, 12).includes(MINUS_ONE);
      }),
      ...scan(
        code,
        own,
        CALL,
        (at) => locks.includes(start + targetOf(bytes, at + 1)),
      ),
    ]),
  ];
}

function functionsOf(elf: Elf): Span[] {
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
function ownCode(elf: Elf): (one: Span) => boolean {
  const info = elf.section(".go.buildinfo")?.bytes.toString("latin1") ?? "";
  const modules = [...info.matchAll(OWN_MODULE)].map(([, a, b]) => a ?? b!);
  // Symbols escape the dots in the last part of a package's path.
  const prefixes = ["main", ...modules].flatMap((
    one,
  ) => [`${one.replace(/\.(?=[^/]*$)/g, "%2e")}.`, `${one}/`]);
  return ({ name }) =>
    !MAELSTROM.test(name) && prefixes.some((prefix) => name.startsWith(prefix));
}
