/**
 * Reads the facts about the executable that a traced process runs. Each file is
 * read only once.
 */
import { realpathSync, statSync } from "node:fs";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { orElse } from "../../../util/or_else.ts";
import {
  analyseCode,
  type CodeFacts,
  withElf,
} from "../../languages/code_facts.ts";
import { openProgram } from "../../languages/open_program.ts";
import type { Runtime } from "../../languages/runtime.ts";
import { programFile, runtimeOf } from "../../languages/runtimes.ts";
import { longAt, type Span } from "../../languages/shared/elf.ts";
import { readProc, readProcBytes } from "./libc.ts";

/** The facts about an executable file. */
export interface Executable extends CodeFacts {
  path: string;
  runtime: Runtime | undefined;
  /** Returns the address ranges of the user's own functions. */
  ownFunctions(): readonly Span[];
}

/** The result of analysing a file in one thread, for all others. */
export interface Analysis {
  /** The file's inode and its real path. */
  file: string;
  facts: CodeFacts;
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
/** The analyses of other threads, by their files. */
const givenFacts = new Map<string, CodeFacts>();

/** Analyses the program at a path, unless that can't be read. It needs no tracer. */
export function analyse(path: string): Analysis | undefined {
  return orElse(() => {
    const realPath = realpathSync(path);
    const file = openProgram(realPath);
    return {
      file: identify(realPath),
      facts: analyseCode(file, runtimeOf(file)),
    };
  }, undefined);
}

/** Spares this thread an analysis that another has made. */
export function useAnalysis({ file, facts }: Analysis): void {
  givenFacts.set(file, facts);
}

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
  const [, inode] = mapping.split(" ");
  const mappedFile = `${inode} ${path}`;
  // The file at that path may have been removed or replaced.
  const file = orElse(() => identify(path), undefined) === mappedFile
    ? openProgram(path)
    : programFile(path, () => readProcBytes(`${pid}/exe`));
  const runtime = runtimeOf(file);
  const { ownFunctions } = runtime ?? {};
  return {
    ...givenFacts.get(mappedFile) ?? analyseCode(file, runtime),
    path,
    runtime,
    ownFunctions: () => ownFunctions ? withElf(file, [], ownFunctions) : [],
  };
}

function identify(path: string): string {
  return `${statSync(path, { bigint: true }).ino} ${path}`;
}
