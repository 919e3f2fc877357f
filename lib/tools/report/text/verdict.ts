/** The verdict of a test in words. */
import type { Figures } from "../../diagnosis/analysis/figures.ts";
import { type LateRun, TOLERATED } from "../../diagnosis/analysis/lag.ts";
import type { Stuck } from "../../diagnosis/analysis/stuck.ts";
import { gradeOf, type Summary } from "../../diagnosis/analysis/summary.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { gapText } from "../../diagnosis/words/gap_words.ts";
import { noteLines } from "../../diagnosis/words/note.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import type { TestResult } from "../../runner/result.ts";
import { listed } from "../../../util/listed.ts";
import { plural } from "../../../util/plural.ts";
import { thousands } from "../../../util/thousands.ts";
import { blindSpotLine } from "./blind_spots.ts";
import type { Frame } from "./frame.ts";
import { NOT_CHECKED } from "../terminal/command_result.ts";
import { limitLines } from "./limits_table.ts";
import { briefErrorsText, errorLines, otherSizeText } from "./pass_caveats.ts";
import { lackLines, serviceLines } from "./traffic_lines.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** The maximum number of stuck nodes that are named. */
const MAX_STUCK = 5;

const PARTIAL_LATENCIES =
  "These latencies count only successful reads. They don't show that all nodes got the messages.";

/**
 * Returns the words of a test's verdict, without the story of a failure.
 *
 * @param last The previous run of the challenge.
 * @param blindSpots The kinds of bugs that virtual time may have hidden.
 */
export function verdictFrame(
  summary: Diagnosed,
  nodeIds: readonly string[],
  last?: Pick<Summary, "limits" | "traffic">,
  blindSpots: readonly string[] = [],
): Frame {
  const headline = headlineOf(summary, nodeIds);
  if (summary.verdict === "valid") {
    return {
      opening: validLines(summary, headline, last, blindSpots),
      isComplete: true,
    };
  }
  const { failure } = summary;
  return {
    opening: [`${headline}.`],
    remarks: [...failure ? [] : lateLines(summary), ...challengeNotes(summary)],
    extras: failure ? [] : [costOf(summary)],
  };
}

/** Describes a run that Maelstrom accepts. It may still miss a limit, or have hints. */
function validLines(
  summary: Diagnosed,
  headline: string,
  last: Pick<Summary, "limits" | "traffic"> | undefined,
  blindSpots: readonly string[],
): string[] {
  const { limits, figures, gap, traffic, challenge, diagnosis } = summary;
  const cost = costOf(summary);
  const notes = noteLines(diagnosis.notes);
  const end = challengeNotes(summary);
  const figureLines = limits.length > 0
    ? [
      ...limitLines(limits, traffic, last?.limits ?? []),
      ...gap ? [PARTIAL_LATENCIES] : [],
    ]
    : traffic && CHALLENGES.get(challenge?.id ?? "")?.showsRequests
    ? [...serviceLines(traffic, last?.traffic), ...lackLines(traffic)]
    : gap
    ? []
    : latencyLines(figures);
  const table = [...figureLines, ...lateLines(summary)];
  if (summary.passed) {
    return [
      `${headline}. ${cost}`,
      ...table,
      ...errorLines(summary.errorReplies),
      ...notes,
      ...uncheckedLines(summary, blindSpots),
      ...end,
    ];
  }
  const but = summary.undecided ? "but the limits can't be judged" : "but";
  const reasons = limits.every(({ met }) => met)
    ? [`${headline}, but --strict allows no hints:`, ...notes, ...table]
    : [`${headline}, ${but}:`, ...table, ...notes];
  return [...reasons, cost, ...end];
}

/** Returns the verdict in a few words. */
export function gradeText(summary: Summary): string {
  if (gradeOf(summary) === "unknown") return "no verdict";
  return summary.passed ? `passed${otherSizeText(summary)}` : "failed";
}

/** Returns the verdict for a row of a table. */
export function shortVerdict(summary: Diagnosed): string {
  const { diagnosis, verdict, passed, stuck, gap, errorReplies = [] } = summary;
  const text = briefVerdict(summary);
  const errors = passed && errorReplies.length > 0
    ? `; ${briefErrorsText(errorReplies)}`
    : "";
  if (stuck || gap) return text + errors;
  if (verdict !== "valid") return `${text}: ${diagnosis.headline}`;
  return passed && diagnosis.notes.some(({ kind }) => kind === "stuck")
    ? `${text}: a request got no reply${errors}`
    : text + errors;
}

/** Returns the start of that verdict, which needs only the stored results. */
export function briefVerdict(summary: Summary): string {
  const { verdict, passed, hints, limits, stuck, gap } = summary;
  const count = plural(hints.length, "hint");
  if (stuck) return stuckText(stuck, summary);
  if (passed && gap) return `${gradeText(summary)}, but ${gapText(gap)}`;
  if (passed && hints.length > 0) return `${gradeText(summary)}, with ${count}`;
  if (summary.undecided) {
    return "no verdict on the limits: Gyre lacked CPU time";
  }
  if (passed || verdict !== "valid") return gradeText(summary);
  return `failed: ${limits.every(({ met }) => met) ? count : "over a limit"}`;
}

/** Puts the challenge and the verdict before the headline. */
function headlineOf(summary: Diagnosed, nodeIds: readonly string[]): string {
  const text = summary.diagnosis.shown ?? summary.diagnosis.headline;
  const { challenge, verdict, passed, stuck } = summary;
  const sentence = capitalized(text, nodeIds);
  const name = challenge
    ? `Challenge ${challenge.id}, ${CHALLENGES.get(challenge.id)!.title}: `
    : "";
  if (stuck) return `${name}${stuckText(stuck, summary)}. ${sentence}`;
  if (challenge === undefined) {
    const isStrict = verdict === "valid" && !passed;
    return `${isStrict ? "Invalid" : HEADINGS[verdict]}: ${text}`;
  }
  return `${name}${gradeText(summary)}. ${sentence}`;
}

/** Returns the verdict of a run with stuck nodes. */
export function stuckText(
  { nodes, waitsForLock }: Stuck,
  summary: Summary,
): string {
  const grade = gradeOf(summary);
  const who = nodes.length > MAX_STUCK
    ? `${nodes[0]} and ${nodes.length - 1} other nodes`
    : listed(nodes);
  const [one, many] = waitsForLock
    ? ["is", "are"]
    : ["seems to be", "seem to be"];
  const verdict = grade === "valid"
    ? `although Maelstrom accepts the run${otherSizeText(summary)}`
    : grade === "unknown"
    ? "and the test has no verdict"
    : "and the test failed";
  return `${who} ${nodes.length === 1 ? one : many} stuck, ${verdict}`;
}

/** Capitalizes a text, unless its first word is one of the case-sensitive `ids`. */
export function capitalized(text: string, ids: readonly string[]): string {
  return ids.includes(text.split(/[ ':,]/, 1)[0]!)
    ? text
    : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Says that Gyre's own delays have changed the figures. */
export function lateLines({ late }: Summary): string[] {
  return late
    ? [
      `${lagText(late)}. That changes the figures.`,
      "For figures that don't depend on the machine, add --virtual-time.",
    ]
    : [];
}

/**
 * Returns the "Not checked" line of a pass. A workload with requirements that
 * can't be verified from messages has its own, which includes races.
 */
export function uncheckedLines(
  { diagnosis, workload }: Diagnosed,
  blindSpots: readonly string[],
): string[] {
  if (diagnosis.unchecked.length === 0) {
    return blindSpots.length > 0 ? [blindSpotLine(blindSpots)] : [];
  }
  const all = [
    ...diagnosis.unchecked,
    `races between threads (use gyre sim -w ${workload})`,
    `memory that the counts leave out, such as old timestamps (use gyre leaks -w ${workload})`,
  ];
  return [`${NOT_CHECKED} ${all.join("; ")}.`];
}

/** Says how a run differs from the official challenge. */
export function challengeNotes(
  { challenge, verdict, limits }: Summary,
): string[] {
  if (challenge === undefined || challenge.changed.length === 0) return [];
  const flags = listed(challenge.changed.map((name) => `--${name}`));
  const isExempt = verdict === "valid" && limits.length === 0 &&
    CHALLENGES.get(challenge.id)!.limits !== undefined;
  return [
    `This run differs from the official challenge in ${flags}.${
      isExempt ? " The limits don't apply with faults." : ""
    }`,
  ];
}

function costOf({ figures, durationMs, virtualMs }: Summary): string {
  const virtual = virtualMs === undefined
    ? ""
    : `${Math.round(virtualMs / 1000)} s in `;
  return `${plural(figures.operations, "request")}, ${
    figures.messagesPerOperation.toFixed(1)
  } messages each, ${virtual}${(durationMs / 1000).toFixed(1)} s.`;
}

/** Describes the time until all nodes knew a value. */
function latencyLines({ stableLatenciesMs: ms }: Figures): string[] {
  return ms === undefined ? [] : [
    `All nodes had a message ${ms[0.5]} ms (median), ${
      ms[1]
    } ms (maximum) after a client knew that it was stored.`,
  ];
}

/** Says how late Gyre was. */
function lagText({ share, longestMs, sent, planned }: LateRun): string {
  const [ms, some, all] = [longestMs, sent, planned].map(thousands);
  const requests = share > TOLERATED.share && sent < planned
    ? `it sent only ${some} of ${all} requests, and `
    : "";
  return `Gyre lacked CPU time: ${requests}its timers were up to ${ms} ms late`;
}
