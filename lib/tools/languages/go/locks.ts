/**
 * Finds the addresses at which a Go program's own code takes a lock. A search
 * sets breakpoints there, to switch goroutines.
 */
import type { LockSites } from "../runtime.ts";
import type { Elf, Section, Span } from "../shared/elf.ts";
import {
  hexAt,
  LOCK_PREFIX,
  scan,
  startsOf,
  TAKE_MUTEX,
  targetOf,
} from "../shared/machine_code.ts";
import { MAELSTROM } from "./stacks.ts";
import { functionsOf, readBuildInfo } from "./tables.ts";

/**
 * The lines of the build information that name a module on the user's disk: its
 * own, one of its workspace, or a replaced one.
 */
const OWN_MODULE =
  /^(?:mod\t(\S+)|dep\t(\S+)\t(?:\(devel\)|.*\n=>\t[^\t]+\t\(devel\)))/gm;
/**
 * Matches the bytes of `lock xadd`, with which Go takes a read lock. If a -1 is
 * loaded just before, the instruction releases a lock instead.
 */
const ADD = /^f0(4.)?0fc1/;
const MINUS_ONE = "ffffffff";
/** The -1 is within this many bytes before the instruction. */
const OPERAND_DISTANCE = 12;
const CALL_OPCODE = 0xe8;
/** Matches the rest of a name such as "sync.(*RWMutex).RLock". */
const MUTEX_LOCK = /\.\(\*(RW)?Mutex\)\.R?Lock$/;
/** Matches the part after "sync" in the methods of `sync.Map`, and of the trie inside it. */
const MAP_METHOD = /\.\(\*(HashTrie)?Map\b/;
/** Matches the part after "sync" in the functions of `sync/atomic`. */
const ATOMIC = /\/atomic\./;
/** Matches the functions behind a send, a receive and a `select`. */
const CHANNEL_OPERATION = /^runtime\.(chansend1|chanrecv[12]|selectgo)$/;
/** The functions that synchronize goroutines: those of mutexes, `sync.Map`, atomics and channels. */
const LOCK = new RegExp(
  `^(internal/)?sync(${MUTEX_LOCK.source}|${MAP_METHOD.source}|${ATOMIC.source})|${CHANNEL_OPERATION.source}`,
);

/**
 * Returns the addresses of the locks in the user's functions, as one group. Go
 * inlines most locks, and its runtime has hundreds, so other functions don't
 * count.
 */
export function lockSites(elf: Elf): LockSites {
  const code = elf.section(".text");
  if (!code) return [];
  const functions = functionsOf(elf);
  const locks = startsOf(functions, LOCK);
  // The relative address of a call follows its opcode of one byte.
  const callsLock = (at: number) =>
    locks.includes(code.start + targetOf(code.bytes, at + 1));
  const sites = functions.filter(createOwnCodeTest(elf)).flatMap((own) => [
    ...scan(code, own, LOCK_PREFIX, (at) => isInlinedLock(code, at)),
    ...scan(code, own, CALL_OPCODE, callsLock),
  ]);
  return [sites];
}

function isInlinedLock({ bytes }: Section, at: number): boolean {
  const instruction = hexAt(bytes, at);
  if (TAKE_MUTEX.test(instruction)) return true;
  const before = hexAt(bytes, at - OPERAND_DISTANCE, OPERAND_DISTANCE);
  return ADD.test(instruction) && !before.includes(MINUS_ONE);
}

/** Returns the functions of the user's own packages. */
export function ownFunctions(elf: Elf): Span[] {
  return functionsOf(elf).filter(createOwnCodeTest(elf));
}

/** Returns a test of whether a function belongs to the user's own packages. */
function createOwnCodeTest(elf: Elf): (span: Span) => boolean {
  const info = readBuildInfo(elf);
  const modules = [...info.matchAll(OWN_MODULE)]
    .map(([, main, dependency]) => main ?? dependency)
    .filter((path) => path !== undefined);
  const prefixes = ["main", ...modules].flatMap((path) => {
    // Symbols escape the dots in the last part of a package's path.
    const escaped = path.replace(/\.(?=[^/]*$)/g, "%2e");
    return [`${escaped}.`, `${path}/`];
  });
  return ({ name }) =>
    !MAELSTROM.test(name) && prefixes.some((prefix) => name.startsWith(prefix));
}
