/** Runs the rows of a table: first those that can share the machine, then the others alone. */
import { weakerPass } from "../../../tools/diagnosis/analysis/ending.ts";
import type { NodeError } from "../../../tools/diagnosis/analysis/node_error.ts";
import {
  type CommandResult,
  runOf,
} from "../../../tools/report/terminal/command_result.ts";
import type { Flags } from "../../../util/command_line.ts";
import { attempt } from "../challenges/attempt.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
  TaskResult,
} from "../challenges/command.ts";
import type { RowThreads } from "./row_threads.ts";
import { type Room, sideBySide } from "./side_by_side.ts";
import type { Row } from "./table.ts";
import type { TableView } from "./table_view.ts";

export interface RowsContext<Options> extends Pick<Room, "maxJobs" | "signal"> {
  /** Measures the machine. That needs a permission, so it is called only if rows can share it. */
  machine(): Pick<Room, "capacity" | "cores">;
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
  left: number;
  /** The options of the next run, if it repeats a failure. */
  retry?: Options | undefined;
  /** The pass with the most important reservation so far. It stands for all runs of the row. */
  weakest?: TaskResult<Options>;
  /** Whether another row ran at the same time. */
  hasShared?: boolean;
}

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
  const works = [...tasks].map(([row, task]): Work<Options> => (
    { row, task, left: task.count ?? 1 }
  ));
  const jobs = works.flatMap((work) => {
    const { needs, processes = 0 } = work.task;
    if (needs === "machine") return [];
    const run = (slot: number, started: () => void) =>
      play(work, context, (task, own) =>
        threads.run(slot, task, {
          ...own,
          core: needs === "core" ? slot : undefined,
          started,
        }));
    return { work, needs, processes, run };
  });
  if (maxJobs > 1 && jobs.length > 1) {
    const room = { ...context.machine(), maxJobs, signal };
    await sideBySide(jobs, room, ({ work }) => work.hasShared = true)
      .finally(() => threads.end());
  }
  for (const work of works) {
    if (work.row.result !== undefined || signal.aborted) continue;
    work.hasShared = false;
    await play(work, context, (task, own) => attempt(command, task, own));
  }
}

/**
 * Runs one row. If it fails while other rows are running, and a busy machine
 * could be the reason, its result stays unset so that it is repeated alone.
 */
async function play<Options>(
  work: Work<Options>,
  { view, signal, onEnded, rows }: RowsContext<Options> & { rows: Row[] },
  run: Run<Options>,
): Promise<void> {
  const { row, task } = work;
  const context: RunContext = {
    signal,
    isRow: true,
    note: (line) => view.print(() => console.error(`${row.id}: ${line}`)),
    progress: (text) => view.progress(row, text),
    started() {},
  };
  view.began(row, task.logMs);
  let result: TaskResult<Options>;
  let hasPassed: boolean;
  do {
    const options = work.retry ?? task.options;
    result = await run({ ...task, options }, context);
    hasPassed = result.ending.grade === "valid";
    work.retry = hasPassed ? undefined : result.retry;
    if (hasPassed) result = work.weakest = weakerPass(work.weakest, result);
  } while (hasPassed && --work.left > 0 && !signal.aborted);
  row.mayBeDelayed = work.hasShared && result.retry !== undefined;
  if (work.hasShared && work.retry) row.unconfirmed = result;
  else settle(row, result, rows);
  view.ended(row);
  onEnded();
}

/** A row without a verdict keeps its own reason, because Gyre may have ended its node. */
function comparedError(result?: CommandResult): NodeError | undefined {
  if (!result || result.ending.grade === "unknown") return undefined;
  return runOf(result)?.nodeError;
}

function settle(row: Row, result: CommandResult, rows: readonly Row[]): void {
  const nodeError = comparedError(result);
  row.sameErrorAs = nodeError && rows.find((other) => {
    const error = other.sameErrorAs ? undefined : comparedError(other.result);
    return error?.text === nodeError.text &&
      error.isCrash === nodeError.isCrash;
  });
  row.result = result;
  const { grade } = result.ending;
  const isConfirmed = grade !== "valid" && grade !== "interrupted";
  if (isConfirmed) row.unconfirmed = undefined;
}
