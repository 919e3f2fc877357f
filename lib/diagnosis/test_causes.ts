/** Finds the causes in the result of either engine. */
import { parseLine } from "../runner/envelope.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { exitOf } from "./analysis/node_error.ts";
import { problemsOf } from "./analysis/problems.ts";
import { FLOOD_RULES } from "./causes/floods.ts";
import { ALL_RULES } from "./causes/programs.ts";
import { findCauses } from "./causes/rules.ts";
import type { AnyCause } from "./detectors/cause.ts";
import { lateInput } from "./detectors/late_input.ts";
import { floodOf } from "./detectors/programs.ts";
import { isStore, type TracedMessage } from "./messages/message.ts";
import {
  nameIn,
  type Subject,
  subjectOf,
  valuesOf,
} from "./messages/subject.ts";

/** Returns the causes of a test's first problem, or the risks of a valid one. */
export function causesOfTest(result: TestResult): AnyCause[] {
  const subject = subjectOfTest(result);
  const { causes = programCauses(result, subject), isShort, outcome } = result;
  // Shrinking removes requests but not background messages, so a short run can
  // look like a storm. Report a storm there only if the run has no verdict.
  const hasRatio = !isShort || outcome === "unknown";
  return causes.filter(({ kind }) => hasRatio || kind !== "storm").map(
    (cause) => {
      if (!isUnrelated(cause, subject)) return cause;
      const remedy = cause.kind === "storm" ? undefined : cause.remedy;
      return { ...cause, remedy, isUnrelated: true };
    },
  );
}

export function subjectOfTest(result: TestResult): Subject {
  const { history, messages, messageCount } = result;
  const isTruncated = messages.length < messageCount;
  return subjectOf(tableOf(result), history, problemsOf(result), isTruncated);
}

/** Returns the first cause that concerns the failed operations. A crash or wrong output matters more than any. */
export function mainCauseOf(
  result: TestResult,
  causes: readonly AnyCause[],
): AnyCause | undefined {
  if (result.faults.length > 0 || exitOf(result)) return undefined;
  const related = causes.filter(({ kind, isUnrelated }) =>
    ALL_RULES[kind].label !== "Hint" && !isUnrelated
  );
  // A storm may have nothing to do with the failure.
  return related.find(({ kind }) => kind !== "storm") ?? related[0];
}

function programCauses(result: TestResult, subject: Subject): AnyCause[] {
  const { nodes: [node] = [], operations: [operation] = [] } = subject.problem;
  // Don't look for other causes if bad output explains the failure. After an
  // invalid line, the node's output is ignored, so missing messages prove
  // nothing. Other bad output explains failures of the same node or operation.
  const isRejected = result.faults.some(({ kind, nodes, operations }) =>
    kind === "invalid-output" ||
    (kind === "misread-output"
      ? nodes![0] === node
      : operations?.includes(operation!))
  );
  return isRejected
    ? overdueCauses(result, subject)
    : findCauses(ALL_RULES, subject);
}

/**
 * Explains a reply that was rejected because its client had timed out. It uses
 * only the messages up to that reply, because the node's later output was
 * ignored.
 */
function overdueCauses(result: TestResult, whole: Subject): AnyCause[] {
  const { history, messages, faults } = result;
  const { goneClient: dest, nodes, atUs: sentUs = 0, line } = faults[0]!;
  // A long line is stored only in part, and can't be parsed.
  const parsed = parseLine(line);
  if (!dest || result.outcome === "valid" || "problem" in parsed) return [];
  const before = messages.filter((one) => one.sentUs <= sentUs);
  const overdue = { sentUs, line, ...parsed.message, src: nodes![0]! };
  const table = tableOf({ ...result, messages: [...before, overdue] });
  const subject = subjectOf(table, history, [], whole.isTruncated);
  // The rejected line is not among the test's messages, so a cause can't show it.
  const stored = (one: TracedMessage) =>
    one === table.messages.at(-1) ? [] : whole.table.at(one.m)!;
  return [floodOf(subject), lateInput(subject)].flatMap((cause) =>
    cause ? { ...cause, messages: cause.messages.flatMap(stored) } : []
  );
}

/** Whether a cause is about repeated messages that have no key or value of the failed operations. */
function isUnrelated({ kind, messages }: AnyCause, subject: Subject): boolean {
  const { operations, table } = subject;
  if (!(kind in FLOOD_RULES) || operations.length === 0) return false;
  // A circle delays all replies. A storm can delay one, but doesn't show why it is wrong.
  const isLate = operations[0]!.unanswered;
  if (kind === "circle" && isLate) return false;
  if (kind === "storm" && !isLate) return true;
  const [first] = messages as [TracedMessage];
  const name = isStore(first.dest) ? nameIn(first) : undefined;
  return name === undefined
    ? !valuesOf(subject).some((value) => table.carries(first, value))
    : !operations.some(({ key, value }) =>
      `${key}` === name || Object.hasOwn(Object(value), name)
    );
}
