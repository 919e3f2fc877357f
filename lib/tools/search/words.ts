/** The text of the verdicts of `gyre sim`. */
import { problemsOf } from "../diagnosis/analysis/problems.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { NOTHING_CUT, replicationHints } from "../diagnosis/hints.ts";
import { noteLines } from "../diagnosis/words/note.ts";
import { raceLines } from "../diagnosis/words/thread_lines.ts";
import { WORKLOADS } from "../../testing/maelstrom/workloads.ts";
import { blindSpotLine, blindSpotsOf } from "../report/text/blind_spots.ts";
import type { Frame } from "../report/text/frame.ts";
import { errorLines, otherSizeText } from "../report/text/pass_caveats.ts";
import {
  changeLines,
  differenceLines,
  problemText,
  runFrame,
} from "../report/text/short_run.ts";
import type { TestResult } from "../runner/result.ts";
import { type Race, raceKey } from "../runner/threads/races.ts";
import { plural } from "../../util/plural.ts";
import { type Beyond, crowdLines } from "./beyond_challenge.ts";
import type { Played, RunProgress } from "./engine.ts";
import { hasOnlyRaces } from "./judge.ts";
import type { SearchPlan } from "./plan.ts";
import type { Seeds } from "./seeds.ts";

/** A search that passes with fewer seeds says so. */
const ENOUGH_SEEDS = 100;

/** Everything that a search has found out about a failing seed. */
export interface Failure {
  /** The run that failed first. */
  found: Played;
  /** That run after shrinking. */
  small: Played;
  /** The run to show: `small`, or a variant that isolates a thread switch. */
  shown: Played;
  /** Whether a limit ended the shrinking. */
  isCutShort: boolean;
  /** The result of playing `small` a second time, if that was done. */
  again: TestResult | undefined;
  beyond: Beyond;
}

export function progressText(
  { passed, failed }: Seeds,
  plan: SearchPlan,
): string {
  const others = failed.length === 0 ? "" : `, ${failed.length} did not`;
  return `${passed}${ofTotal(plan)} seeds passed${others}`;
}

/** Adds the time to a step, so that the progress line moves while one run takes long. */
export function stepText(
  step: string,
  elapsedMs: number,
  slow: RunProgress | undefined,
): string {
  const seconds = `${Math.floor(elapsedMs / 1000)} s`;
  return slow
    ? `${step} (${seconds}; seed ${slow.seed} is at ${
      (slow.nowMs / 1000).toFixed(1)
    } s, ${plural(slow.messages, "message")})`
    : `${step} (${seconds})`;
}

/** Describes a search in which all seeds passed. */
export function passLines(
  last: Played,
  seeds: Seeds,
  plan: SearchPlan,
  elapsedMs: number,
): string[] {
  const { passed, requests, hints, exercised } = seeds;
  const seconds = (elapsedMs / 1000).toFixed(1);
  const { waitMs = 0 } = seeds.warmUp ?? {};
  const unchecked = uncheckedOf(last, seeds, plan);
  const who = passed === 1 ? `Seed ${last.seed}` : `All ${passed} seeds`;
  const nodeCount = last.options.nodeIds.length;
  const size = otherSizeText({ challenge: plan.challenge, nodeCount });
  return [
    `${who} passed${size} in ${seconds} s. ${requests.ok} of ${
      plural(requests.sent, "request")
    } succeeded.`,
    ...errorLines(seeds.errorReplies),
    ...plan.maxMs === Infinity ? [] : fewSeedsLines(passed, elapsedMs),
    ...waitMs > 0
      ? [
        `The nodes don't serve at once, so most seeds wait ${
          waitMs / 1000
        } s before their first request.`,
      ]
      : [],
    ...noteLines(
      [...hints.values()].sort((a, b) => a.seed - b.seed).map(
        ({ seed, text, rows = [] }) => {
          const end = rows.length > 0 ? "" : ".";
          return {
            label: "Hint",
            text: `in seed ${seed}, ${text}${end}`,
            rows,
          };
        },
      ),
    ),
    ...replicationHints(exercised).map((hint) => `Hint: ${hint}.`),
    ...exercised.cutsNothing ? [NOTHING_CUT] : [],
    ...unchecked ? [blindSpotLine(unchecked)] : [],
  ];
}

/** Lists the kinds of bugs that a search of a program could not find. */
export function uncheckedOf(
  { options }: Played,
  { coverage }: Seeds,
  { forNative }: SearchPlan,
): string[] | undefined {
  const { unchecked } = WORKLOADS[options.workload]?.create(options) ?? {};
  return coverage && blindSpotsOf(coverage, forNative, unchecked);
}

/** Warns if time has ended the search after few seeds. */
function fewSeedsLines(passed: number, elapsedMs: number): string[] {
  if (passed >= ENOUGH_SEEDS) return [];
  const minutes = Math.ceil(elapsedMs / passed * ENOUGH_SEEDS / 60e3);
  return [
    `That is little for rare bugs, which can need ${ENOUGH_SEEDS} seeds or more. For ${ENOUGH_SEEDS}, add --minutes ${minutes}.`,
  ];
}

export function noWriteText({ passed }: Seeds): string {
  const others = passed > 1 ? ` or in ${plural(passed - 1, "other seed")}` : "";
  return `no write succeeded in it${others}, so there was nothing to check`;
}

export function noVerdictLine({ seed, result }: Played): string {
  return `No verdict for seed ${seed}: ${problemText(result)}.`;
}

export function noVerdictFrame(run: Played, diagnosis: Diagnosis): Frame {
  return { opening: [noVerdictLine(run)], ...runFrame(run, diagnosis) };
}

export function failureFrame(
  failure: Failure,
  seeds: Seeds,
  plan: SearchPlan,
  diagnosis: Diagnosis,
): Frame {
  const { found, small, shown, beyond } = failure;
  const total = plan.firstSeed === 1 && !small.demands.onlyRaces
    ? ofTotal(plan)
    : "";
  const title = small.cut === found.cut ? undefined : "Smallest failing run";
  const verdict = `Seed ${small.seed}${total} fails${beyond.condition ?? ""}`;
  const opening = [
    `${verdict}: ${diagnosis.headline}.`,
    ...beyond.opening ?? [],
  ];
  if (plan.precedesTest && plan.challenge) {
    opening.push(...crowdLines(shown, plan.challenge));
  }
  const remarks = failureRemarks(failure, seeds);
  if (small.hangs) {
    return { opening: [...opening, ...remarks], isComplete: true };
  }
  const frame = runFrame(shown, diagnosis, title);
  const races = raceLines({ races: otherRaces(shown, seeds) });
  return {
    ...frame,
    opening,
    remarks: [...frame.remarks, ...races, ...remarks],
  };
}

/** Returns the facts about a failure that come from the search's other runs. */
export function failureRemarks(
  { found, small, isCutShort, again, beyond }: Failure,
  seeds: Seeds,
): string[] {
  const { passed, onlyRaced } = seeds;
  const { repeats } = small;
  return [
    ...hasOnlyRaces(small.result) && passed + onlyRaced > 1
      ? [`No other check failed in ${passed + onlyRaced} seeds.`]
      : [],
    ...askedAgainLines(small, seeds),
    ...changeLines(found.result, small.result),
    ...beyond.remarks ?? [],
    ...isCutShort
      ? ["A smaller run may exist: --shrink-seconds allows more time."]
      : [],
    ...again ? differenceLines(small.result, again) : [],
    ...repeats
      ? [
        `This run failed again in ${repeats.failed} of ${repeats.of} attempts.`,
      ]
      : [],
  ];
}

/** Rules out a slow election as the reason why no request of a type has succeeded. */
function askedAgainLines(
  { result, demands: { mustSucceed } }: Played,
  seeds: Seeds,
): string[] {
  const { periodMs = 0, succeeded = [] } = seeds.warmUp ?? {};
  const seconds = Math.round(periodMs / 1000);
  const isRefused = problemsOf(result)[0]?.kind === "none-succeeded" &&
    !succeeded.includes(mustSucceed!);
  return isRefused && seconds > 0
    ? [
      `Gyre also asked for ${seconds} s on a healthy network, in case the nodes need time to start. None succeeded.`,
    ]
    : [];
}

/** Returns the data races that only other runs of the search had. */
function otherRaces(run: Played, seeds: Seeds): Race[] {
  const { races = [] } = run.result;
  const own = new Set(races.map(raceKey));
  return [...seeds.races.values()]
    .filter((race) => !own.has(raceKey(race))).sort((a, b) => a.seed - b.seed);
}

/** Returns the words after a count of seeds, such as " of 100". */
function ofTotal({ seeds, maxMs }: SearchPlan): string {
  return seeds > 1 && maxMs === Infinity ? ` of ${seeds}` : "";
}

/** Returns the next step after virtual time has given no verdict. */
export function realTimeLine(
  commandWith: (flags: Record<string, string | undefined>) => string,
): string {
  return `To search in real time: ${
    commandWith({ date: undefined, "real-time": "" })
  }`;
}
