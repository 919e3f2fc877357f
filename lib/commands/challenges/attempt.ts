/** Runs a task once, and turns an error into a result. */
import { WorkloadError } from "../../tools/modules/workload_error.ts";
import { isDiskFull } from "../../tools/report/store/store.ts";
import {
  type ErrorResult,
  errorResult,
  LateError,
} from "../../tools/report/terminal/command_result.ts";
import { unexpectedText } from "../../tools/report/terminal/unexpected_error.ts";
import { type Flags, UsageError } from "../../util/command_line.ts";
import type {
  ChallengeCommand,
  RunContext,
  Task,
  TaskResult,
} from "./command.ts";
import { withdrawIfUnloadable } from "./substitute.ts";

/**
 * Runs a task, and turns an unexpected error into its result.
 *
 * @throws {UsageError} An argument turned out to be wrong during the run.
 * @throws {WorkloadError} The user's workload has a mistake.
 */
export async function attempt<Options>(
  { run }: Pick<ChallengeCommand<Flags, Options>, "run">,
  task: Task<Options>,
  context: RunContext,
): Promise<TaskResult<Options>> {
  try {
    return await withdrawIfUnloadable(await run(task.options, context), task);
  } catch (error) {
    if (error instanceof UsageError || error instanceof WorkloadError) {
      throw error;
    }
    return resultOfError(task, error);
  }
}

/**
 * Turns an error into a result. If the error came after the verdict, while the run
 * was being stored, the result keeps that verdict.
 */
export function resultOfError(
  { errorGrade }: Task<unknown>,
  thrown: unknown,
): ErrorResult {
  if (thrown instanceof LateError) {
    const { result: verdict, cause } = thrown;
    const result = errorResult(
      errorGrade,
      verdict.summary,
      describeFailure(cause),
    );
    return { ...result, verdict };
  }
  const error = describeFailure(thrown);
  const summary = `no verdict: ${error.split("\n", 1)[0]}`;
  return errorResult(errorGrade, summary, error);
}

function describeFailure(error: unknown): string {
  if (isDiskFull(error)) {
    return "the disk is full, so the run is not stored completely. Free some space, for example in store/";
  }
  return unexpectedText(error);
}
