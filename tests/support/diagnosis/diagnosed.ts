/** The diagnosis of a result that a test has built or changed. */
import { testCommand } from "../test_command.ts";
import { endedRun } from "../verdict_lines.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";
import { examine } from "../../../lib/tools/diagnosis/examine.ts";

const ECHO: TestOptions = { ...testCommand(["1"]).options, seed: 1 };

export function diagnosed(result: TestResult, options = ECHO) {
  return diagnose(endedRun(result, options));
}

export function examined(result: TestResult) {
  return examine(endedRun(result, ECHO));
}
