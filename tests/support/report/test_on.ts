/** The results of `gyre test` for a given history, without processes. */
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";
import {
  checkHistory,
  combineOutcomes,
  findHints,
} from "../../../lib/tools/runner/conclusion.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { testCommand } from "../test_command.ts";
import { endedRun, verdictLines } from "../verdict_lines.ts";
import { historyOf, type Step } from "../checkers/history.ts";
import { assertSameCausesOfTest } from "../diagnosis/oddities.ts";

/** Checks and grades operations, for a command line without `--bin`. */
export function testOn(
  args: readonly string[],
  operations: readonly Step[],
  fields: Partial<TestResult> = {},
) {
  const command = testCommand(args);
  const options = { ...command.options, seed: 4711 };
  const workload = createWorkload(options.workload, options);
  const history = historyOf(
    operations.map((one) => ({ request: workload.request(one), ...one })),
  );
  const findings = checkHistory(workload, history);
  const result: TestResult = {
    outcome: combineOutcomes(findings),
    failure: undefined,
    findings,
    hints: findHints(workload, history),
    rejections: [],
    causedFaults: [],
    warnings: {},
    pipeEvents: [],
    history,
    dataKind: workload.dataKind,
    messages: [],
    messageCount: 0,
    messagesBetweenNodes: 0,
    elapsedMs: 0,
    loadMs: 2 * history.length,
    ...fields,
  };
  assertSameCausesOfTest(result);
  const summary = diagnose(
    endedRun(result, options, { ...command, args, durationMs: 1000 }),
  );
  const lines = verdictLines(summary);
  return { result, options, summary, lines };
}
