/**
 * Writes the verdict of a search in which all seeds passed, with its
 * reservations: the reasons why the pass proves less than it seems to.
 */
import type { Unchecked } from "../../testing/maelstrom/built_in.ts";
import { findWorkload } from "../../testing/maelstrom/workloads.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plural } from "../../util/plural.ts";
import { onlyMissing } from "../diagnosis/analysis/missing_replies.ts";
import {
  type ElectionCounts,
  findReservation,
  listReservations,
  type PassFacts,
} from "../diagnosis/analysis/reservations.ts";
import { onlyIfSlow } from "../diagnosis/analysis/slow_replies.ts";
import type { SearchWords } from "../diagnosis/examine.ts";
import { replicationHints } from "../diagnosis/hints.ts";
import {
  mainQualifier,
  sizeQualifier,
} from "../diagnosis/words/ending_words.ts";
import {
  hint,
  type Note,
  type Statement,
  uncheckedNote,
} from "../diagnosis/words/note.ts";
import { shortfallNotes } from "../diagnosis/words/remarks.ts";
import { abridgeUnchecked } from "../diagnosis/words/unchecked_words.ts";
import { describeBlindSpots, hasBlindSpot } from "./blind_spots.ts";
import type { Played } from "./engine.ts";
import type { SearchPlan } from "./plan.ts";
import type { Seeds } from "./seeds.ts";

/** A timed search that ends with fewer seeds warns that rare bugs need more. */
const ENOUGH_SEEDS = 100;

const NOTHING_CUT =
  "The partitions never cut a message, so they had no effect. They separate nodes from each other, but not from clients or services.";

const FEW_LEADER_CHANGES =
  "Gyre recognizes a leader by its heartbeats. If your nodes have one, check that it also sends them when idle, and is replaced when it is cut off.";

/** A finished search in which no seed has failed. */
export interface PassedSearch {
  /** The run of the last seed. */
  last: Played;
  seeds: Seeds;
  plan: SearchPlan;
  elapsedMs: number;
  /**
   * The way to get the race detector, if Gyre's own build has failed to add it.
   */
  raceDetectorFix: string | undefined;
}

/** The text of a pass. */
export interface Pass
  extends Required<Pick<SearchWords, "verdict" | "opening" | "reservations">> {
  /** The kinds of bugs that a search of a program could not find. */
  blindSpots: readonly string[];
}

/**
 * Puts a search whose seeds have all passed into words, with its reservations.
 */
export function describePass(search: PassedSearch): Pass {
  const hints = collectHints(search.seeds);
  const facts = collectFacts(search, hints.length);
  const reservations = listReservations(facts);
  const requirements = listUncheckedRequirements(search);
  const blindSpots = [
    ...requirements?.major ?? [],
    ...listMissingFaults(search),
    ...listMissingRestarts(search),
    ...listBlindSpots(search),
    ...requirements?.minor ?? [],
  ];
  const verdict = describeVerdict(search, reservations);
  const opening = [
    ...describeElections(search.seeds.elections, reservations),
    ...describeRestoreGap(search.last, search.seeds),
    ...listLimits(search, facts),
    ...hints,
  ];
  if (search.seeds.exercised.cutsNothing) opening.push(NOTHING_CUT);
  if (blindSpots.length > 0) {
    // Only a workload's requirements make the list long.
    const text = requirements
      ? abridgeUnchecked(blindSpots, search.plan.isVerbose)
      : joinWithAnd(blindSpots);
    opening.push(uncheckedNote(text, ["leaks"]));
  }
  return { verdict, opening, reservations, blindSpots };
}

function describeVerdict(
  { last, seeds: { passed, requests }, elapsedMs }: PassedSearch,
  reservations: Pass["reservations"],
): string {
  const subject = passed === 1 ? `Seed ${last.seed}` : `All ${passed} seeds`;
  const size = sizeQualifier(reservations);
  const time = `${(elapsedMs / 1000).toFixed(1)} s`;
  const share = `${requests.ok} of ${plural(requests.sent, "request")}`;
  const qualifier = mainQualifier(reservations);
  const verdict = `${subject} passed${size} in ${time}${qualifier}`;
  // Without a challenge, the simulator counts the requests in its own tables.
  return requests.sent === 0 ? verdict : `${verdict}. ${share} succeeded`;
}

/** Says how many leaders the election runs have tested, if there were such runs. */
export function describeElections(
  { runs, leaderChanges }: ElectionCounts,
  reservations: Pass["reservations"],
): string[] {
  if (runs === 0) return [];
  const changes = plural(leaderChanges, "change");
  const count = `Gyre forced elections in ${
    plural(runs, "seed")
  }, and saw ${changes} of leader. Errors and missing replies are normal there, and aren't listed.`;
  const areFew = findReservation(reservations, "few-leader-changes");
  return areFew ? [count, FEW_LEADER_CHANGES] : [count];
}

/** Says why no seed has restored a snapshot, if the nodes have a replica. */
export function describeRestoreGap(
  { restoreGap }: Played,
  { withoutRestore, passed }: Seeds,
): string[] {
  if (restoreGap === undefined || withoutRestore < passed) return [];
  return [`Snapshots were not checked: ${restoreGap}.`];
}

/** Lists the ways in which the seeds tested less than the user may expect. */
function listLimits(
  { seeds, elapsedMs }: PassedSearch,
  facts: PassFacts,
): Statement[] {
  const notes = shortfallNotes(facts);
  const limits: Statement[] = notes.map(({ text }) => text);
  if (seeds.unread) limits.push(describeUnreadState(seeds.unread));
  if (facts.hasFewSeeds) limits.push(describeFewSeeds(seeds.passed, elapsedMs));
  const waitMs = seeds.warmUp?.waitMs;
  if (waitMs) limits.push(describeWarmUp(waitMs));
  return limits;
}

function collectFacts(
  { last: { options }, seeds, plan }: PassedSearch,
  hintCount: number,
): PassFacts {
  const { splits, passed } = seeds;
  // In watch mode, a test follows and the search is meant to be short, so few
  // seeds need no warning.
  const isTimed = plan.maxMs !== Infinity && !plan.precedesTest;
  // Some seeds had partitions, but none of them cut the cluster in two.
  const lacksSplit = splits.has("unsplit") && !splits.has("split");
  return {
    workload: options.workload,
    challenge: plan.challenge,
    nodeCount: options.nodeIds.length,
    staleBuild: options.staleBuild,
    gap: seeds.unread?.gap,
    errorReplies: seeds.errorReplies,
    missingReplies: onlyMissing(seeds.replyCounts),
    slowReplies: onlyIfSlow(seeds.pace),
    hints: hintCount,
    hasMistake: seeds.hasMistake,
    lacksSplit: lacksSplit ? true : undefined,
    lacksRaceDetector: hasBlindSpot(seeds.coverage, "data-races"),
    elections: seeds.elections,
    hasFewSeeds: isTimed && passed < ENOUGH_SEEDS,
  };
}

function collectHints({ hints, exercised }: Seeds): Note[] {
  const bySeed = [...hints.values()].sort((a, b) => a.seed - b.seed);
  const inSeeds = bySeed.flatMap(({ seed, text, rows = [] }) => {
    const end = rows.length > 0 || text.endsWith(".") ? "" : ".";
    return hint("search", [`in seed ${seed}, ${text}${end}`, ...rows]);
  });
  const onReplication = replicationHints(exercised)
    .flatMap((text) => hint("replication", [`${text}.`]));
  return [...inSeeds, ...onReplication];
}

/** Names partitions if the nodes could have had some, but the command asks for none. */
function listMissingFaults(
  { last: { options }, seeds, plan }: PassedSearch,
): string[] {
  const { nemesis, nodeIds, workload } = options;
  const hasPartitions = nemesis.includes("partition") ||
    seeds.exercised.partitioned > 0;
  const isRefused = findWorkload(workload)?.refused?.includes("nemesis");
  if (hasPartitions || isRefused || nodeIds.length < 2) return [];
  // Without a challenge, the simulator draws its own faults, and has no --nemesis.
  if (!plan.challenge && !options.named && !options.workloadFile) return [];
  const reason = plan.challenge
    ? `challenge ${plan.challenge.id} has none`
    : "no seed had any";
  return [`partitions (${reason}: add --nemesis partition)`];
}

/** Names restarts if the nodes seem to use consensus, and none has crashed. */
function listMissingRestarts({ seeds }: PassedSearch): string[] {
  if (seeds.elections.runs === 0 || seeds.hasCrashes) return [];
  return ["restarts (if your nodes save their state, add --faults crash)"];
}

/** Returns the requirements of the workload that no seed has checked, if it lists any. */
function listUncheckedRequirements(
  { last: { options }, seeds }: PassedSearch,
): Unchecked | undefined {
  return findWorkload(options.workload)?.create(options).listUnchecked?.(
    seeds.checks,
  );
}

function listBlindSpots(
  { seeds: { coverage }, plan, raceDetectorFix }: PassedSearch,
): string[] {
  if (coverage === undefined) return [];
  const advice = { virtualTimeFix: plan.virtualTimeFix, raceDetectorFix };
  return describeBlindSpots(coverage, advice);
}

function describeUnreadState(
  { seed, gap }: NonNullable<Seeds["unread"]>,
): string {
  const nodes = joinWithAnd(gap.nodes);
  return `In seed ${seed}, the final state of ${nodes} was not checked.`;
}

function describeFewSeeds(passed: number, elapsedMs: number): string {
  const msPerSeed = elapsedMs / passed;
  const minutes = Math.ceil(msPerSeed * ENOUGH_SEEDS / 60_000);
  return `Rare bugs can need ${ENOUGH_SEEDS} seeds or more. For ${ENOUGH_SEEDS}, add --minutes ${minutes}.`;
}

function describeWarmUp(waitMs: number): string {
  const seconds = waitMs / 1000;
  return `The nodes don't serve at once, so most seeds wait ${seconds} s before their first request.`;
}
