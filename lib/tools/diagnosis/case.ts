/** Selects the problem that a verdict starts with, and finds its causes. */
import { parseLine } from "../runner/parse_line.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { exitOf } from "./analysis/node_error.ts";
import { problemsOf } from "./analysis/problems.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { findCauses } from "../../testing/explain/causes/rules.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import { findLateInput } from "../../testing/explain/detectors/late_input.ts";
import { explainRetryLoop } from "../../testing/explain/detectors/endless_retry.ts";
import { findProgramFlood } from "../../testing/explain/detectors/storm.ts";
import type { TracedMessage } from "../../testing/explain/messages/message.ts";
import {
  createSubject,
  lookUpOperations,
  type Subject,
} from "../../testing/explain/messages/subject.ts";
import { type Owners, ownersOf } from "./owners.ts";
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
  owners: Owners;
}

export function caseOf(result: TestResult): Case {
  const { history, rejections: [rejection] } = result;
  const subject = subjectIn(result);
  const causes = causesOf(result, subject);
  const isOutweighed = rejection || exitOf(result);
  const main = isOutweighed ? undefined : mainOf(causes);
  const problem: Case["problem"] = {
    check: "",
    ...rejection ?? problemsOf(result)[0] ?? result.hints[0],
  };
  const numbers = problem.operations?.slice(0, MAX_FAILED);
  const operations = lookUpOperations(history, numbers);
  const run = { ...subject, problem, operations };
  const isExplained = result.outcome === "valid" || isOutweighed ||
    main && isProven(main);
  const owners = ownersOf(subject.table);
  const trail = isExplained ? NO_TRAIL : trailOf(run, owners);
  return { ...run, result, causes, main, trail, owners };
}

function mainOf(causes: readonly AnyCause[]): AnyCause | undefined {
  const related = causes.filter(({ kind, isUnrelated }) =>
    !isUnrelated && ALL_RULES[kind].label !== "Hint"
  );
  return related.find(({ kind }) => !ALL_RULES[kind].isLastResort) ??
    related[0];
}

/** Returns the kind of the cause that a run's messages prove. A smaller run must still show it. */
export function provenCause(result: TestResult): AnyCause["kind"] | undefined {
  return causesOf(result).find(isProven)?.kind;
}

export function isProven({ kind, isOnlyObservation }: AnyCause): boolean {
  return ALL_RULES[kind].label === "Cause" && !isOnlyObservation;
}

/** Whether a cause is one of too many messages. */
export function isFlood({ kind }: AnyCause): boolean {
  return ALL_RULES[kind].sourceToShow === "frequent";
}

export function hadFlood({ causes }: Pick<Case, "causes">): boolean {
  return causes.some(isFlood);
}

function subjectIn(result: TestResult): Subject {
  const isTruncated = result.messages.length < result.messageCount;
  return createSubject(tableOf(result), problemsOf(result), { isTruncated });
}

export function causesOf(
  result: TestResult,
  subject: Subject = subjectIn(result),
): AnyCause[] {
  const { endlessLoop, outcome, rejections, isShort } = result;
  // Wrong output or a proven failure matters more than the loop.
  if (endlessLoop && outcome === "unknown" && rejections.length === 0) {
    const cause = explainRetryLoop(endlessLoop, subject.table);
    return cause ? [cause] : [];
  }
  const { causes = programCauses(result, subject) } = result;
  // Shrinking removes requests but not background messages, so a short run can
  // look like a storm. Report a storm there only if the run has no verdict.
  const isRatioMeaningful = !isShort || outcome === "unknown";
  return causes.flatMap((cause) => {
    const { weigh } = ALL_RULES[cause.kind];
    return weigh ? weigh(cause, subject, { isRatioMeaningful }) ?? [] : cause;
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
      ? nodes[0] === node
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
  const overdue = { sentUs, line, ...parsed.message, src: nodes[0] };
  const table = tableOf({ ...result, messages: [...before, overdue] });
  const subject = createSubject(table, [], { isTruncated: whole.isTruncated });
  // The rejected line is not among the test's messages, so a cause can't show it.
  const stored = (one: TracedMessage) =>
    one === table.messages.at(-1) ? [] : whole.table.at(one.m)!;
  return [findProgramFlood(subject), findLateInput(subject)].flatMap((cause) =>
    cause ? { ...cause, messages: cause.messages.flatMap(stored) } : []
  );
}
