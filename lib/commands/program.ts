/** Turns the value of `--bin` into the command of a node, unless it is source that Gyre builds. */
import { existsSync, realpathSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { findProgram, withExtension } from "../process/find_program.ts";
import { interpreted } from "../process/interpreters.ts";
import { commandOf, problemWithProgram } from "../process/program_file.ts";
import type { NodeCommand } from "../runtimes/runtime.ts";
import { all } from "../runtimes/runtimes.ts";
import { hasAny, textOf } from "../runtimes/shared/folders.ts";
import { ProgramError } from "../runtimes/shared/toolchain.ts";
import { UsageError } from "../util/command_line.ts";

/** The command of a node, and a line if it is not the file that the user has named. */
export type Program = NodeCommand & { warning?: string };

/** @throws {UsageError} The file can't be started. */
export function programOf(
  bin: string | undefined,
  args: readonly string[],
): Program {
  if (bin === undefined || bin === "") {
    throw new UsageError(
      "--bin is missing: name the program that runs a node, or its source, such as --bin .",
    );
  }
  // Maelstrom resolves links, so a wrapper finds the files beside it.
  const named = withExtension(resolve(bin));
  const path = existsSync(named) ? realpathSync(named) : named;
  const project = all("projects").find((one) =>
    one.commandOf && hasAny(path, one.manifests)
  );
  if (project) {
    const built = project.commandOf!(path);
    const found = isAbsolute(built.bin) ? built.bin : findProgram(built.bin);
    if (found === undefined) throw notInPath(bin, built.bin);
    return { ...built, bin: found, args: [...built.args, ...args] };
  }
  const problem = problemWithProgram(path);
  if (problem && isNodeModule(path)) {
    throw new ProgramError(
      `${bin} only exports a node: name the script that runs it, such as main.ts, or use gyre sim --node`,
    );
  }
  const script = interpreted(path);
  if (!problem && !script) return commandOf(path, args);
  if (script) {
    const { interpreter, forMaelstrom } = script;
    if (script.bin === undefined) throw notInPath(bin, interpreter);
    return {
      bin: script.bin,
      args: [...script.args, ...args],
      warning:
        `starting ${bin} with ${interpreter}. Maelstrom needs more: ${forMaelstrom}`,
    };
  }
  const [, program, file = "SCRIPT"] = /^(\w[\w.-]*)(?: +(?:\.\/)?(\S+))?$/
    .exec(bin) ?? [];
  if (program !== undefined && findProgram(program) !== undefined) {
    throw new ProgramError(
      `${problem}. To test a script, name it instead of ${program}: --bin ./${file}`,
    );
  }
  throw new ProgramError(problem!);
}

function notInPath(bin: string, interpreter: string): ProgramError {
  return new ProgramError(
    `${bin} needs ${interpreter}, which is not in the PATH`,
  );
}

/** Whether a file is a module with `setUp`, as `gyre new` writes it. */
function isNodeModule(path: string): boolean {
  return /\.m?[jt]s$/.test(path) && /^export .*\bsetUp\b/m.test(textOf(path));
}
