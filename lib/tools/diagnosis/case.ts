/**
 * Builds the case of a run: the problem with which its verdict starts, the
 * operations behind that problem, and the causes that the run's messages show.
 */
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import { explainRetryLoop } from "../../testing/causes/detectors/endless_retry.ts";
import {
  createSubject,
  lookUpOperations,
  type Subject,
} from "../../testing/causes/messages/subject.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { findExit } from "./analysis/node_error.ts";
import { findFirstProblem, listProblems } from "./analysis/problems.ts";
import { selectFailed } from "./contradiction.ts";
import { findRefusals, type Refusals } from "./refusals.ts";
import { isReplicated } from "./replication.ts";
import { findOwners, type Owners } from "./owners.ts";
import { findProgramCauses } from "./program_causes.ts";
import { markCopies } from "./trail/copies.ts";
import { followTrail, NO_TRAIL, type Trail } from "./trail/trail.ts";

/**
 * A test of a program or a simulation. Its problem is its first wrong output, or
 * else its first finding or hint.
 */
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
  /** The messages that took the contradicted write to other nodes. They replace the trail. */
  copies: readonly Mark[];
  /** The calls that a service has nearly always refused, unless the run is valid, or a crash, wrong output or a cycle of locks says more. */
  refusals?: Refusals | undefined;
  /** The operation for which a node made each call, where that is certain. */
  owners: Owners;
}

/** Analyses the messages of a run. */
export function buildCase(result: TestResult): Case {
  const { history, rejections } = result;
  const subject = toSubject(result);
  const causes = listCauses(result, subject);
  const hasCrashOrWrongOutput = rejections.length > 0 ||
    findExit(result) !== undefined;
  const main = hasCrashOrWrongOutput ? undefined : findMainCause(causes);

  // The `check` is empty unless a checker has found the problem.
  const problem: Case["problem"] = { check: "", ...findFirstProblem(result) };
  const operations = lookUpOperations(
    history,
    selectFailed(problem, subject.table),
  );
  const run = { ...subject, problem, operations };

  const isExplained = hasCrashOrWrongOutput ||
    (main !== undefined && isProven(main));
  const hasFailed = result.outcome !== "valid";
  const copies = hasFailed ? markCopies(run) : [];
  const needsTrail = hasFailed && !isExplained &&
    !isReplicated({ result, copies });
  const owners = findOwners(subject.table);
  const trail = needsTrail ? followTrail(run, owners) : NO_TRAIL;
  // A loop of retries and a cycle of locks already tell of their refused calls.
  const isLoop = trail.lockCycle !== undefined || hadFlood({ causes });
  const refusals = hasFailed && !hasCrashOrWrongOutput && !isLoop
    ? findRefusals(run)
    : undefined;
  return { ...run, result, causes, main, trail, copies, refusals, owners };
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
  const kind = listCauses(result).find(isProven)?.kind;
  return kind === undefined ? undefined : ALL_RULES[kind].shrinksTo ?? kind;
}

/** Whether a run proves a kind of cause. Any run does if the kind is `undefined`. */
export function keepsCause(
  result: TestResult,
  cause: string | undefined,
): boolean {
  return cause === undefined || provenCause(result) === cause;
}

/** Whether a cause explains the failure, rather than being a hint or an observation. */
export function isProven({ kind, isOnlyObservation }: AnyCause): boolean {
  return ALL_RULES[kind].label === "Cause" && !isOnlyObservation;
}

/** Whether a cause says that the nodes sent too many messages. */
export function isFlood({ kind }: AnyCause): boolean {
  // Exactly the rules for floods show the source lines that sent the most messages.
  return ALL_RULES[kind].sourceToShow === "frequent";
}

/** Whether any cause of a run says that the nodes sent too many messages. */
export function hadFlood({ causes }: Pick<Case, "causes">): boolean {
  return causes.some(isFlood);
}

function toSubject(result: TestResult): Subject {
  const isTruncated = result.messages.length < result.messageCount;
  // A user's finding may have no kind. The cause of a later one would not fit the verdict.
  const first = listProblems(result).slice(0, 1);
  return createSubject(tableOf(result), first, { isTruncated });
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
  // look like a flood. Report a flood there only if the run has no verdict.
  const isRatioMeaningful = !isShort || outcome === "unknown";
  return causes.flatMap((cause) => {
    if (ALL_RULES[cause.kind].breaksRaft && hasOwnError(result, cause)) {
      return [];
    }
    // A rule may revise its cause, or drop it as irrelevant.
    const { weigh } = ALL_RULES[cause.kind];
    if (!weigh) return cause;
    return weigh(cause, subject, { isRatioMeaningful }) ?? [];
  });
}

/**
 * Whether a verdict leads with an error that a cause doesn't explain: wrong
 * output, or a thread that had died before.
 */
function hasOwnError(
  { rejections, threadError }: TestResult,
  { atMs }: AnyCause,
): boolean {
  return rejections.length > 0 || (threadError?.atMs ?? Infinity) < atMs;
}
