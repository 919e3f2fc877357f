/**
 * Suggests fixes for common beginners' mistakes. The verdict already describes
 * the symptom.
 */
import { clientOf, isInternal } from "../../explain/traffic.ts";
import type { TestResult } from "../../runner/result.ts";
import { allAdvice } from "../../runtimes/runtimes.ts";
import { ErrorCode } from "../../util/errors.ts";
import { causesOfTest, problemsOf } from "../analysis/test_causes.ts";

/** Returns the lines with the fix, if the run shows one of these mistakes. */
export function beginnerMistakeLines(result: TestResult): string[] {
  const { history, faults, pipeEvents } = result;
  const { node, text: crash = "" } = pipeEvents.find(({ e }) => e === "exit") ??
    {};
  const last = result.messages.findLast((one) =>
    one.dest === node && isInternal(one) && one.arrivedUs !== undefined
  );
  const isComplaint = /\btype\b|handler/i.test(crash);
  if (last && isComplaint && !/"type"\s*:/.test(last.line)) {
    return [
      `Cause: ${last.src} sent ${node} a message without 'type'.`,
      "  Fix: put a 'type' into the body of each message.",
    ];
  }
  // If a node never answered "init", look in its log: its main loop may have
  // caught the error instead of crashing.
  const setUp = result.findings.find(({ kind }) => kind === "no-set-up");
  const [silent] = setUp?.nodes ?? [];
  const error = silent ? result.warnings[silent] ?? "" : crash;
  const [fix] = allAdvice("fixFor").flatMap((fixFor) => fixFor(error) ?? []);
  if (fix !== undefined) return [`  Fix: ${fix}.`];
  // Suggest replying first only for additions. Other requests need their result
  // before they can be answered.
  const late = history.findLast((one) =>
    clientOf(one) === faults[0]?.goneClient
  );
  const hasFix = causesOfTest(result).some(({ kind }) => kind === "late-input");
  if (late?.unanswered && late.f === "add" && !hasFix) {
    return ["  Fix: reply to the client first, and retry in the background."];
  }
  const [index] = problemsOf(result)[0]?.operations ?? [];
  // Did the node pass a service's "key does not exist" on to its client? That
  // is a mistake, except in register workloads, whose clients expect this
  // error.
  const isPassedOn = !history.some(({ f }) => f === "write" || f === "cas") &&
    history.find((one) => one.index === index)?.code ===
      ErrorCode.keyDoesNotExist;
  if (!isPassedOn && !/key ?does ?not ?exist/i.test(crash)) return [];
  return [
    "  Fix: error 20 only says that a key has no value yet: continue with an empty one, such as 0, and set 'create_if_not_exists' in cas.",
  ];
}
