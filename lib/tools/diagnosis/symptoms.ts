/** Decides which lines a failure needs, and whether a repeat has failed in the same way. */
import type { FindingKind } from "../../testing/checkers/facts.ts";
import { isNeverAnswered } from "../runner/resend.ts";
import { SAMPLES_CHECK } from "../runner/samples/workload_samples.ts";
import { natureOf, problemsOf, silentNode } from "./analysis/problems.ts";
import { firstStuck, lockWaitsOf } from "./analysis/stuck.ts";
import type { Summary } from "./analysis/summary.ts";
import type { Case } from "./case.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { STORM_PER_REQUEST } from "../../testing/explain/detectors/storm.ts";

/** The problems in which something has failed to happen. */
const OMISSIONS: readonly (FindingKind | undefined)[] = [
  "missing-values",
  "kept-callback",
  "wrong-sum",
  "stale-read",
  "none-succeeded",
];

export interface Symptoms {
  /** Runs that fail in the same way have the same key. */
  key: string;
  /** For a wrong result: the key that the run would have if its messages showed no cause. */
  unexplainedKey?: string;
  /** Whether the nodes sent too many messages. */
  isFlood?: boolean;
  /** Whether something may have failed to happen, such as a retry, or the check that ends a flood. */
  isOmission?: boolean;
  /** Whether that is the removal of a callback. */
  keepsCallback?: boolean;
  /** The node that has stopped answering. */
  silent?: string;
  /** Whether a thread of that node waits for a lock. */
  waitsForLock?: boolean;
  /** Whether a value has spread too slowly. */
  isSlow?: boolean;
}

/** Returns `undefined` if the run shows no mistake of a node. */
export function symptomsOf(run: Case, summary: Summary): Symptoms | undefined {
  const { result, problem, main: cause } = run;
  const { outcome, rejections, looping } = result;
  const missed = summary.limits.filter(({ met, doubtful }) =>
    !met && !doubtful
  );
  if (missed.length > 0) {
    return missed.some(({ figure }) => figure === "messagesPerOperation")
      ? { key: "message limit", isFlood: true }
      : { key: "latency limit", isSlow: true };
  }
  if (!summary.stuck && (summary.passed || summary.undecided)) return undefined;
  const code = cause ? ALL_RULES[cause.kind].sourceToShow : "stuck";
  const isCutShort = outcome === "unknown" && problemsOf(result).length === 0;
  if (
    code === "frequent" ||
    isCutShort && run.table.messagesPerRequest >= STORM_PER_REQUEST
  ) {
    return { key: "flood", isFlood: true, isOmission: true };
  }
  if (rejections.length > 0) return { key: natureOf(result) };
  if (isCutShort && looping) return { key: "silence", silent: looping };
  const silent = summary.stuck?.nodes[0] ?? silentNode(result);
  // Other causes mean that the node did reply, but in the wrong way.
  if (silent && code === "stuck") {
    return {
      key: "silence",
      silent: looping ?? silent,
      isOmission: !looping,
      waitsForLock: !looping && lockWaitsOf(result, silent) !== undefined,
    };
  }
  if (!problem.check || problem.kind === "unchecked") return undefined;
  // Observers follow only the nodes on the network.
  if (problem.check === SAMPLES_CHECK) return undefined;
  const isOmission = !silent && code !== "senders" &&
    OMISSIONS.includes(problem.kind);
  const stuck = result.history.find((one) => one.final && isNeverAnswered(one));
  const locked = lockWaitsOf(result, firstStuck(result)?.node);
  const unexplainedKey = `${problem.kind} ${natureOf(result)}`;
  const isUnexplained = cause && ALL_RULES[cause.kind].label === undefined;
  return {
    key: isUnexplained ? unexplainedKey : `${cause?.kind} ${unexplainedKey}`,
    unexplainedKey,
    isOmission,
    keepsCallback: problem.kind === "kept-callback",
    ...stuck && !silent &&
      { silent: locked?.node ?? stuck.node, waitsForLock: !!locked },
  };
}

/**
 * Whether two runs fail in the same way. Whether the messages prove a cause
 * depends on the example, so only two different causes tell runs apart.
 */
export function areAlike(one: Symptoms, other: Symptoms): boolean {
  return one.key === other.key || one.key === other.unexplainedKey ||
    other.key === one.unexplainedKey;
}
