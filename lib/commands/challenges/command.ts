/**
 * The interface of the commands that take challenges:
 * command line → request → task → result → verdict, row or JSON.
 */
import type {
  CommandResult,
  Grade,
} from "../../report/terminal/command_result.ts";
import type { Arguments, CommandLine, Flags } from "../../util/command_line.ts";
import type { Build } from "../build.ts";

/** The part of a command line that concerns one challenge and one program. */
export interface Request<T extends Flags> {
  /** Its `positionals` have no challenges, and its `--bin` names the program. */
  parsed: Arguments<T>;
  challenge: string | undefined;
  /** The arguments that ask for only this. They are for printed and stored commands. */
  args: readonly string[];
}

/** The surroundings in which a task is prepared. */
export interface Workshop {
  /** Prints a line after the command's name, once for all challenges. */
  warn(text: string): void;
  build: Build;
}

/** The surroundings in which a task runs. */
export interface RunContext {
  /** Adds a line to stderr. */
  note(line: string): void;
  /** Replaces the description of the present step. */
  progress(text: string): void;
  /** Aborts when the user interrupts. */
  signal: AbortSignal;
  /** Whether other runs may replace the link `store/latest`. */
  isRow: boolean;
  /** Reports that the nodes have ended, and that the rest takes seconds in which `signal` can't abort. */
  blocks?(): void;
  /** The number of the task's own core, from 0, if it has one. */
  core?: number | undefined;
  /** Reports that the nodes have started, so that their load on the machine can be measured. */
  started(): void;
}

/**
 * The share of the machine that a task needs: "cpu-time" if it mostly waits, "core" if
 * it keeps one core busy, and "machine" if it uses all cores or measures real time.
 */
export type Needs = "cpu-time" | "core" | "machine";

/** A checked request, whose program is built. */
export interface Task<Options> {
  /** Another thread gets a copy, so they must be plain data, unless the task needs the machine. */
  options: Options;
  needs: Needs;
  /** The number of processes that it starts, if it mostly waits. */
  processes?: number;
  /** It runs this often, until a result is not valid. The default is 1. */
  count?: number;
  /** The grade if an error of Gyre or of the system ends it. */
  errorGrade: Grade;
  /** The interval of progress lines if stderr is no terminal, in ms. By default there are none. */
  logMs?: number | undefined;
}

export interface TaskResult<Options> extends CommandResult {
  /** The options that repeat the run, if a busy machine could be the reason for its failure or its hints. */
  retry?: Options | undefined;
}

/** A command that takes challenges. */
export interface ChallengeCommand<T extends Flags, Options> {
  line: CommandLine<T>;
  /** The command that starts Gyre, for a shell. A project's task `sim` has none. */
  gyre?: string | undefined;
  /** Returns further lines after the verdict of a single test. */
  closingLines?: ((result: CommandResult) => string[]) | undefined;
  exitCodes: Readonly<Record<Grade, number>>;
  /** The challenges that it can run, if not all. */
  ids?: readonly string[];
  /** Whether a bare number after the options goes to the program, as in Maelstrom. */
  passesNumbersOn?: boolean;
  /** @throws {UsageError} An argument is wrong, or the program can't be built. */
  prepare(request: Request<T>, workshop: Workshop): Promise<Task<Options>>;
  run(options: Options, context: RunContext): Promise<TaskResult<Options>>;
}
