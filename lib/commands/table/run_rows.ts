/** Runs the rows of a table: first those that can share the machine, then the others alone. */
import { weakerPass } from "../../tools/diagnosis/analysis/ending.ts";
import type { NodeError } from "../../tools/diagnosis/analysis/node_error.ts";
import {
  type CommandResult,
  runOf,
} from "../../tools/report/terminal/command_result.ts";
import type { Flags } from "../../util/command_line.ts";
import { attempt } from "../challenges/attempt.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
  TaskResult,
} from "../challenges/command.ts";
import { type EndedRow, hasEnded, type Row } from "./row.ts";
import type { RowThreads } from "./row_threads.ts";
import { type Job, type Room, sideBySide } from "./side_by_side.ts";
import type { TableView } from "./table_view.ts";

/** The services that {@linkcode runRows} needs. */
export interface RowsContext<Options> extends Pick<Room, "maxJobs" | "signal"> {
  /** Measures the machine. That needs a permission, so it is called only if rows can run side by side. */
  measureMachine(): Pick<Room, "capacity" | "cores">;
  command: Pick<ChallengeCommand<Flags, Options>, "run">;
  threads: Pick<RowThreads<Options>, "run" | "end">;
  view: Omit<TableView, "close">;
  /** Called after each row. */
  onEnded(): void;
}

/** A row that has a task. */
interface Work<Options> {
  row: Row;
  task: Task<Options>;
  /** The number of runs that must still pass. */
  runsLeft: number;
  /** The options of the next run, if it repeats a failure. */
  retry?: Options | undefined;
  /** The pass with the most important reservation so far. It stands for all runs of the row. */
  weakestPass?: TaskResult<Options>;
  /** Whether another row ran during this row's latest turn. */
  hasShared?: boolean;
}

/** A row that can run beside others. */
interface RowJob<Options> extends Job {
  work: Work<Options>;
}

/** The context, and all rows of the table. */
type TableContext<Options> = RowsContext<Options> & { rows: readonly Row[] };

/** Runs a task once, either in this thread or in another. */
type Run<Options> = (
  task: Task<Options>,
  context: RunContext,
) => Promise<TaskResult<Options>>;

/**
 * Runs the rows, and sets their results. If the user interrupts, rows that
 * haven't started get no result.
 */
export async function runRows<Options>(
  tasks: ReadonlyMap<Row, Task<Options>>,
  given: RowsContext<Options>,
): Promise<void> {
  const context = { ...given, rows: [...tasks.keys()] };
  const { command, threads, maxJobs, signal } = context;
  const workItems = [...tasks].map(([row, task]): Work<Options> => (
    { row, task, runsLeft: task.count ?? 1 }
  ));
  const jobs = workItems.flatMap((work) => createJob(work, context) ?? []);
  if (maxJobs > 1 && jobs.length > 1) {
    const room = { ...context.measureMachine(), maxJobs, signal };
    const markShared = ({ work }: RowJob<Options>) => {
      work.hasShared = true;
    };
    await sideBySide(jobs, room, markShared).finally(() => threads.end());
  }
  for (const work of workItems) {
    if (hasEnded(work.row) || signal.aborted) continue;
    work.hasShared = false;
    await runRow(
      work,
      context,
      (task, runContext) => attempt(command, task, runContext),
    );
  }
}

/** Returns `undefined` if the row needs the whole machine. */
function createJob<Options>(
  work: Work<Options>,
  context: TableContext<Options>,
): RowJob<Options> | undefined {
  const { needs, processes = 0 } = work.task;
  if (needs === "machine") return undefined;
  function run(slot: number, started: () => void): Promise<void> {
    const core = needs === "core" ? slot : undefined;
    const inThread: Run<Options> = (task, runContext) =>
      context.threads.run(slot, task, { ...runContext, core, started });
    return runRow(work, context, inThread);
  }
  return { work, needs, processes, run };
}

/**
 * Runs one row. If it fails while other rows are running, and a busy machine
 * could be the reason, its result stays unset so that it is repeated alone.
 */
async function runRow<Options>(
  work: Work<Options>,
  { view, signal, onEnded, rows }: TableContext<Options>,
  run: Run<Options>,
): Promise<void> {
  const { row, task } = work;
  view.began(row, task.logMs);
  const result = await runWhilePassing(work, run, {
    signal,
    isRow: true,
    note: (line) => view.print(() => console.error(`${row.id}: ${line}`)),
    progress: (text) => view.progress(row, text),
    started() {},
  });
  // A result has `retry` if a busy machine could explain it. `work.retry` is
  // set only if that result is a failure.
  row.mayBeDelayed = work.hasShared && result.retry !== undefined;
  const needsRepeatAlone = work.hasShared && work.retry !== undefined;
  if (needsRepeatAlone) row.unconfirmed = result;
  else settle(row, result, rows);
  view.ended(row);
  onEnded();
}

/**
 * Runs a task until it fails, or has passed as often as it must. Returns the
 * failure, or else the weakest pass. It records its progress in `work`, so that a
 * later call continues with the run that failed.
 */
async function runWhilePassing<Options>(
  work: Work<Options>,
  run: Run<Options>,
  context: RunContext,
): Promise<TaskResult<Options>> {
  while (true) {
    const options = work.retry ?? work.task.options;
    const result = await run({ ...work.task, options }, context);
    if (result.ending.grade !== "valid") {
      work.retry = result.retry;
      return result;
    }
    work.retry = undefined;
    work.weakestPass = weakerPass(work.weakestPass, result);
    work.runsLeft--;
    if (work.runsLeft <= 0 || context.signal.aborted) return work.weakestPass;
  }
}

/** Gives a row its final result. */
function settle(row: Row, result: CommandResult, rows: readonly Row[]): void {
  const error = comparableError(result);
  row.sameErrorAs = error ? findFirstWithError(error, rows) : undefined;
  row.result = result;
  const { grade } = result.ending;
  const hasFailed = grade !== "valid" && grade !== "interrupted";
  // A final failure replaces an earlier one that the load might have explained.
  if (hasFailed) row.unconfirmed = undefined;
}

/** Returns the row that prints an error. Later rows with that error only refer to it. */
function findFirstWithError(
  { text, isCrash }: NodeError,
  rows: readonly Row[],
): EndedRow | undefined {
  return rows.filter(hasEnded).find(({ result, sameErrorAs }) => {
    const error = comparableError(result);
    return !sameErrorAs && error?.text === text && error.isCrash === isCrash;
  });
}

/** Returns the node's error that rows may share. A row without a verdict shares none, because Gyre may have ended its node. */
function comparableError(result: CommandResult): NodeError | undefined {
  if (result.ending.grade === "unknown") return undefined;
  return runOf(result)?.nodeError;
}
