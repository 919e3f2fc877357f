/** Made-up results of commands. */
import {
  type CheckResult,
  plainResult,
} from "../../lib/tools/report/terminal/command_result.ts";
import type { Grade } from "../../lib/tools/diagnosis/analysis/ending.ts";

/** Returns the result of a run whose summary and only line are its grade. */
export function resultWith(
  grade: Grade,
  changes: Partial<CheckResult> = {},
): CheckResult {
  return {
    ...plainResult(grade, grade, [grade]),
    kind: "check",
    json: {},
    repeat: undefined,
    stored: undefined,
    nodeError: undefined,
    ...changes,
  };
}

export function storedIn(directory: string) {
  return { directory, path: directory, files: undefined, nextSteps: undefined };
}
