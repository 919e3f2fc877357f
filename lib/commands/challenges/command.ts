/**
 * The interface that `gyre test`, `gyre sim` and `gyre leaks` implement.
 *
 * A command line is split into one request per challenge. The command prepares
 * a task for each request, and runs it. The result is printed as a verdict, as
 * a row of a table, or as JSON.
 */
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import type { CommandResult } from "../../tools/report/terminal/command_result.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { Arguments, CommandLine, Flags } from "../../util/command_line.ts";
import type { Build } from "../program/build.ts";
import { EXIT_INTERRUPTED } from "../commands.ts";
import type { Round } from "../shared/round/round.ts";
import type { Variable } from "../test_options/flags.ts";

/** The part of a command line that concerns one challenge and one program. */
export interface Request<T extends Flags> {
  /**
   * The parsed arguments, with the challenges removed from `positionals`, and
   * `--bin` set to the chosen program.
   */
  parsed: Arguments<T>;
  challenge: string | undefined;
  /**
   * The arguments that would run just this challenge and program. Gyre uses
   * them in the commands that it prints and stores.
   */
  args: readonly string[];
}

/** The functions that a command can use while it prepares a task. */
export interface Workshop {
  /**
   * Prints a warning, prefixed with the command's name. If several challenges
   * cause the same warning, it is printed once.
   */
  warn(text: string): void;
  build: Build;
  /** The shell command that starts Gyre, such as `npx gyre`. */
  gyre: string;
}

/** Connects a running task to the terminal and to the other tasks. */
export interface RunContext {
  /** Adds a line to stderr. */
  note(line: string): void;
  /** Updates the progress line. */
  progress(text: string): void;
  /** Aborts when the user interrupts. */
  signal: AbortSignal;
  /**
   * Whether the task is a row of a table. If so, it must not point the user to
   * `store/latest`, because other rows replace that link.
   */
  isRow: boolean;
  /**
   * Whether the verdict will be printed with its story: the timeline of the failure,
   * and quotes of the user's code. Finding the source lines to quote takes a while.
   */
  tellsStory?(verdict: CommandResult): boolean;
  /** Prints the part of a verdict that precedes the story, while Gyre looks for source lines. */
  printOpening?(verdict: CommandResult): void;
  /** Gets the result as soon as its run is stored. A watch may kill the process after that. */
  stored?(result: CommandResult): void;
  /**
   * Call this after the nodes have exited if seconds of synchronous work
   * follow. `signal` can't fire during that work, so Gyre stops intercepting
   * Ctrl-C until it has printed the verdict.
   */
  blocks?(): void;
  /** The index of the CPU core that is reserved for this task, if any. */
  core?: number | undefined;
  /** Reports that the nodes have started, so that their load on the machine can be measured. */
  started(): void;
  /** The short search of a watch, if it runs at the same time. It must end before the task prints its verdict. */
  sideSearch?: SideSearch | undefined;
}

/** A short search in real time that runs beside a test. */
export interface SideSearch {
  /** Resolves when the search has printed its verdict and ended its nodes. */
  readonly ended: Promise<void>;
  /** The failure that the search has found, once it has ended. */
  readonly finding: CommandResult | undefined;
  /** Ends the search early, unless it has found a failure. */
  stop(): void;
  /** Runs the search again if `stop` has cut it short. */
  makeUp(): Promise<void>;
}

/**
 * The share of the machine that a task needs: "cpu-time" if it mostly waits, "core" if
 * it keeps one core busy, and "machine" if it uses all cores or measures real time.
 */
export type Needs = "cpu-time" | "core" | "machine";

/** A fact about a task that the user must not overlook. It is the first and the last line of the output. */
export interface Notice {
  first: string;
  last: string;
}

/** A checked request, whose program is built. */
export interface Task<Options> {
  /**
   * The input of the command's `run`. It is copied to a worker thread, so it
   * must be plain data, unless `needs` is "machine".
   */
  options: Options;
  /** The program and its workload, unless the nodes run in the simulator. */
  test?: Omit<TestOptions, "seed"> | undefined;
  /** The task's name in a watch: a challenge, a workload or "samples". */
  name?: string;
  needs: Needs;
  /**
   * The number of node processes that the task starts. It limits how many tasks
   * run at once.
   */
  processes?: number;
  /**
   * How many times to run the task (default: 1). The first result that isn't
   * valid ends the repeats.
   */
  count?: number;
  /**
   * The grade to report if an error in Gyre or the operating system ends the
   * task.
   */
  errorGrade: Grade;
  /**
   * The time between progress lines when stderr is not a terminal, in ms. By
   * default, none are printed in that case.
   */
  logMs?: number | undefined;
  notice?: Notice | undefined;
}

export type TaskResult<Options> = CommandResult & {
  /** The options that repeat the run, if a busy machine could be the reason for its failure or its hints. */
  retry?: Options | undefined;
};

/** The form in which a verdict is printed. */
export interface Output {
  isJson: boolean;
  isVerbose: boolean;
  /** Whether a table follows. */
  isRow: boolean;
  /** The words before the verdict. */
  label?: string;
  /** Whether the verdict is part of a watch's round. */
  isWatched: boolean;
  /** The values of `--env` as the user has typed them. JSON hides them. */
  env?: readonly Variable[] | undefined;
}

/** A task whose short search has ended, or runs beside it. */
export interface Searched<Options> {
  task: Task<Options>;
  /** The failure that the search has found, if any. */
  finding?: CommandResult | undefined;
  /** The search, if it is still running. */
  sideSearch?: SideSearch;
}

/** The usual exit code for each grade. */
export const EXIT_CODES: Readonly<Record<Grade, number>> = {
  valid: 0,
  invalid: 1,
  failed: 1,
  refused: 2,
  unknown: 3,
  interrupted: EXIT_INTERRUPTED,
};

/** The grades from the best to the worst. */
const RANKS: readonly Grade[] = [
  "valid",
  "unknown",
  "invalid",
  "failed",
  "refused",
  "interrupted",
];

/** Returns the worst grade, or `undefined` if there are no grades. */
export function worstOf(grades: readonly Grade[]): Grade | undefined {
  return RANKS.findLast((grade) => grades.includes(grade));
}

/** A command that takes challenges. */
export interface ChallengeCommand<T extends Flags, Options> {
  /** The command's syntax and help. */
  line: CommandLine<T>;
  /**
   * The shell command that starts Gyre, for suggesting next steps. It is
   * undefined when a project's `sim` task runs the search directly.
   */
  gyre?: string | undefined;
  /** The shell command that starts this command (default: its name). */
  typed?: string;
  /** Returns further lines after the verdict of a single test. */
  closingLines?: ((result: CommandResult) => string[]) | undefined;
  /** The default is {@linkcode EXIT_CODES}. */
  exitCodes?: Readonly<Record<Grade, number>>;
  /** The challenges that the command supports (default: all). */
  ids?: readonly string[];
  /** Whether a bare number after the options goes to the program, as in Maelstrom. */
  passesNumbersOn?: boolean;
  /** Whether the command looks for the callback exercise if nothing else is named. */
  findsExercise?: boolean;
  /** Whether a command line without `--bin` needs a program (default: always). */
  needsBin?(parsed: Arguments<T>): boolean;
  /** Runs the command with `--watch`, until the user interrupts. */
  watch?(parsed: Arguments<T>, typed: readonly string[]): Promise<void>;
  /** Is set if a watch has started the command. A round is the work after one change of the source. */
  round?: Round | undefined;
  /**
   * Runs the short search of a round, and prints its result. If `mayOverlap` is set, the
   * caller runs the task next, and a search in real time may go on beside it.
   */
  search?:
    | ((
      task: Task<Options>,
      workshop: Workshop,
      output: Output & { mayOverlap?: boolean },
    ) => Promise<Searched<Options>>)
    | undefined;
  /**
   * Checks a request, and builds its program if that is source.
   *
   * @throws {UsageError} An argument is wrong, or the program can't be built.
   */
  prepare(request: Request<T>, workshop: Workshop): Promise<Task<Options>>;
  /** Runs a prepared task once. */
  run(options: Options, context: RunContext): Promise<TaskResult<Options>>;
}
