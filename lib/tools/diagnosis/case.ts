/** Selects the problem that a verdict starts with, and finds its causes. */
import { parseLine } from "../runner/parse_line.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { exitOf } from "./analysis/node_error.ts";
import { problemsOf } from "./analysis/problems.ts";
import { FLOOD_RULES } from "../../testing/explain/causes/floods.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { findCauses } from "../../testing/explain/causes/rules.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import { lateInput } from "../../testing/explain/detectors/late_input.ts";
import { endlessRetry } from "../../testing/explain/detectors/endless_retry.ts";
import { floodOf } from "../../testing/explain/detectors/programs.ts";
import {
  isStore,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import {
  entriesOf,
  nameIn,
  type Subject,
  subjectOf,
  valuesOf,
} from "../../testing/explain/messages/subject.ts";
import { NO_TRAIL, type Trail, trailOf } from "./trail/trail.ts";

/** The largest number of a problem's operations that are examined. */
const MAX_FAILED = 3;

/** A run of either engine, with its first wrong output, or else its first problem or hint. */
export interface Case extends Subject {
  result: TestResult;
  /** In a valid run, these are only risks. */
  causes: readonly AnyCause[];
  /** The first cause that concerns the failed operations. A crash or wrong output matters more than any. */
  main: AnyCause | undefined;
  /** The messages that led to a wrong result. It is empty if a cause explains that. */
  trail: Trail;
}

export function caseOf(result: TestResult): Case {
  const { history, rejections: [fault] } = result;
  const problems = problemsOf(result);
  const subject = subjectIn(result);
  const causes = causesOf(result, subject);
  const isOutweighed = fault || exitOf(result);
  const related = causes.filter(({ kind, isUnrelated }) =>
    !isOutweighed && !isUnrelated && ALL_RULES[kind].label !== "Hint"
  );
  // A storm may have nothing to do with the failure.
  const main = related.find(({ kind }) => kind !== "storm") ?? related[0];
  const problem: Case["problem"] = {
    check: "",
    ...fault ?? problems[0] ?? result.hints[0],
  };
  const numbers = problem.operations?.slice(0, MAX_FAILED);
  const operations = entriesOf(history, numbers);
  const run = { ...subject, problem, operations };
  const isExplained = result.outcome === "valid" || isOutweighed ||
    main && isProven(main);
  const trail = isExplained ? NO_TRAIL : trailOf(run);
  return { ...run, result, causes, main, trail };
}

/** Returns the kind of the cause that a run's messages prove. A smaller run must still show it. */
export function provenCause(result: TestResult): AnyCause["kind"] | undefined {
  return causesOf(result, subjectIn(result)).find(isProven)?.kind;
}

function isProven({ kind, isFact }: AnyCause): boolean {
  return ALL_RULES[kind].label === "Cause" && !isFact;
}

function subjectIn(result: TestResult): Subject {
  const isTruncated = result.messages.length < result.messageCount;
  return subjectOf(tableOf(result), problemsOf(result), isTruncated);
}

function causesOf(result: TestResult, subject: Subject): AnyCause[] {
  // Wrong output or a proven failure matters more than the loop.
  if (
    result.endlessLoop && result.outcome === "unknown" &&
    result.rejections.length === 0
  ) {
    return endlessRetry(result.endlessLoop, subject.table);
  }
  const { causes = programCauses(result, subject), isShort, outcome } = result;
  // Shrinking removes requests but not background messages, so a short run can
  // look like a storm. Report a storm there only if the run has no verdict.
  const hasRatio = !isShort || outcome === "unknown";
  return causes.flatMap((cause) => {
    if (cause.kind === "storm" && !hasRatio) return [];
    const isUnrelated = concernsOthers(cause, subject);
    // Without its values, a storm can't be told from a circle.
    const isFact = isUnrelated ||
      cause.kind === "storm" && subject.table.mayEncode(cause.messages[0]!);
    const remedy = isFact && cause.kind === "storm" ? undefined : cause.remedy;
    return { ...cause, remedy, isUnrelated, isFact };
  });
}

function programCauses(result: TestResult, subject: Subject): AnyCause[] {
  const { nodes: [node] = [], operations: [operation] = [] } = subject.problem;
  // Don't look for other causes if bad output explains the failure. After an
  // invalid line, the node's output is ignored, so missing messages prove
  // nothing. Other bad output explains failures of the same node or operation.
  const isRejected = result.rejections.some(({ kind, nodes, operations }) =>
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
  const { messages, rejections } = result;
  const { goneClient: dest, nodes, atUs: sentUs = 0, line } = rejections[0]!;
  // A long line is stored only in part, and can't be parsed.
  const parsed = parseLine(line);
  if (!dest || result.outcome === "valid" || "problem" in parsed) return [];
  const before = messages.filter((one) => one.sentUs <= sentUs);
  const overdue = { sentUs, line, ...parsed.message, src: nodes![0]! };
  const table = tableOf({ ...result, messages: [...before, overdue] });
  const subject = subjectOf(table, [], whole.isTruncated);
  // The rejected line is not among the test's messages, so a cause can't show it.
  const stored = (one: TracedMessage) =>
    one === table.messages.at(-1) ? [] : whole.table.at(one.m)!;
  return [floodOf(subject), lateInput(subject)].flatMap((cause) =>
    cause ? { ...cause, messages: cause.messages.flatMap(stored) } : []
  );
}

/** Whether a cause is about repeated messages that have no key or value of the failed operations. */
function concernsOthers(cause: AnyCause, subject: Subject): boolean {
  const { kind, messages } = cause;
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
