/**
 * Puts a search of `gyre sim` into words: its progress, and any verdict other
 * than a pass.
 */
import { listProblems } from "../diagnosis/analysis/problems.ts";
import { differenceLines, problemText } from "./short_run.ts";
import type { TestResult } from "../runner/result.ts";
import { type Race, raceKey, withoutEchoes } from "../runner/threads/races.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import type { Beyond } from "./beyond_challenge.ts";
import type { FlagChanges, Played, RunProgress } from "./engine.ts";
import { hasOnlyRaces } from "./judge.ts";
import type { SearchPlan } from "./plan.ts";
import type { Seeds } from "./seeds.ts";
import {
  createNotes,
  onlyIn,
  statementLines,
} from "../diagnosis/words/note.ts";
import { separateRacesNote } from "../diagnosis/stacks/data_race.ts";
import { findNamedError } from "../diagnosis/analysis/node_error.ts";
import { threadErrorNotes } from "../diagnosis/stacks/errors.ts";
import { fileAndLine } from "../diagnosis/words/place_words.ts";
import { sourceLine } from "../source/source_line.ts";
import type { SearchWords } from "../diagnosis/examine.ts";

/** The remark on an error in a run whose threads Gyre has paused. */
export const SWITCH_NOT_TESTED =
  "The error may need a switch between threads. --verbose tests that, which takes longer.";

/** Everything that a search has found out about a failing seed. */
export interface Failure {
  /** The run that failed first. */
  found: Played;
  /** The same run after shrinking. */
  small: Played;
  /** The run to show: `small`, or a variant that isolates a thread switch. */
  shown: Played;
  /** Whether a limit ended the shrinking. */
  isCutShort: boolean;
  /** The result of playing `small` a second time, if that was done. */
  again: TestResult | undefined;
  /** The comparison with runs within the limits of the challenge. */
  beyond: Beyond;
}

/** Returns the progress of the seeds, such as "12 of 100 seeds passed". */
export function progressText(
  { passed, failed }: Seeds,
  plan: SearchPlan,
): string {
  const others = failed.length === 0 ? "" : `, ${failed.length} did not`;
  return `${passed}${totalSuffix(plan)} seeds passed${others}`;
}

/**
 * Adds the time to a step, so that the progress line moves while one run takes
 * long.
 *
 * @param slow The progress of that run, if there is one.
 */
export function stepText(
  step: string,
  elapsedMs: number,
  slow: RunProgress | undefined,
): string {
  const seconds = `${Math.floor(elapsedMs / 1000)} s`;
  if (!slow) return `${step} (${seconds})`;
  const time = `${(slow.nowMs / 1000).toFixed(1)} s`;
  const messages = plural(slow.messages, "message");
  return `${step} (${seconds}; seed ${slow.seed} is at ${time}, ${messages})`;
}

/** Says how a seed has failed, with the node's error and its source line if it has one. */
export function earlyFailureLines({ seed, result }: Played): string[] {
  const named = findNamedError(result);
  const notes = named ? [] : threadErrorNotes(result);
  const [place] = (named ?? result.threadError)?.stack ?? [];
  const code = sourceLine(place?.file, place?.line) ?? "";
  return [
    `Seed ${seed} fails: ${problemText(result)}.`,
    ...statementLines(notes),
    ...place ? [`  ${fileAndLine(place)}  ${code}`.trimEnd()] : [],
    "Gyre is still working on the report.",
  ];
}

/** Explains that the seeds prove nothing, because no write succeeded. */
export function noWriteText({ passed }: Seeds): string {
  const others = passed > 1 ? ` or in ${plural(passed - 1, "other seed")}` : "";
  return `no write succeeded in it${others}, so there was nothing to check`;
}

/**
 * Puts a run without a verdict into words.
 *
 * @param hints Lines of advice, which follow the run's own notes.
 */
export function noVerdictWords(
  { seed, notes = [] }: Played,
  hints: readonly string[] = [],
): SearchWords {
  const remarks = onlyIn("terminal", createNotes("search", ...notes, ...hints));
  return { verdict: `No verdict for seed ${seed}`, title: "The run", remarks };
}

/** Puts a failure into words, for the terminal and the report. */
export function failureWords(
  failure: Failure,
  seeds: Seeds,
  plan: SearchPlan,
): SearchWords {
  const { small, shown, beyond } = failure;
  const { opening: comparison = [] } = beyond;
  const races = otherRaces(shown, seeds);
  const remarks = failureRemarks(failure, seeds);
  const terminalNotes = [
    ...createNotes("search", ...shown.notes ?? []),
    ...isNonEmpty(races) ? [separateRacesNote(races)] : [],
  ];
  const opening = [...comparison];
  // A run that hangs has no timeline, so its remarks go into the opening.
  if (small.hangs) opening.push(...remarks);
  return {
    verdict: failureVerdict(failure, plan),
    opening,
    title: timelineTitle(failure),
    remarks: [
      ...onlyIn("report", createNotes("search", ...comparison)),
      ...onlyIn("terminal", terminalNotes),
      ...createNotes("search", ...remarks),
    ],
  };
}

/** Returns a verdict such as "Seed 3 of 100 fails". */
function failureVerdict({ small, beyond }: Failure, plan: SearchPlan): string {
  // "3 of 100" fits only if the seed is also its position in the plan. A search
  // for data races has seeds of its own.
  const isPosition = plan.firstSeed === 1 && !small.demands.onlyRaces;
  const total = isPosition ? totalSuffix(plan) : "";
  return `Seed ${small.seed}${total} fails${beyond.condition ?? ""}`;
}

function timelineTitle({ found, small }: Failure): string | undefined {
  if (small.hangs) return undefined;
  const wasShrunk = small.cut !== found.cut;
  return wasShrunk ? "Smallest failing run" : "The run";
}

/** Returns the facts about a failure that come from the search's other runs. */
function failureRemarks(
  { small, isCutShort, again, beyond }: Failure,
  seeds: Seeds,
): string[] {
  const lines: string[] = [];
  const unbroken = seeds.passed + seeds.onlyRaced;
  if (hasOnlyRaces(small.result) && unbroken > 1) {
    lines.push(`No other check failed in ${unbroken} seeds.`);
  }
  lines.push(
    ...warmUpLines(small, seeds),
    ...beyond.remarks ?? [],
  );
  if (isCutShort) {
    lines.push("A smaller run may exist: --shrink-seconds allows more time.");
  }
  if (again) lines.push(...differenceLines(small.result, again));
  if (small.repeats) {
    const { failed, of } = small.repeats;
    lines.push(`This run failed again in ${failed} of ${of} attempts.`);
  }
  return lines;
}

/**
 * Rules out a slow election as the reason why no request of a type has
 * succeeded.
 */
function warmUpLines(
  { result, demands: { mustSucceed } }: Played,
  seeds: Seeds,
): string[] {
  if (seeds.warmUp === undefined) return [];
  const { periodMs, succeeded } = seeds.warmUp;
  const seconds = Math.round(periodMs / 1000);
  const noneSucceeded = listProblems(result)[0]?.kind === "none-succeeded";
  const succeededInWarmUp = succeeded.some((type) => type === mustSucceed);
  if (!noneSucceeded || succeededInWarmUp || seconds <= 0) return [];
  return [
    `Gyre also asked for ${seconds} s on a healthy network, in case the nodes need time to start. None succeeded.`,
  ];
}

/** Returns the data races that only other runs of the search had. */
function otherRaces(run: Played, seeds: Seeds): Race[] {
  const { races = [] } = run.result;
  const shownKeys = new Set(races.map(raceKey));
  return withoutEchoes([...seeds.races.values()], races)
    .filter((race) => !shownKeys.has(raceKey(race)))
    .sort((a, b) => a.seed - b.seed);
}

/**
 * Returns the words after a count of seeds, such as " of 100". A search with a
 * time limit has no known total.
 */
function totalSuffix({ seeds, maxMs }: SearchPlan): string {
  return seeds > 1 && maxMs === Infinity ? ` of ${seeds}` : "";
}

/** Returns the next step after virtual time has given no verdict. */
export function realTimeLine(
  commandWith: (flags: FlagChanges) => string,
): string {
  const command = commandWith({ date: undefined, "real-time": true });
  return `To search in real time: ${command}`;
}
