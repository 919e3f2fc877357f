/** Analyses the machine code of an executable, for the tracer. */
import type {
  LockSites,
  PreludeLimit,
  ProgramFile,
  Runtime,
} from "./runtime.ts";
import { detectsRaces } from "./runtimes.ts";
import { Elf } from "./shared/elf.ts";

/** The facts about a program's code. They are plain data, so that threads can share them. */
export interface CodeFacts {
  /**
   * Whether the program was built with ThreadSanitizer, or with a race detector
   * that uses it.
   */
  detectsRaces: boolean;
  /** The address of the program's first instruction, in the file. */
  entry: number;
  /** The addresses of the instructions that take locks. */
  lockSites: LockSites;
  /** See {@linkcode Runtime.canPollInput}. */
  canPollInput: boolean;
  /** See {@linkcode Runtime.prelude}. */
  prelude: PreludeLimit | undefined;
}

/** Returns the facts about a program. The code of an interpreter is not read. */
export function analyseCode(
  file: ProgramFile,
  runtime: Runtime | undefined,
): CodeFacts {
  const { prelude, lockSites, canPollInput } = runtime ?? {};
  const facts: CodeFacts = {
    detectsRaces: lockSites !== undefined && detectsRaces(file),
    entry: 0,
    lockSites: [],
    canPollInput: false,
    prelude: prelude === true ? {} : undefined,
  };
  if (lockSites === undefined) return facts;
  return withElf(file, facts, (elf) => ({
    ...facts,
    entry: elf.entry,
    lockSites: lockSites(elf),
    canPollInput: canPollInput?.(elf) ?? false,
    prelude: typeof prelude === "function" ? prelude(elf) : facts.prelude,
  }));
}

/** Reads something from a program's tables, or returns the fallback if they are damaged. */
export function withElf<T>(
  file: ProgramFile,
  fallback: T,
  read: (elf: Elf) => T,
): T {
  try {
    return read(new Elf(file.bytes()));
  } catch (error) {
    // The kernel needs none of the tables, so a packer may have damaged them.
    if (error instanceof RangeError) return fallback;
    throw error;
  }
}
