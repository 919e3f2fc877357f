/** Builds the source that `--bin` names, once, before a command's tests. */
import type { Source, Target } from "../../tools/languages/runtime.ts";
import { keepProgram } from "../../tools/languages/shared/cache.ts";
import {
  ProgramError,
  UnbuiltProgram,
} from "../../tools/languages/shared/program_errors.ts";
import {
  BuildFailure,
  InterruptedBuild,
} from "../../tools/languages/shared/toolchain.ts";
import type { Lack } from "../../tools/process/native/open.ts";
import { errorCode, errorMessage } from "../../util/describe_error.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { computer } from "../shared/computer.ts";

/** If a build takes longer than this, in ms, Gyre prints "Building …". */
const LONG_BUILD_MS = 2000;

/**
 * The purpose of a build. Only searches get the race detector or thread switches
 * at locks, because both cost time and memory. A build for "lines" reports the
 * source line that sends each message, and one for "counts" only has line counters.
 */
export type Purpose =
  | "real-time"
  | "virtual-time"
  | "search"
  | "real-time-search"
  | "debugger"
  | "lines"
  | "counts";

interface Targets {
  native: Target;
  /** The target for systems on which virtual time can't run native programs. */
  wasm?: Target;
  /**
   * Whether the program gets line counters. If the first run has them, its repeat
   * needs no other build, which could switch threads at other places. A test in
   * real time measures the program's speed, so it goes without.
   */
  countsLines?: true;
  /** Whether the program repeats a run in virtual time, so that real time is no alternative. */
  isForRepeat?: true;
}

const TARGETS: Readonly<Record<Purpose, Targets>> = {
  "real-time": { native: "plain" },
  "virtual-time": { native: "plain", wasm: "wasm", countsLines: true },
  "search": { native: "race", wasm: "wasm-with-switches", countsLines: true },
  "real-time-search": { native: "race", countsLines: true },
  "debugger": { native: "debug" },
  "lines": {
    native: "observed",
    wasm: "wasm-observed",
    countsLines: true,
    isForRepeat: true,
  },
  "counts": {
    native: "plain",
    wasm: "wasm",
    countsLines: true,
    isForRepeat: true,
  },
};

/** Matches a compiler's first error. Go prints "# package" above it. */
const FIRST_ERROR = /^[^#\n].*/m;

export interface BuildOptions {
  /** Whether the program gets the probe of `gyre leaks`. */
  isProbed?: boolean;
}

/**
 * Builds a program, and says so on stderr.
 *
 * @returns The program's absolute path. If virtual time needs WebAssembly, but the
 * source can't be compiled to WebAssembly, the program is native, and must run in
 * real time.
 * @throws {ProgramError} The program can't be built.
 */
export type Build = (
  source: Source,
  purpose: Purpose,
  options?: BuildOptions,
) => Promise<string>;

/** Returns a function that builds each program only once, for all challenges of a command. */
export function createBuilder(note: (line: string) => void): Build {
  const builds = new Map<string, Promise<string>>();
  return (source, purpose, { isProbed = false } = {}) =>
    getOrInsert(
      builds,
      JSON.stringify([source.typed, purpose, isProbed]),
      () => build(source, purpose, note, { isProbed }),
    );
}

/**
 * Builds a program as {@linkcode Build} does, but reports its progress through
 * `note`.
 */
export async function build(
  source: Source,
  purpose: Purpose,
  note: (line: string) => void,
  { isProbed = false }: BuildOptions = {},
): Promise<string> {
  const { compiler } = source;
  const { native, wasm, isForRepeat } = TARGETS[purpose];
  // `gyre leaks` repeats no run.
  const countsLines = !isProbed && TARGETS[purpose].countsLines === true;
  const canUseWasm = wasm !== undefined && compiler.wasmCommand !== undefined;
  // WebAssembly is used only if virtual time can't run native programs here.
  const lack = canUseWasm ? await computer.lackOfNative() : undefined;

  async function buildFor(target: Target, reason = ""): Promise<string> {
    let command = "";
    const path = await keepProgram(async (output) => {
      command = await compiler.build({
        source,
        target,
        output,
        isProbed,
        countsLines,
      });
    });
    note(`Built ${source.typed} with ${command}${reason}.`);
    return path;
  }

  function fallBackToNative(error: unknown): Promise<string> {
    if (!(error instanceof BuildFailure) || isForRepeat) throw error;
    const reason = FIRST_ERROR.exec(error.output)?.[0] ?? error.message;
    return buildFor(native, `, as it can't run as WebAssembly (${reason})`);
  }

  const timer = setTimeout(
    () => note(`Building ${source.typed} …`),
    LONG_BUILD_MS,
  );
  try {
    if (!wasm || !lack) return await buildFor(native);
    const reason =
      `, as ${lack.reason}. A native build shows more: ${lack.step}`;
    return await buildFor(wasm, reason).catch(fallBackToNative);
  } catch (error) {
    throw explainFailure(error, source);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the warning for a program that virtual time can't run on this system. */
export function describeRealTime({ reason }: Lack): string {
  return `running in real time, as ${reason}.`;
}

/**
 * Returns the command's exit code, or `code` if the user interrupted a build.
 */
export function unlessInterrupted(
  command: Promise<number>,
  code: number,
): Promise<number> {
  return command.catch((error) => {
    if (error instanceof InterruptedBuild) return code;
    throw error;
  });
}

/** Turns the errors of the compiler and of the file system into messages for the user. */
function explainFailure(error: unknown, { typed }: Source): unknown {
  if (error instanceof BuildFailure) {
    return new UnbuiltProgram(
      `${typed} can't be built with ${error.message}`,
      error.output,
    );
  }
  if (errorCode(error) === undefined) return error;
  const reason = errorMessage(error);
  return new ProgramError(
    `the build of ${typed} can't be stored: ${reason}. Set XDG_CACHE_HOME to a folder that you can write to`,
  );
}
