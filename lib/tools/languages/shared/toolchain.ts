/** Runs the user's compilers, and defines the errors of programs that can't be built or started. */
import { once } from "node:events";
import { relative, resolve } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import { interruptibly } from "../../system/interrupt.ts";
import { system } from "../../system/system.ts";
import { UsageError } from "../../../util/command_line.ts";
import { onAbort } from "../../../util/on_abort.ts";
import { quoted } from "../../../util/shell.ts";
import type { Source } from "../runtime.ts";
import { isFile } from "./folders.ts";

/** Matches a path before a line number: Go puts it at the start of a line, and Rust after an arrow. */
const ERROR_PATH = /^([ \t]*(?:--> |::: )?)([^:\n]+)(?=:\d)/gm;

/** A compiler or another build tool has failed. */
export class BuildFailure extends Error {
  /** The tool's error output. */
  readonly output: string;

  constructor(tool: string, output: string) {
    super(tool);
    this.output = output;
  }
}

/** A signal has ended a build tool. Gyre's command must end, too. */
export class InterruptedBuild extends Error {}

/** A program can't be used. The message names no flag, because Gyre or `gyre.json` may have chosen the program. */
export class ProgramError extends UsageError {}

/**
 * Creates the error for a program whose interpreter or tool is not installed.
 */
export function notInPath(program: string, tool: string): ProgramError {
  return new ProgramError(`${program} needs ${tool}, which is not in the PATH`);
}

/** A source has no program, or several. */
export class NotOneProgram extends ProgramError {}

/** A program can start only after the user has run a command. */
export class UnreadyProgram extends ProgramError {
  /** The thing that the program lacks, such as "a build". */
  readonly lack: string;
  /** The command and its folder, in words. */
  readonly step: string;

  /**
   * Creates an error that says what a program lacks, and which step to take.
   *
   * @param folder The folder in which the command must run.
   */
  constructor(path: string, lack: string, command?: string, folder = ".") {
    const step = stepOf(command, folder);
    super(`${shownPath(path)} needs ${lack}. ${step}`);
    this.step = step;
    this.lack = lack;
  }
}

/** Returns the sentence that asks the user to run a command in a folder. */
export function stepOf(command: string | undefined, folder = "."): string {
  if (command === undefined) {
    return "Build an executable program or script, and name that with --bin";
  }
  const place = shownPath(folder) === "." ? "" : ` in ${shownPath(folder)}`;
  return `Run this${place}:\n  ${command}`;
}

/** Returns a path as the user would type it. */
export function shownPath(path: string): string {
  return quoted(relative(".", path) || ".");
}

/** A program can't be built, because its source has errors. */
export class UnbuiltProgram extends ProgramError {
  /** The compiler's error output. */
  declare readonly output: string;

  constructor(problem: string, output: string) {
    super(problem);
    this.output = output;
  }
}

type Command = readonly [string, ...string[]];
type Variables = Readonly<Record<string, string>>;

/**
 * Runs a tool in the source's folder, whose files may choose its version and
 * settings.
 *
 * @param root The folder to which the paths in the tool's errors are relative.
 * @returns The tool's stdout.
 * @throws {BuildFailure | ProgramError | InterruptedBuild} The tool fails, is
 * not installed, or is ended by a signal.
 */
export async function runTool(
  { folder, typed }: Source,
  [tool, ...args]: Command,
  env: Variables = {},
  root: string = folder,
): Promise<string> {
  const options = { cwd: folder, env: { ...process.env, PWD: folder, ...env } };
  const [code, stdout, stderr] = await interruptibly(async (signal) => {
    const { child, streams } = system.spawn(tool, args, options);
    const exit = once(child, "exit").catch((error: NodeJS.ErrnoException) => {
      const problem = error.code === "ENOENT"
        ? "is not in the PATH"
        : `can't be started (${error.message})`;
      throw new ProgramError(
        `${typed} is source code, but ${tool} ${problem}: install it, or name a program that is already built`,
      );
    });
    if (child.pid === undefined) await exit;
    const tree = system.treeOf(child);
    onAbort(signal, () => tree.signal("SIGKILL"));
    streams.stdin.end();
    const outcome = await Promise.all([
      exit.then(([code]) => code),
      text(streams.stdout),
      text(streams.stderr),
    ]).finally(() => tree.release());
    if (signal.aborted) throw new InterruptedBuild();
    return outcome;
  });
  if (code === 0) return stdout;
  throw new BuildFailure(tool, withLocalPaths(stderr.trimEnd(), root));
}

/** Makes the paths in a compiler's errors relative to the working directory, so that editors can open them. */
function withLocalPaths(errors: string, root: string): string {
  return errors.replace(ERROR_PATH, (all, start: string, path: string) => {
    const file = resolve(root, path);
    return file !== resolve(path) && isFile(file)
      ? start + relative(".", file)
      : all;
  });
}

/**
 * Returns the only one of a source's programs.
 *
 * @param pathOf Returns the path with which `--bin` would name a program.
 * @throws {NotOneProgram} There are none, or several.
 */
export function onlyProgram<Program>(
  { typed }: Source,
  programs: readonly Program[],
  pathOf: (program: Program) => string,
): Program {
  const [first, ...others] = programs;
  if (first === undefined) {
    throw new NotOneProgram(
      `${typed} has no program: name the folder or the file with the function main`,
    );
  }
  if (others.length === 0) return first;
  const names = programs.map(pathOf).map(shownPath).sort().join(", ");
  throw new NotOneProgram(
    `${typed} has ${programs.length} programs: name one of ${names}`,
  );
}
