/**
 * Builds the case of a run: the problem with which its verdict starts, the
 * operations behind that problem, and the causes that the run's messages show.
 */
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { findCauses } from "../../testing/explain/causes/rules.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import { explainRetryLoop } from "../../testing/explain/detectors/endless_retry.ts";
import { findLateInput } from "../../testing/explain/detectors/late_input.ts";
import { findProgramFlood } from "../../testing/explain/detectors/storm.ts";
import {
  createSubject,
  lookUpOperations,
  type Subject,
} from "../../testing/explain/messages/subject.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import type { Rejection } from "../runner/network.ts";
import { parseLine } from "../runner/parse_line.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { findExit } from "./analysis/node_error.ts";
import { listProblems } from "./analysis/problems.ts";
import { messageAt } from "./message_at.ts";
import { findOwners, type Owners } from "./owners.ts";
import { followTrail, NO_TRAIL, type Trail } from "./trail/trail.ts";

/** The largest number of a problem's operations that are examined. */
const MAX_FAILED = 3;

/** A run of either engine, with its first wrong output, or else its first problem or hint. */
export interface Case extends Subject {
  result: TestResult;
  /** The causes that the messages show. In a valid run, they are only risks. */
  causes: readonly AnyCause[];
  /**
   * The first cause that concerns the failed operations. It is `undefined`
   * after a crash or wrong output, because those matter more than any cause.
   */
  main: AnyCause | undefined;
  /**
   * The messages that led to a wrong result. The trail is empty in a valid run,
   * and if a crash, wrong output or a proven cause already explains the result.
   */
  trail: Trail;
  /** The operation for which a node made each call, where that is certain. */
  owners: Owners;
}

/** Analyses the messages of a run. */
export function buildCase(result: TestResult): Case {
  const { history, rejections: [rejection] } = result;
  const subject = toSubject(result);
  const causes = listCauses(result, subject);
  const hasCrashOrWrongOutput = rejection !== undefined ||
    findExit(result) !== undefined;
  const main = hasCrashOrWrongOutput ? undefined : findMainCause(causes);

  const firstProblem = rejection ?? listProblems(result)[0] ?? result.hints[0];
  const problem: Case["problem"] = { check: "", ...firstProblem };
  const indices = problem.operations?.slice(0, MAX_FAILED);
  const operations = lookUpOperations(history, indices);
  const run = { ...subject, problem, operations };

  const isExplained = hasCrashOrWrongOutput ||
    (main !== undefined && isProven(main));
  const needsTrail = result.outcome !== "valid" && !isExplained;
  const owners = findOwners(subject.table);
  const trail = needsTrail ? followTrail(run, owners) : NO_TRAIL;
  return { ...run, result, causes, main, trail, owners };
}

/**
 * Returns the first cause that concerns the failure. A cause of last resort
 * counts only if there is no other.
 */
function findMainCause(causes: readonly AnyCause[]): AnyCause | undefined {
  const related = causes.filter(({ kind, isUnrelated }) =>
    !isUnrelated && ALL_RULES[kind].label !== "Hint"
  );
  return related.find(({ kind }) => !ALL_RULES[kind].isLastResort) ??
    related[0];
}

/**
 * Returns the kind of the first cause that a run's messages prove. Shrinking
 * uses it to check that a smaller run still shows the same cause.
 */
export function provenCause(result: TestResult): AnyCause["kind"] | undefined {
  return listCauses(result).find(isProven)?.kind;
}

/** Whether a cause explains the failure, rather than being a hint or an observation. */
export function isProven({ kind, isOnlyObservation }: AnyCause): boolean {
  return ALL_RULES[kind].label === "Cause" && !isOnlyObservation;
}

/** Whether a cause says that the nodes sent too many messages. */
export function isFlood({ kind }: AnyCause): boolean {
  return ALL_RULES[kind].sourceToShow === "frequent";
}

/** Whether any cause of a run says that the nodes sent too many messages. */
export function hadFlood({ causes }: Pick<Case, "causes">): boolean {
  return causes.some(isFlood);
}

function toSubject(result: TestResult): Subject {
  const isTruncated = result.messages.length < result.messageCount;
  return createSubject(tableOf(result), listProblems(result), { isTruncated });
}

/**
 * Returns the causes that a run's messages show. The result of a simulation
 * already lists its causes.
 */
export function listCauses(
  result: TestResult,
  subject: Subject = toSubject(result),
): AnyCause[] {
  const { endlessLoop, outcome, rejections, isShort } = result;
  // An endless loop is the only cause, unless wrong output or a proven failure
  // matters more.
  if (endlessLoop && outcome === "unknown" && rejections.length === 0) {
    const cause = explainRetryLoop(endlessLoop, subject.table);
    return cause ? [cause] : [];
  }
  const causes = result.causes ?? findProgramCauses(result, subject);
  // Shrinking removes requests but not background messages, so a short run can
  // look like a storm. Report a storm there only if the run has no verdict.
  const isRatioMeaningful = !isShort || outcome === "unknown";
  return causes.flatMap((cause) => {
    const { weigh } = ALL_RULES[cause.kind];
    if (!weigh) return cause;
    return weigh(cause, subject, { isRatioMeaningful }) ?? [];
  });
}

/** Finds the causes in a test of a program. */
function findProgramCauses(result: TestResult, subject: Subject): AnyCause[] {
  const { rejections } = result;
  // Don't look for other causes if wrong output explains the failure.
  const isExplained = isNonEmpty(rejections) &&
    rejections.some((rejection) => explainsProblem(rejection, subject));
  return isExplained
    ? findOverdueCauses(rejections[0], result, subject)
    : findCauses(ALL_RULES, subject);
}

/** Whether a node's rejected output is enough to explain the run's problem. */
function explainsProblem(
  { kind, nodes, operations = [] }: Rejection,
  { problem }: Subject,
): boolean {
  // After an invalid line, the node's output is ignored, so missing messages prove nothing.
  if (kind === "invalid-output") return true;
  if (kind === "misread-output") return nodes[0] === problem.nodes?.[0];
  return operations.some((index) => index === problem.operations?.[0]);
}

/**
 * Explains a reply that was rejected because its client had timed out. It uses
 * only the messages up to that reply, because the node's later output was
 * ignored.
 */
function findOverdueCauses(
  { goneClient, nodes: [src], atUs: sentUs = 0, line }: Rejection,
  result: TestResult,
  wholeRun: Subject,
): AnyCause[] {
  if (!goneClient || result.outcome === "valid") return [];
  const parsed = parseLine(line);
  // A long line is stored only in part, and can't be parsed.
  if ("problem" in parsed) return [];
  const before = result.messages.filter((message) => message.sentUs <= sentUs);
  const overdue = { sentUs, line, ...parsed.message, src };
  const table = tableOf({ ...result, messages: [...before, overdue] });
  const subject = createSubject(table, [], {
    isTruncated: wholeRun.isTruncated,
  });

  // The rejected line is not among the test's messages, so a cause can't show it.
  const withStoredMessages = <Cause extends AnyCause>(cause: Cause): Cause => ({
    ...cause,
    messages: cause.messages
      .filter((message) => message !== table.messages.at(-1))
      .map(({ m }) => messageAt(wholeRun.table, m)),
  });
  return [findProgramFlood(subject), findLateInput(subject)]
    .filter((cause) => cause !== undefined)
    .map(withStoredMessages);
}
