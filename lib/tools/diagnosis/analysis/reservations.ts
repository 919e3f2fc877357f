/**
 * Finds the reservations of a test or a search that has passed. A reservation
 * is a fact that weakens the pass, such as a hint, a missing reply, or an
 * option that differs from the official challenge.
 */
import { officialValue } from "../../../testing/maelstrom/challenges.ts";
import type { Gap } from "../../../testing/maelstrom/gaps.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import type { Caveats, StaleBuild } from "../../languages/runtime.ts";
import { commonCode, type ErrorReplies, sumCounts } from "./error_replies.ts";
import { type MissingReplies, totalMissing } from "./missing_replies.ts";
import type { ReplyPace } from "./slow_replies.ts";
import type { Stuck } from "./stuck.ts";

/** A fact that weakens a pass. Users' scripts read these in `--json`. */
export type Reservation =
  | { kind: "old-build"; build: StaleBuild }
  | { kind: "stuck"; stuck: Stuck }
  | { kind: "proves-little"; gap: Gap }
  /** Memory leaks, but only if a service fails. */
  | { kind: "service-leak" }
  /** At least one of the hints shows a mistake. */
  | { kind: "mistake"; hints: number }
  /**
   * The test failed while other tests ran in parallel, and passed when it ran
   * alone.
   */
  | { kind: "unconfirmed" }
  | { kind: "missing-replies"; count: number; late: number }
  | { kind: "errors"; count: number; code: number | undefined }
  /** Slow replies have left time for only this many requests. */
  | { kind: "slow-replies"; requests: number }
  /** The hints only warn of risks. */
  | { kind: "risk"; hints: number }
  | { kind: "unjudged-limit" }
  | { kind: "no-race-detector" }
  | { kind: "no-split" }
  /** The runs that force elections have seen hardly any. */
  | { kind: "few-leader-changes"; count: number }
  | { kind: "few-seeds" }
  | { kind: "other-size"; nodes: number; official: number }
  | { kind: "changed-options"; flags: readonly string[] };

/**
 * The rank of each kind, where 0 is the most important. Signs of a bug rank
 * above conditions that the run has not tried.
 */
const RANKS: Readonly<Record<Reservation["kind"], number>> = {
  "old-build": 0,
  "stuck": 1,
  "proves-little": 2,
  "service-leak": 3,
  "mistake": 4,
  "unconfirmed": 5,
  "missing-replies": 6,
  "few-leader-changes": 7,
  "errors": 8,
  "slow-replies": 9,
  "risk": 10,
  "unjudged-limit": 11,
  "no-race-detector": 12,
  "no-split": 13,
  "few-seeds": 14,
  "other-size": 15,
  "changed-options": 16,
};

/** An election run cuts off a dozen leaders. Fewer changes per run are hardly any. */
const MIN_LEADER_CHANGES_PER_RUN = 2;

/** The election runs of a search. */
export interface ElectionCounts {
  runs: number;
  leaderChanges: number;
}

/**
 * The facts from which reservations follow. A test takes them from its
 * `Summary`, and a search adds them up over its seeds.
 */
export interface PassFacts extends Pick<Caveats, "staleBuild"> {
  workload: string;
  /** The challenge, with the names of the options that the user has changed. */
  challenge: { id: string; changed: readonly string[] } | undefined;
  nodeCount?: number;
  /** A node that stopped answering, although no check failed. */
  stuck?: Stuck | undefined;
  /** Evidence that the checks lacked, such as a final read. */
  gap?: Gap | undefined;
  errorReplies?: readonly ErrorReplies[] | undefined;
  missingReplies?: readonly MissingReplies[] | undefined;
  /** Set if slow replies have cost most of the requests. */
  slowReplies?: ReplyPace | undefined;
  /**
   * Set if a missed limit was ignored, because the test's options inflate the
   * figure.
   */
  inflated?: object | undefined;
  /** Set if no partition cut the cluster in two. */
  lacksSplit?: true | undefined;
  /** The number of hints. */
  hints: number;
  /** Whether one of the hints shows a mistake. */
  hasMistake: boolean;
  /** Only for a search: whether it could not detect data races. */
  lacksRaceDetector?: boolean;
  /**
   * Only for a search: whether its time allowed too few seeds for rare bugs.
   */
  hasFewSeeds?: boolean;
  /** Only for a search. */
  elections?: ElectionCounts;
}

/** Sorts the most important reservation to the front. */
export function byImportance(a: Reservation, b: Reservation): number {
  return RANKS[a.kind] - RANKS[b.kind];
}

/** Returns the reservations that apply to passes and failures alike. */
export function listBuildWarnings(
  { staleBuild: build }: Pick<Caveats, "staleBuild">,
): Reservation[] {
  return build ? [{ kind: "old-build", build }] : [];
}

/** Returns the reservations of a pass, by importance. */
export function listReservations(facts: PassFacts): Reservation[] {
  const { stuck, gap, slowReplies, hints, hasMistake } = facts;
  const reservations = [
    ...listBuildWarnings(facts),
    ...forMissingReplies(facts.missingReplies),
    ...forErrors(facts.workload, facts.errorReplies),
    ...forChallenge(facts),
    ...forElections(facts.elections),
  ];
  if (stuck) reservations.push({ kind: "stuck", stuck });
  if (gap) reservations.push({ kind: "proves-little", gap });
  if (slowReplies) {
    reservations.push({ kind: "slow-replies", requests: slowReplies.sent });
  }
  if (hints > 0) {
    reservations.push({ kind: hasMistake ? "mistake" : "risk", hints });
  }
  if (facts.inflated) reservations.push({ kind: "unjudged-limit" });
  if (facts.lacksRaceDetector) reservations.push({ kind: "no-race-detector" });
  if (facts.lacksSplit) reservations.push({ kind: "no-split" });
  if (facts.hasFewSeeds) reservations.push({ kind: "few-seeds" });
  return reservations.sort(byImportance);
}

/** Returns the reservation of one kind, if there is one. */
export function findReservation<Kind extends Reservation["kind"]>(
  reservations: readonly Reservation[],
  kind: Kind,
): Extract<Reservation, { kind: Kind }> | undefined {
  type Wanted = Extract<Reservation, { kind: Kind }>;
  return reservations.find((item): item is Wanted => item.kind === kind);
}

function forElections(elections: ElectionCounts | undefined): Reservation[] {
  if (elections === undefined) return [];
  const { runs, leaderChanges: count } = elections;
  const areFew = count < MIN_LEADER_CHANGES_PER_RUN * runs;
  return areFew ? [{ kind: "few-leader-changes", count }] : [];
}

function forMissingReplies(
  missing: readonly MissingReplies[] = [],
): Reservation[] {
  if (missing.length === 0) return [];
  return [{ kind: "missing-replies", ...totalMissing(missing) }];
}

/**
 * Returns a reservation for error replies, except for the errors that the
 * workload expects from a correct node.
 */
function forErrors(
  workload: string,
  replies: readonly ErrorReplies[] = [],
): Reservation[] {
  const expectedErrors = findWorkload(workload)?.expectedErrors ?? [];
  const errors = replies.filter(({ code }) =>
    code === undefined || !expectedErrors.includes(code)
  );
  if (errors.length === 0) return [];
  return [{
    kind: "errors",
    count: sumCounts(errors),
    code: commonCode(errors),
  }];
}

/**
 * Returns a reservation for each way in which a run differs from the official
 * challenge.
 */
function forChallenge({ challenge, nodeCount }: PassFacts): Reservation[] {
  if (challenge === undefined) return [];
  const reservations: Reservation[] = [];
  const official = officialValue(challenge.id, "node-count");
  if (nodeCount !== undefined && nodeCount !== official) {
    reservations.push({ kind: "other-size", nodes: nodeCount, official });
  }
  if (challenge.changed.length > 0) {
    reservations.push({ kind: "changed-options", flags: challenge.changed });
  }
  return reservations;
}
