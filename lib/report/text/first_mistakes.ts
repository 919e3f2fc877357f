/** Advice on four mistakes of beginners. The problem's text says what happened. */
import { clientOf, isInternal } from "../../explain/traffic.ts";
import type { TestResult } from "../../runner/result.ts";
import { allAdvice } from "../../runtimes/runtimes.ts";
import { ErrorCode } from "../../util/errors.ts";
import { causesOfTest, problemsOf } from "../analysis/test_causes.ts";

/** Returns the lines with the fix, if a run shows one of them. */
export function firstMistakeLines(result: TestResult): string[] {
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
  // A main loop may catch an error, and so never get to read "init".
  const setUp = result.findings.find(({ kind }) => kind === "no-set-up");
  const [silent] = setUp?.nodes ?? [];
  const error = silent ? result.warnings[silent] ?? "" : crash;
  const [fix] = allAdvice("fixFor").flatMap((fixFor) => fixFor(error) ?? []);
  if (fix !== undefined) return [`  Fix: ${fix}.`];
  // Only an addition can be answered before its work is done.
  const late = history.findLast((one) =>
    clientOf(one) === faults[0]?.goneClient
  );
  const hasFix = causesOfTest(result).some(({ kind }) => kind === "late-input");
  if (late?.unanswered && late.f === "add" && !hasFix) {
    return ["  Fix: reply to the client first, and retry in the background."];
  }
  const [index] = problemsOf(result)[0]?.operations ?? [];
  // Clients of registers expect this error.
  const isPassedOn = !history.some(({ f }) => f === "write" || f === "cas") &&
    history.find((one) => one.index === index)?.code ===
      ErrorCode.keyDoesNotExist;
  if (!isPassedOn && !/key ?does ?not ?exist/i.test(crash)) return [];
  return [
    "  Fix: error 20 only says that a key has no value yet: continue with an empty one, such as 0, and set 'create_if_not_exists' in cas.",
  ];
}
