/** Runs a task once, and turns an error into a result. */
import { LateError } from "../../tools/report/terminal/command_result.ts";
import { isDiskFull } from "../../tools/report/store/store.ts";
import { type Flags, UsageError } from "../../util/command_line.ts";
import { unexpectedText } from "../../tools/report/terminal/unexpected_error.ts";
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

function textOf(error: unknown): string {
  if (isDiskFull(error)) {
    return "the disk is full, so the run is not stored completely. Free some space, for example in store/";
  }
  return unexpectedText(error);
}
