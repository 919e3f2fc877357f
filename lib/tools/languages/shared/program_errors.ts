/**
 * The errors that tell the user why a program can't be built or started, and
 * what to do about it.
 */
import { relative } from "node:path";
import { UsageError } from "../../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import type { Source } from "../runtime.ts";

/** The reason why no program has run, as `--json` names it. */
export type UnstartedReason = "no-program" | "ambiguous" | "not-started";

/** A program can't be used. The message names no flag, because Gyre or `gyre.json` may have chosen the program. */
export class ProgramError extends UsageError {
  /** The programs among which Gyre couldn't choose. It is empty if there is no program at all. */
  readonly candidates: readonly string[] | undefined;

  constructor(message: string, candidates?: readonly string[]) {
    super(message);
    this.candidates = candidates;
  }

  get reason(): UnstartedReason {
    if (this.candidates === undefined) return "not-started";
    return this.candidates.length > 0 ? "ambiguous" : "no-program";
  }
}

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
      [],
    );
  }
  if (others.length === 0) return first;
  const paths = programs.map(pathOf).map(shownPath).sort();
  throw new NotOneProgram(
    `${typed} has ${programs.length} programs: name one of ${paths.join(", ")}`,
    paths,
  );
}
