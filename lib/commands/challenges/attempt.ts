/** Runs a task once, and turns an error into a result. */
import { MachineError } from "../../process/machine.ts";
import { LateError } from "../../report/terminal/command_result.ts";
import { isDiskFull, StoreError } from "../../report/store/store.ts";
import { errorText } from "../../search/nodes/load.ts";
import { WorkerError } from "../../search/watched_worker.ts";
import { type Flags, UsageError } from "../../util/command_line.ts";
import { withCaveats } from "./caveats.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
  TaskResult,
} from "./command.ts";

/** @throws {UsageError} An argument turned out to be wrong during the run. */
export async function attempt<Options>(
  { run }: Pick<ChallengeCommand<Flags, Options>, "run">,
  task: Task<Options>,
  context: RunContext,
): Promise<TaskResult<Options>> {
  try {
    return await withCaveats(await run(task.options, context), task);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    return resultOfError(task, error);
  }
}

export function resultOfError<Options>(
  { errorGrade: grade }: Task<Options>,
  thrown: unknown,
): TaskResult<Options> {
  const isLate = thrown instanceof LateError;
  const error = textOf(isLate ? thrown.cause : thrown);
  const summary = `no verdict: ${error.split("\n", 1)[0]}`;
  return { summary, lines: [], ...isLate && thrown.result, grade, error };
}

/** Returns the message of an expected error, and the stack of any other. */
function textOf(error: unknown): string {
  if (isDiskFull(error)) {
    return "the disk is full, so the run is not stored completely. Free some space, for example in store/";
  }
  const isExpected = error instanceof StoreError ||
    error instanceof MachineError || error instanceof WorkerError ||
    (error as Error).name === "NotCapable"; // Deno's message names the missing permission
  return isExpected ? (error as Error).message : errorText(error);
}
