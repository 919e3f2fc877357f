/** The notices about errors in the user's code, violations, and the end of a run. */
import type { Failure } from "../../failure.ts";
import type { Frame } from "../../frame.ts";
import type { Linked } from "../../linked.ts";
import { activeUntil } from "../../runs.ts";
import {
  codeError,
  frame,
  type Notice,
  notice,
  recipe,
  violationNotice,
  violations,
} from "../model.ts";
import { findShortfall, qualifyPass } from "../verdict.ts";

const LEAK_ADVICE: readonly Linked[] = [
  "Give each request a timeout of a few seconds. See ",
  { lesson: "leak" },
  ".",
];

/** The notice about the latest error in the user's code. */
let codeNotice: Notice | undefined;

/** Whether a notice is the one about the latest error in the user's code. */
export function isAboutCode(candidate: Notice | undefined): boolean {
  return candidate !== undefined && candidate === codeNotice;
}

/** Shows an error in the editor, and above the network. */
export function showCodeError(error: Failure): void {
  const { line, message, firstMs } = error;
  const text = line === undefined ? message : `Line ${line}: ${message}`;
  codeNotice = { tone: "bad", text };
  if (firstMs !== undefined) {
    codeNotice.details = ["It was first seen at ", { atMs: firstMs }, "."];
  }
  codeError.value = error;
  notice.value = codeNotice;
}

/** Shows the violation at the current time, unless there is a notice already. */
export function showViolationHere(): void {
  if (frame.value === undefined) return;
  const { broken, nowMs } = frame.value;
  const violation = broken.find(({ atMs }) => atMs === nowMs);
  if (violation !== undefined) notice.value ??= violationNotice(violation);
}

/**
 * Returns the notice for the end of the run. Its `ended` flag offers to extend
 * the run.
 */
export function endNotice(last: Frame): Notice {
  const [first] = violations.value;
  if (first === undefined) return { ...judgeEnd(last), ended: true };
  const { said, details, event: violation, atMs } = first;
  const broken = { tone: "bad", violation, details } as const;
  const untilMs = activeUntil(recipe.value.options);
  // The violation ended the run early, so an extended run would end there too.
  if (last.nowMs < untilMs) {
    return { ...broken, text: `This error ends the run. ${said}` };
  }
  // Don't offer to extend past a violation of the final checks, because the
  // extension would make that violation disappear.
  const ended = atMs < untilMs;
  return { ...broken, text: `Finished. ${said}`, ended };
}

/** Returns the notice for the end of a run without violations. */
function judgeEnd(last: Frame): Notice {
  const shortfall = findShortfall(last);
  if (shortfall === undefined) {
    return {
      tone: "good",
      text: `Finished: all checks passed${qualifyPass()}`,
    };
  }
  const text = `Finished. ${shortfall.text}`;
  switch (shortfall.kind) {
    case "code":
      return { tone: "bad", text };
    case "doubt":
      return { tone: "plain", text };
    case "leak":
      return { tone: "bad", text, details: LEAK_ADVICE };
  }
}
