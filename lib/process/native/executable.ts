/** The facts of the program that a traced process runs. Each file is read once. */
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

/** Returns the address at which the kernel has started a process's program. */
export function loadedEntry(pid: number): number {
  const vector = readProcBytes(`${pid}/auxv`);
  let at = 0;
  while (longAt(vector, at) !== AT_ENTRY) at += 16;
  return longAt(vector, at + 8);
}

function read(pid: number): Executable {
  const file = readProcBytes(`${pid}/exe`);
  try {
    const elf = new Elf(file);
    const isHaskell = file.includes("GHC RTS") || file.includes("libHSrts");
    return {
      runtime: isGo(elf) ? "go" : isHaskell ? "haskell" : undefined,
      entry: elf.entry,
      lockSites: findLockSites(elf),
    };
  } catch (error) {
    // The kernel needs none of the tables, so a packer may have damaged them.
    if (error instanceof RangeError) return UNKNOWN;
    throw error;
  }
}
