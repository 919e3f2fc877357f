/** Finds the user's locks in a Go program. */
import type { LockSites } from "../runtime.ts";
import type { Elf, Span } from "../shared/elf.ts";
import {
  hexAt,
  LOCK_PREFIX,
  scan,
  startsOf,
  TAKE_MUTEX,
  targetOf,
} from "../shared/machine_code.ts";
import { MAELSTROM } from "./stacks.ts";
import { buildInfoOf, functionsOf } from "./tables.ts";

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
  if (!code) return [];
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

export function ownFunctions(elf: Elf): Span[] {
  return functionsOf(elf).filter(ownCode(elf));
}

/** Returns a test of whether a function belongs to the user's own packages. */
function ownCode(elf: Elf): (one: Span) => boolean {
  const info = buildInfoOf(elf);
  const modules = [...info.matchAll(OWN_MODULE)].map(([, a, b]) => a ?? b!);
  // Symbols escape the dots in the last part of a package's path.
  const prefixes = ["main", ...modules].flatMap((
    one,
  ) => [`${one.replace(/\.(?=[^/]*$)/g, "%2e")}.`, `${one}/`]);
  return ({ name }) =>
    !MAELSTROM.test(name) && prefixes.some((prefix) => name.startsWith(prefix));
}
