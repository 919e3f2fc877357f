/** The diagnosis of a result that a test has built or changed. */
import { diagnose } from "../../lib/diagnosis/diagnose.ts";
import type { TestOptions } from "../../lib/runner/options.ts";
import type { TestResult } from "../../lib/runner/result.ts";
import { SHORT_GRADING } from "../../lib/search/record.ts";
import { testCommand } from "../support/test_command.ts";

export function diagnosed(
  result: TestResult,
  options: TestOptions = { ...testCommand(["1"]).options, seed: 1 },
) {
  return diagnose(result, options, SHORT_GRADING, 0);
}
