/**
 * Combines the results of a leak check into a verdict. The check asks several
 * questions, such as "do lost messages leave memory behind?", and each question
 * has a run of its own. A site is a place that holds memory, usually a source
 * line. A run is clear if it has ruled out a leak. Lingering memory is memory
 * that a node frees, but only long after a message was lost.
 */
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import type { LeakyLibrary } from "../../languages/runtime.ts";
import type { LeakOptions } from "../sample.ts";
import type {
  ByLine,
  GrownSite,
  LineResult,
  NoLeak,
  NoVerdict,
} from "../verdict.ts";
import { estimateEntries } from "./entries.ts";
import { dataSites, grownSites, stuckSites } from "./grown_sites.ts";
import { lingeringLeak, measureLeak } from "./leak.ts";
import { leakyLibraryOf } from "./probes.ts";
import type { QuestionRun } from "./question_run.ts";
import { isAboutReplies, type Question } from "./questions.ts";
import { countEvents, hasLostMessages, type Span, spanOf } from "./samples.ts";
import { boundPerEvent } from "./sensitivity.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

/** The result of a leak check, without the nodes' log. */
export type Conclusion = Omit<LineResult, "log">;

/**
 * Combines the answers to all questions into one verdict.
 *
 * @param endReason The reason why the check ended early, if it did.
 */
export function conclude(
  runs: readonly QuestionRun[],
  endReason: NoVerdict | undefined,
  options: LeakOptions,
): Conclusion {
  const shown = chooseShownRun(runs);
  const span = spanOf(shown?.samples ?? []);
  const facts = collectFacts(runs, shown, options);
  const samples = runs.flatMap((run) => run.samples);
  if (shown?.judgement.state === "leak" && span) {
    return { samples, ...concludeLeak(shown, span, facts, options) };
  }
  const conclusion = concludeLingering(runs, facts, options) ??
    concludeWithoutLeak(runs, shown, endReason, facts);
  return { samples, ...conclusion };
}

/** Returns the run with a leak, or else one with growing sites, or else any that is not clear. */
function chooseShownRun(runs: readonly QuestionRun[]): QuestionRun | undefined {
  const unclear = runs.filter(({ judgement }) => judgement.state !== "clear");
  return unclear.find(({ judgement }) => judgement.state === "leak") ??
    unclear.find(({ judgement }) => judgement.sites.length > 0) ?? unclear[0];
}

function findRun(
  runs: readonly QuestionRun[],
  wanted: Question,
): QuestionRun | undefined {
  return runs.find(({ question }) => question === wanted);
}

/**
 * Reports lingering memory as a leak, if the test limits the lifetime of callbacks.
 *
 * Promise: In the callback exercise, each callback is gone after 3 s.
 * Source: docs/solutions/callback-exercise.md#the-callback-exercise
 */
function concludeLingering(
  runs: readonly QuestionRun[],
  facts: ByLine,
  { load }: LeakOptions,
): Pick<Conclusion, "verdict" | "byLine"> | undefined {
  const lingering = findRun(runs, "lost")?.lingering;
  const limitsLifetime = load.leakLoad.maxCallbackLifetimeMs !== undefined;
  if (!lingering || !limitsLifetime) return undefined;
  return {
    verdict: lingeringLeak(lingering),
    byLine: { ...facts, question: "lost", sites: lingering.sites, lingering },
  };
}

/** Concludes a check that has found no leak. It passes only if it ran to its end, and all runs are clear. */
function concludeWithoutLeak(
  runs: readonly QuestionRun[],
  undecided: QuestionRun | undefined,
  endReason: NoVerdict | undefined,
  facts: ByLine,
): Pick<Conclusion, "verdict" | "byLine"> {
  const withLoss = findRun(runs, "lost");
  const verdict = endReason ??
    (undecided ? explainUndecided(undecided) : judgePass(runs));
  const data = withLoss && verdict.verdict === "no-leak"
    ? dataSites(withLoss.samples)
    : [];
  const lingering = withLoss?.lingering;
  return { verdict, byLine: { ...facts, lingering, data } };
}

/**
 * Collects the facts that each kind of verdict reports.
 *
 * @param shown The run whose sites the verdict lists.
 */
function collectFacts(
  runs: readonly QuestionRun[],
  shown: QuestionRun | undefined,
  options: LeakOptions,
): ByLine {
  const facts = {
    nodes: options.nodeIds.length,
    deadlineMs: deadlineOf(options),
    isRealTime: !options.pace,
    silencesServices: options.silencesServices,
    cleared: runs.filter(({ judgement }) => judgement.state === "clear")
      .map(({ question }) => question),
  };
  if (!shown) return { ...facts, sites: [] };
  const span = spanOf(shown.samples);
  const sites = span ? grownSites(shown.judgement.sites, span) : [];
  return { ...facts, question: shown.question, sites };
}

/**
 * Reports the sites that have kept growing in one of the questions.
 *
 * Promise: Without new data, no memory keeps growing in a healthy cluster,
 * after lost messages, in an outage, or with late or repeated replies.
 * Source: docs/solutions/gyre-leaks.md#what-gyre-tries
 */
function concludeLeak(
  run: QuestionRun,
  span: Span,
  facts: ByLine,
  { silencesServices }: LeakOptions,
): Pick<Conclusion, "verdict" | "byLine" | "library"> {
  const leak = measureLeak(run, span, facts.sites);
  const followsFaults = leak.per === "message" || leak.needsLoss;
  if (silencesServices && followsFaults) leak.needsSilentService = true;
  const library = findBlamedLibrary(run.question, facts.sites);
  const byLine = { ...facts };
  // The number of entries helps the reader to rule out a large table with a
  // limit. A library with a known leak has no limit.
  if (!library) byLine.entries = estimateEntries(run.judgement.sites, span.to);
  if (leak.needsLoss) byLine.stuck = stuckSites(run.samples);
  const verdict = { ...leak, usesGoLibrary: library?.language === "Go" };
  return { verdict, byLine, library };
}

/**
 * Finds a library with a known leak among the growing sites. If the leak comes
 * from lost messages, the library may be at any site. Otherwise the library
 * must be at the first site, since a few leaked callbacks may be unrelated to
 * the main growth.
 */
function findBlamedLibrary(
  question: Question,
  sites: readonly GrownSite[],
): LeakyLibrary | undefined {
  // A library's known leak needs a reply that never comes.
  if (isAboutReplies(question)) return undefined;
  const suspects = question === "lost" ? sites : sites.slice(0, 1);
  return suspects.map(leakyLibraryOf).find((library) => library !== undefined);
}

/** Returns the reason why a question has ended without an answer. */
export function explainUndecided({ judgement }: QuestionRun): NoVerdict {
  const reason = judgement.state === "like-data" ? "like-data" : "too-few";
  return { verdict: "unknown", reason };
}

/** Returns the verdict of a check in which nothing has grown. */
function judgePass(runs: readonly QuestionRun[]): NoLeak | NoVerdict {
  const samplesOf = (question: Question) =>
    findRun(runs, question)?.samples ?? [];
  const lastHealthy = samplesOf("healthy").at(-1);
  // The pass quotes the run with losses. If that run lost nothing, it quotes the
  // healthy run, provided there is one.
  const quotesLosses = !lastHealthy || hasLostMessages(samplesOf("lost"));
  const samples = samplesOf(quotesLosses ? "lost" : "healthy");
  // Nodes that have stopped answering don't grow either, so that is not a pass.
  const isSilent = lastHealthy !== undefined &&
    lastHealthy.replies < THRESHOLDS.most * lastHealthy.requests;
  if (isSilent || !isNonEmpty(samples)) {
    return { verdict: "unknown", reason: "too-few" };
  }
  const last = lastItem(samples);
  const messages = countEvents(last);
  const smallestLeak = boundPerEvent(samples);
  return { verdict: "no-leak", messages, bytes: last.bytes, smallestLeak };
}
