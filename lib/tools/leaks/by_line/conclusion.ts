/**
 * Combines the results of a leak check into a verdict. The check asks several
 * questions, such as "do lost messages leave memory behind?", and each question
 * has a run of its own. A site is a place that holds memory, usually a source
 * line.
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
import { visibleBytes } from "./sensitivity.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

export type Conclusion = Omit<LineResult, "log">;

/**
 * Combines the answers to all questions into one verdict.
 *
 * @param endReason The reason why the run ended early, if it did.
 */
export function conclude(
  runs: readonly QuestionRun[],
  endReason: NoVerdict | undefined,
  options: LeakOptions,
): Conclusion {
  const leaking = runs.find(({ judgement }) => judgement.state === "leak");
  const undecidedRuns = runs.filter(({ judgement }) =>
    judgement.state !== "clear"
  );
  const growing = undecidedRuns.find(({ judgement }) =>
    judgement.sites.length > 0
  );
  const shown = leaking ?? growing ?? undecidedRuns[0];
  const span = spanOf(shown?.samples ?? []);
  const byLine = describeRun(runs, shown, options);
  const samples = runs.flatMap((run) => run.samples);
  if (leaking && span) {
    return { samples, ...concludeLeak(leaking, span, byLine, options) };
  }

  const withLoss = runs.find(({ question }) => question === "lost");
  const lingering = withLoss?.lingering;
  const limitsLifetime =
    options.load.leakLoad.maxCallbackLifetimeMs !== undefined;
  if (lingering && limitsLifetime) {
    const { sites } = lingering;
    return {
      verdict: lingeringLeak(lingering),
      samples,
      byLine: { ...byLine, question: "lost", sites, lingering },
    };
  }
  const verdict = endReason ??
    (shown ? explainUndecided(shown) : judgePass(runs));
  const data = withLoss && verdict.verdict === "no-leak"
    ? dataSites(withLoss.samples)
    : [];
  return { verdict, samples, byLine: { ...byLine, lingering, data } };
}

/**
 * Collects the facts about a run that each kind of verdict reports.
 *
 * @param shown The question whose sites the verdict lists.
 */
function describeRun(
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
  // A library with a known leak keeps entries without limit, so there is no
  // table size to rule out.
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

/** Returns the verdict of a run in which nothing has grown. */
function judgePass(runs: readonly QuestionRun[]): NoLeak | NoVerdict {
  const samplesOf = (wanted: Question) =>
    runs.find(({ question }) => question === wanted)?.samples ?? [];
  const healthy = samplesOf("healthy").at(-1);
  // The pass quotes the run with lost messages, unless nothing was lost there.
  const usesLoss = !healthy || hasLostMessages(samplesOf("lost"));
  const samples = samplesOf(usesLoss ? "lost" : "healthy");
  // Nodes that have stopped answering don't grow either, so that is not a pass.
  const isSilent = healthy &&
    healthy.replies < THRESHOLDS.most * healthy.requests;
  if (isSilent || !isNonEmpty(samples)) {
    return { verdict: "unknown", reason: "too-few" };
  }
  const last = lastItem(samples);
  const messages = countEvents(last);
  const smallestLeak = Math.ceil(visibleBytes(samples) / messages);
  return { verdict: "no-leak", messages, bytes: last.bytes, smallestLeak };
}
