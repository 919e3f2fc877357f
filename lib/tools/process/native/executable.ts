/**
 * Reads the facts about the executable that a traced process runs. Each file is
 * read only once.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type {
  LockSites,
  PreludeLimit,
  Runtime,
} from "../../languages/runtime.ts";
import {
  detectsRaces,
  programFile,
  runtimeOf,
} from "../../languages/runtimes.ts";
import { Elf, longAt, type Span } from "../../languages/shared/elf.ts";
import { readProc, readProcBytes } from "./libc.ts";

/** The facts about an executable file. */
export interface Executable {
  path: string;
  runtime: Runtime | undefined;
  /**
   * Whether the program was built with ThreadSanitizer, or with a race detector
   * that uses it.
   */
  detectsRaces: boolean;
  /** The address of the program's first instruction, in the file. */
  entry: number;
  /** The addresses of the instructions that take locks. */
  lockSites: LockSites;
  /** Returns the address ranges of the user's own functions. */
  ownFunctions(): readonly Span[];
  /** See {@linkcode Runtime.canPollInput}. */
  canPollInput: boolean;
  /** See {@linkcode Runtime.prelude}. */
  prelude: PreludeLimit | undefined;
}

/**
 * The first code in `/proc/PID/maps` is the program's. The group has its
 * device, inode and path.
 */
const CODE_MAPPING = /^\S+ r-xp \w+ (.*)/m;
/**
 * The entry of the auxiliary vector with the address of the first instruction.
 */
const AT_ENTRY = 9;
/** Each entry of that vector has a type and a value. */
const AUXV_ENTRY = { size: 16, value: 8 };

const executablesByMapping = new Map<string, Executable>();

/** Returns the facts about the executable that a process currently runs. */
export function executableOf(pid: number): Executable {
  // A process that has ended has no mappings.
  const mapping = CODE_MAPPING.exec(readProc(`${pid}/maps`))?.[1] ?? "";
  return getOrInsert(
    executablesByMapping,
    mapping,
    () => readExecutable(pid, mapping),
  );
}

/** Returns the address at which the kernel has started a process's program. */
export function loadedEntry(pid: number): number {
  const vector = readProcBytes(`${pid}/auxv`);
  let at = 0;
  while (longAt(vector, at) !== AT_ENTRY) at += AUXV_ENTRY.size;
  return longAt(vector, at + AUXV_ENTRY.value);
}

function readExecutable(pid: number, mapping: string): Executable {
  const path = mapping.slice(mapping.indexOf("/"));
  const file = programFile(path, () => readProcBytes(`${pid}/exe`));
  const runtime = runtimeOf(file);
  const facts: Executable = {
    path,
    runtime,
    detectsRaces: false,
    entry: 0,
    lockSites: [],
    ownFunctions: () => [],
    canPollInput: false,
    prelude: runtime?.prelude === true ? {} : undefined,
  };
  if (runtime?.lockSites === undefined) return facts;
  facts.detectsRaces = detectsRaces(file);
  try {
    const elf = new Elf(file.bytes());
    return {
      ...facts,
      entry: elf.entry,
      lockSites: runtime.lockSites(elf),
      ownFunctions: () => runtime.ownFunctions?.(elf) ?? [],
      canPollInput: runtime.canPollInput?.(elf) ?? false,
      prelude: typeof runtime.prelude === "function"
        ? runtime.prelude(elf)
        : undefined,
    };
  } catch (error) {
    // The kernel needs none of the tables, so a packer may have damaged them.
    if (error instanceof RangeError) return facts;
    throw error;
  }
}
