/** The diagnosis of a result that a test has built or changed. */
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { SHORT_GRADING } from "../../../lib/tools/search/record.ts";
import { testCommand } from "../../support/test_command.ts";

export function diagnosed(
  result: TestResult,
  options: TestOptions = { ...testCommand(["1"]).options, seed: 1 },
) {
  return diagnose(result, options, SHORT_GRADING, 0);
}
