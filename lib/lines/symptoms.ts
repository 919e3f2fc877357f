/** Decides which lines a failure needs, and whether a repeat has failed in the same way. */
import type { FindingKind } from "../checkers/facts.ts";
import type { Route } from "../diagnosis/messages/spread.ts";
import { STORM_PER_REQUEST } from "../diagnosis/detectors/storm.ts";
import { mainCauseOf } from "../diagnosis/blame.ts";
import type { Summary } from "../diagnosis/summary.ts";
import {
  causesOfTest,
  messagesPerRequest,
  problemsOf,
} from "../diagnosis/test_causes.ts";
import { natureOf } from "../report/text/short_run.ts";
import type { SentMessage } from "../runner/network.ts";
import { isNeverAnswered } from "../runner/resend.ts";
import type { TestResult } from "../runner/result.ts";
import { groupBy } from "../util/group_by.ts";

/** The problems in which something has failed to happen. */
const OMISSIONS: readonly (FindingKind | undefined)[] = [
  "missing-values",
  "kept-callback",
  "wrong-sum",
  "disagreement",
  "stale-read",
  "none-succeeded",
];

export interface Symptoms {
  /** Runs that fail in the same way have the same key. */
  key: string;
  /** Whether the nodes sent too many messages. */
  isFlood?: boolean;
  /** Whether something has failed to happen. */
  isOmission?: boolean;
  /** Whether that is the removal of a callback. */
  keepsCallback?: boolean;
  /** The node that has stopped answering. */
  silent?: string;
  /** The route of the slowest value, if that has missed a limit. */
  slowest?: Route | undefined;
}

/** Returns `undefined` if the run shows no mistake of a node. */
export function symptomsOf(
  result: TestResult,
  summary: Summary,
): Symptoms | undefined {
  const { outcome, faults, hints, looping } = result;
  const missed = summary.limits.filter(({ met, doubtful }) =>
    !met && !doubtful
  );
  if (missed.length > 0) {
    return missed.some(({ figure }) => figure === "messagesPerOperation")
      ? { key: "message limit", isFlood: true }
      : { key: "latency limit", slowest: summary.traffic?.slowest };
  }
  if (!summary.stuck && (summary.passed || summary.undecided)) return undefined;
  const { kind: cause } = mainCauseOf(result) ?? {};
  const [problem] = outcome === "valid" ? hints : problemsOf(result);
  const isCutShort = outcome === "unknown" && !problem;
  if (
    outcome !== "valid" && (cause === "storm" || cause === "circle") ||
    isCutShort && messagesPerRequest(result) >= STORM_PER_REQUEST
  ) {
    return { key: "flood", isFlood: true };
  }
  if (faults.length > 0) return { key: natureOf(result) };
  if (isCutShort && looping) return { key: "silence", silent: looping };
  const silent = summary.stuck?.nodes[0] ?? silentNode(result);
  // Other causes mean that the node did reply, but in the wrong way.
  if (
    silent && [undefined, "waiting", "silent", "operations"].includes(cause)
  ) {
    return { key: "silence", silent: looping ?? silent, isOmission: !looping };
  }
  if (problem === undefined || problem.kind === "unchecked") return undefined;
  const isOmission = !silent && cause !== "stale-read" &&
    OMISSIONS.includes(problem.kind);
  const stuck = result.history.find((one) => one.final && isNeverAnswered(one));
  return {
    key: `${problem.kind} ${cause} ${natureOf(result)}`,
    isOmission,
    keepsCallback: problem.kind === "kept-callback",
    ...stuck && !silent && { silent: stuck.node },
  };
}

/** Whether a run had a flood. In real time, a flood ends in all kinds of failures, but virtual time stops it early. */
export function hadFlood(result: TestResult): boolean {
  return causesOfTest(result).some(({ kind }) =>
    kind === "storm" || kind === "circle"
  );
}

function silentNode(result: TestResult): string | undefined {
  const [{ kind, nodes, operations } = {}] = problemsOf(result);
  if (kind === "no-set-up") return nodes?.[0];
  return result.history.find(({ index, final, unanswered }) =>
    unanswered && (kind === "no-final-read" ? final : index === operations?.[0])
  )?.node;
}

/** Whether a verdict already has the lines of a crash, a race, a deadlock or a loop. */
export function hasLines(result: TestResult, { silent }: Symptoms): boolean {
  const { pipeEvents, threadSwitch, threadError, looping, stacks = [] } =
    result;
  const isShown = stacks.some(({ node, waits, threads, running = threads }) =>
    node === silent &&
    (node === looping ? running.length > 0 : waits.some(({ isLock }) => isLock))
  );
  return isShown || threadSwitch?.place !== undefined ||
    silent !== undefined && silent === threadError?.node ||
    problemsOf(result)[0]?.kind === "data-race" ||
    // Gyre itself ends a node that loops.
    pipeEvents.some(({ e }) => e === "exit") && looping === undefined;
}

/**
 * Compares two runs. They are the same if everybody sent the same messages in the same
 * order, and the same ones were lost. Their times may differ.
 *
 * @returns For each message of the first run, its number in the second; `undefined` if the runs differ.
 */
export function matchMessages(
  first: TestResult,
  second: TestResult,
): number[] | undefined {
  const [ours, theirs] = [first, second].map(({ setUp = [], messages }) =>
    setUp.concat(messages)
  ) as [SentMessage[], SentMessage[]];
  if (ours.length !== theirs.length) return undefined;
  const bySender = groupBy([...theirs.keys()].reverse(), (m) => theirs[m]!.src);
  const numbers = ours.map(({ src }) => bySender.get(src)?.pop() ?? -1);
  // The network numbers all messages, and that id comes first.
  const contentOf = ({ line, lost }: SentMessage) =>
    lost + line.slice(line.indexOf('"src"'));
  return numbers.every((m, i) =>
      m !== -1 && contentOf(ours[i]!) === contentOf(theirs[m]!)
    )
    ? numbers
    : undefined;
}
