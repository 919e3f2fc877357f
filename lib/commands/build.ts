/** Builds the source that `--bin` names, once, before a command's tests. */
import { lackOfNative } from "../process/native/open.ts";
import type { Source } from "../runtimes/runtime.ts";
import { keepProgram } from "../runtimes/shared/cache.ts";
import { BuildFailure } from "../runtimes/shared/toolchain.ts";
import { StatusLine } from "../search/status_line.ts";
import { UsageError } from "../util/command_line.ts";

/** The use of a program. Only a search wants the race detector or switches at locks, which cost time and memory. */
export type Purpose =
  | "real-time"
  | "virtual-time"
  | "search"
  | "real-time-search";

/**
 * Builds a program, and says so on stderr.
 *
 * @returns Its absolute path.
 * @throws {UsageError} It can't be built. The compiler's errors have been printed.
 */
export async function build(
  source: Source,
  purpose: Purpose,
  isProbed = false,
): Promise<string> {
  const { compiler } = source;
  const lack = compiler.wasmCommand && !purpose.startsWith("real-time")
    ? await lackOfNative()
    : undefined;
  const needsWasm = lack !== undefined;
  const target = purpose.endsWith("search")
    ? needsWasm ? "wasm-with-switches" : "race"
    : needsWasm
    ? "wasm"
    : "plain";
  const status = new StatusLine();
  status.show(`Building ${source.typed}`);
  let command = "";
  try {
    const path = keepProgram((output) => {
      command = compiler.build(source, target, output, isProbed);
    });
    status.end();
    const reason = lack
      ? `, as ${lack.reason}. A native build shows more: ${lack.step}`
      : "";
    console.error(`Built ${source.typed} with ${command}${reason}.`);
    return path;
  } catch (error) {
    status.end();
    throw explained(error as Error, source, needsWasm);
  }
}

function explained(error: Error, { typed }: Source, needsWasm: boolean): Error {
  if (error instanceof BuildFailure) {
    console.error(error.output);
    const how = needsWasm
      ? "for WebAssembly, which virtual time needs here. If it builds for this system, use gyre test in real time, or add --real-time"
      : `with ${error.message}`;
    const message = `--bin: ${typed} can't be built ${how}`;
    return Object.assign(new UsageError(message), { cause: error });
  }
  return "code" in error
    ? new UsageError(
      `--bin: the build of ${typed} can't be stored: ${error.message}. Set XDG_CACHE_HOME to a folder that you can write to`,
    )
    : error;
}
