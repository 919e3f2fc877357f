/** Runs a task once, and turns an error into a result. */
import {
  type ErrorResult,
  errorResult,
  LateError,
} from "../../../tools/report/terminal/command_result.ts";
import { isDiskFull } from "../../../tools/report/store/store.ts";
import { type Flags, UsageError } from "../../../util/command_line.ts";
import { unexpectedText } from "../../../tools/report/terminal/unexpected_error.ts";
import { unlessUnloadable } from "./substitute.ts";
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
    return await unlessUnloadable(await run(task.options, context), task);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    return resultOfError(task, error);
  }
}

export function resultOfError(
  { errorGrade }: Task<unknown>,
  thrown: unknown,
): ErrorResult {
  if (thrown instanceof LateError) {
    const { result: verdict, cause } = thrown;
    const result = errorResult(errorGrade, verdict.summary, textOf(cause));
    return { ...result, verdict };
  }
  const error = textOf(thrown);
  const summary = `no verdict: ${error.split("\n", 1)[0]}`;
  return errorResult(errorGrade, summary, error);
}

function textOf(error: unknown): string {
  if (isDiskFull(error)) {
    return "the disk is full, so the run is not stored completely. Free some space, for example in store/";
  }
  return unexpectedText(error);
}
