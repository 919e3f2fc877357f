/** Builds the source that `--bin` names, once, before a command's tests. */
import { lackOfNative } from "../../tools/process/native/open.ts";
import type { Source, Target } from "../../tools/languages/runtime.ts";
import { keepProgram } from "../../tools/languages/shared/cache.ts";
import {
  BuildFailure,
  InterruptedBuild,
  ProgramError,
  UnbuiltProgram,
} from "../../tools/languages/shared/toolchain.ts";

/** If a build takes longer than this, in ms, Gyre prints "Building …". */
const LONG_BUILD_MS = 2000;

/**
 * What a program is built for. Only searches get the race detector or thread
 * switches at locks, because both cost time and memory.
 */
export type Purpose =
  | "real-time"
  | "virtual-time"
  | "search"
  | "real-time-search"
  | "debugger"
  | "lines";

/** The target of each purpose, and the one in WebAssembly if virtual time needs that. */
const TARGETS: Readonly<Record<Purpose, readonly [Target, Target?]>> = {
  "real-time": ["plain"],
  "virtual-time": ["plain", "wasm"],
  "search": ["race", "wasm-with-switches"],
  "real-time-search": ["race"],
  "debugger": ["debug"],
  "lines": ["observed", "wasm-observed"],
};

/**
 * Builds a program, and says so on stderr.
 *
 * @returns Its absolute path. If virtual time needs WebAssembly and the source
 * doesn't allow that, the program is native, and must run in real time.
 * @throws {ProgramError} It can't be built.
 */
export type Build = (
  source: Source,
  purpose: Purpose,
  isProbed?: boolean,
) => Promise<string>;

/** Returns a function that builds each program only once, for all challenges of a command. */
export function builder(note: (line: string) => void): Build {
  const builds = new Map<string, Promise<string>>();
  return (source, purpose, isProbed = false) => {
    const key = JSON.stringify([source.typed, purpose, isProbed]);
    if (!builds.has(key)) {
      builds.set(key, build(source, purpose, note, isProbed));
    }
    return builds.get(key)!;
  };
}

/**
 * Builds a program as {@linkcode Build} does, but reports its progress through
 * `note`.
 */
export async function build(
  source: Source,
  purpose: Purpose,
  note: (line: string) => void,
  isProbed = false,
): Promise<string> {
  const { compiler } = source;
  const [native, wasm] = TARGETS[purpose];
  const lack = compiler.wasmCommand && wasm ? await lackOfNative() : undefined;
  const timer = setTimeout(
    () => note(`Building ${source.typed} …`),
    LONG_BUILD_MS,
  );
  const buildFor = async (target: Target, reason = ""): Promise<string> => {
    let command = "";
    const path = await keepProgram(async (output) => {
      command = await compiler.build({ source, target, output, isProbed });
    });
    note(`Built ${source.typed} with ${command}${reason}.`);
    return path;
  };
  try {
    if (!lack) return await buildFor(native);
    return await buildFor(
      wasm!,
      `, as ${lack.reason}. A native build shows more: ${lack.step}`,
    ).catch((error) => {
      // The repeat that finds lines can't run in real time.
      if (!(error instanceof BuildFailure) || purpose === "lines") throw error;
      const [reason] = /^[^#\n].*/m.exec(error.output) ?? [error.message];
      return buildFor(native, `, as it can't run as WebAssembly (${reason})`);
    });
  } catch (error) {
    throw explained(error as Error, source);
  } finally {
    clearTimeout(timer);
  }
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

function explained(error: Error, { typed }: Source): Error {
  if (error instanceof BuildFailure) {
    return new UnbuiltProgram(
      `${typed} can't be built with ${error.message}`,
      error.output,
    );
  }
  return "code" in error
    ? new ProgramError(
      `the build of ${typed} can't be stored: ${error.message}. Set XDG_CACHE_HOME to a folder that you can write to`,
    )
    : error;
}
