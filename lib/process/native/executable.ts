/** The facts of the program that a traced process runs. Each file is read once. */
import { type StackSignal, stackSignalOf } from "../stack_signals.ts";
import { Elf, longAt } from "./elf.ts";
import { isGo } from "./go_tables.ts";
import { readProc, readProcBytes } from "./libc.ts";
import { findLockSites, type LockSites } from "./lock_sites.ts";

export type Runtime = "go" | "haskell";

export interface Executable {
  runtime?: Runtime | undefined;
  /** The address of its first instruction, in the file. */
  entry: number;
  lockSites: LockSites;
  /** Whether it was built with Go's race detector or with ThreadSanitizer. */
  detectsRaces?: boolean;
  hasCppThreads?: boolean;
}

/** The first code in `/proc/PID/maps` is the program's: its start, its end, and its device, inode and path. */
const CODE_MAPPING = /^(\w+)-(\w+) r-xp \w+ (.*)/m;
/** The locks of an interpreter aren't the user's. More code than this is one, too, such as Node.js. */
const INTERPRETER = /\/(python|pypy|ruby|perl|beam\.smp|java|dotnet)[\d.]*$/;
const MAX_CODE_BYTES = 24 << 20;
const UNKNOWN: Executable = { entry: 0, lockSites: [] };
/** The entry of the auxiliary vector with the address of the first instruction. */
const AT_ENTRY = 9;

const known = new Map<string, Executable>();

export function executableOf(pid: number): Executable {
  const [mapping, start, end] = CODE_MAPPING.exec(readProc(`${pid}/maps`)) ??
    [];
  if (
    mapping === undefined || INTERPRETER.test(mapping) ||
    parseInt(end!, 16) - parseInt(start!, 16) > MAX_CODE_BYTES
  ) return UNKNOWN;
  if (!known.has(mapping)) known.set(mapping, read(pid));
  return known.get(mapping)!;
}

/** Returns the signal that makes a process print its stacks, if there is one. */
export function stackSignalFor(pid: number): StackSignal | undefined {
  const [mapping = ""] = CODE_MAPPING.exec(readProc(`${pid}/maps`)) ?? [];
  return stackSignalOf(mapping, () => executableOf(pid).runtime === "go");
}

/** Returns the address at which the kernel has started a process's program. */
export function loadedEntry(pid: number): number {
  const vector = readProcBytes(`${pid}/auxv`);
  let at = 0;
  while (longAt(vector, at) !== AT_ENTRY) at += 16;
  return longAt(vector, at + 8);
}

function read(pid: number): Executable {
  const file = readProcBytes(`${pid}/exe`);
  const has = (text: string) => file.includes(text);
  try {
    const elf = new Elf(file);
    const isHaskell = has("GHC RTS") || has("libHSrts");
    return {
      runtime: isGo(elf) ? "go" : isHaskell ? "haskell" : undefined,
      entry: elf.entry,
      lockSites: findLockSites(elf),
      detectsRaces: has("__tsan_init") || has("ThreadSanitizer: "),
      hasCppThreads: has("_ZNSt6thread") || has("_ZNSt3__16thread") ||
        has("pthread_create") && has("libstdc++"),
    };
  } catch (error) {
    // The kernel needs none of the tables, so a packer may have damaged them.
    if (error instanceof RangeError) return UNKNOWN;
    throw error;
  }
}
