/** The verdict of a test for its report: a headline, and then the causes before all else. */
import { crashOf, shortened } from "../../diagnosis/analysis/node_error.ts";
import { shadeOf, type Summary } from "../../diagnosis/analysis/summary.ts";
import type { Diagnosed, Diagnosis } from "../../diagnosis/diagnose.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { listed } from "../../../util/listed.ts";
import {
  type FoundLines,
  repeatSentences,
  toldRun,
  uncaughtNotes,
} from "../evidence/told_run.ts";
import { errorLines } from "../text/pass_caveats.ts";
import {
  briefVerdict,
  capitalized,
  challengeNotes,
  gradeText,
  lateLines,
  stuckText,
} from "../text/verdict.ts";
import type { Verdict } from "./first_screen.ts";

/** @param remarks The facts that come from other runs of a search. */
export function verdictOf(
  result: TestResult,
  options: TestOptions,
  summary: Diagnosed,
  remarks: readonly string[] | undefined,
  found: FoundLines | undefined,
): Verdict {
  const { verdict, stuck, diagnosis } = summary;
  const failed = { result, diagnosis, found };
  const { notes, problems: rows } = toldRun(failed).diagnosis;
  const repeat = repeatSentences(failed, options).join(" ");
  // The error of a crash is too long for a headline.
  const crash = crashOf(result);
  const text = crash && verdict === "failed"
    ? `${crash.node} crashed: it ${crash.how}`
    : summary.diagnosis.headline;
  const sentence = `${capitalized(text, options.nodeIds)}.`;
  const rest = [
    ...errorLines(summary.errorReplies),
    ...caveatsOf(options),
    ...remarks ?? [...lateLines(summary), ...challengeNotes(summary)],
  ];
  return {
    shade: options.staleBuild && summary.passed ? "unknown" : shadeOf(summary),
    word: stuck ? undefined : wordOf(summary),
    headline: stuck ? `${stuckText(stuck, summary)}.` : sentence,
    notes: [
      ...crash && verdict !== "valid"
        ? [{ label: "Error", text: shortened(crash.text) } as const]
        : [],
      ...repeat ? [{ text: repeat }] : [],
      ...notes.filter(({ text }) => text !== ""),
      ...uncaughtNotes(toldRun(failed)),
      ...rows.length > 0 ? [{ label: "More", text: "", rows } as const] : [],
      ...stuck ? [{ text: sentence }] : [],
      ...rest.length > 0 ? [{ text: rest.join(" ") }] : [],
    ],
  };
}

/** A gap is already in the headline. */
function wordOf(summary: Summary): string {
  return summary.passed && !summary.gap
    ? briefVerdict(summary)
    : gradeText(summary);
}

function caveatsOf({ staleBuild, substitute }: TestOptions): string[] {
  return [
    ...staleBuild
      ? [`The build is older than its source. ${staleBuild.step}.`]
      : [],
    ...substitute
      ? [`Gyre used ${substitute.used} in place of ${substitute.wanted}.`]
      : [],
  ];
}

/** Lists the kinds of bugs that one passed test can't rule out. */
export function uncheckedOf(
  result: TestResult,
  options: TestOptions,
  { unchecked }: Diagnosis,
): string[] {
  const { workload, nodeIds } = options;
  const { leakLoad } = WORKLOADS[workload]?.create(options) ?? {};
  const had = (...kinds: string[]) =>
    result.causedFaults.some(({ kind }) => kinds.includes(kind));
  const faults = [
    ...nodeIds.length > 1 && !had("partition") ? ["partitions"] : [],
    ...had("kill", "crash") ? [] : ["restarts of nodes"],
  ];
  return [
    ...unchecked,
    "rare orders of messages and threads, as a test tries only one (use gyre sim)",
    ...nodeIds.length === 1 ? ["several nodes, as this run had only one"] : [],
    ...faults.length > 0 ? [`${listed(faults)}, as this run had none`] : [],
    options.named && leakLoad ? "leaks (use gyre leaks)" : "leaks",
  ];
}
