/** Turns the answers to the three questions into a verdict. */
import type { Site } from "../../runtimes/runtime.ts";
import type {
  ByLine,
  GrownSite,
  Leak,
  LeakResult,
  NoLeak,
  NoVerdict,
} from "../verdict.ts";
import { leakyLibraryOf } from "./probes.ts";
import {
  floorOf,
  type Judgement,
  levelOf,
  type LineSample,
  type Question,
  QUICK_SAMPLES,
} from "./rule.ts";

/** The state of one question. */
export interface Answer {
  question: Question;
  samples: LineSample[];
  judgement: Judgement;
}

const HANDLES = { "thread": "threads", "open file": "files" } as const;

/** @param ended The reason why the run ended early, if it did. */
export function resultOf(
  answers: readonly Answer[],
  ended: NoVerdict | undefined,
  log: readonly string[],
  run: Pick<ByLine, "nodes" | "deadlineMs" | "isRealTime">,
): LeakResult {
  const leaking = answers.find(({ question, judgement: { state } }) =>
    // Only a lost message's backlog can still be cleared by the quiet rounds.
    state === "leak" || state === "convicted" && question !== "lost"
  );
  const open = answers.filter(({ judgement }) => judgement.state !== "clear");
  const shown = leaking ??
    open.find(({ judgement }) => judgement.sites.length > 0) ?? open[0];
  const sites = shown ? grownSites(shown) : [];
  const byLine = {
    ...run,
    cleared: answers.filter((one) => !open.includes(one)).map(({ question }) =>
      question
    ),
    ...shown && { question: shown.question },
    sites,
  };
  const samples = answers.flatMap((answer) => answer.samples);
  if (!leaking) {
    return { verdict: ended ?? passOf(answers), samples, log, byLine };
  }
  // Without loss, a library's few callbacks may be beside the point.
  const library = sites.slice(0, leaking.question === "lost" ? undefined : 1)
    .map(leakyLibraryOf).find(Boolean);
  const verdict = {
    ...leakOf(leaking, sites),
    usesGoLibrary: library !== undefined,
  };
  return { verdict, samples, log, byLine, library };
}

/** Returns the samples between which the growth is reported. */
export function spanOf(
  samples: readonly LineSample[],
): [LineSample, LineSample] {
  return [samples[0]!, samples.findLast(({ isQuiet }) => !isQuiet)!];
}

function grownSites({ samples, judgement }: Answer): GrownSite[] {
  const [from, to] = spanOf(samples);
  return judgement.sites.map((key) => ({
    ...JSON.parse(key) as Site,
    objects: levelOf(key, to, 0) - levelOf(key, from, 0),
    bytes: levelOf(key, to) - levelOf(key, from),
  })).filter(({ bytes }) => bytes > 0);
}

function leakOf(
  { question, samples, judgement }: Answer,
  sites: readonly GrownSite[],
): Omit<Leak, "usesGoLibrary"> {
  const [from, to] = spanOf(samples);
  const handles = sites.find(({ unit = "" }) => unit in HANDLES);
  const grown = handles?.objects ??
    sites.reduce((sum, { bytes }) => sum + bytes, 0);
  const follows = "follows" in judgement ? judgement.follows : undefined;
  const lost = to.rpcs - from.rpcs || to.unanswered - from.unanswered;
  const hourly = grown / (to.ms - from.ms) * 3.6e6;
  const per = question === "lost" || follows === "time" && lost > 0
    ? "message"
    : follows && ({ time: "hour", requests: "request" } as const)[follows];
  return {
    verdict: "leak",
    resource: handles ? HANDLES[handles.unit as keyof typeof HANDLES] : "bytes",
    per,
    each: per === "message"
      ? grown / lost
      : per === "request"
      ? grown / (to.requests - from.requests)
      : hourly,
    hourly,
  };
}

/** Nodes that have stopped working keep nothing, which proves nothing. */
function passOf(answers: readonly Answer[]): NoLeak | NoVerdict {
  const healthy = answers.find(({ question }) => question === "healthy")!
    .samples.at(-1)!;
  if (healthy.replies < healthy.requests / 2) {
    return { verdict: "unknown", reason: "too-few" };
  }
  const { samples } = answers[1] ?? answers[0]!; // with loss, if there are peers
  const [from, quick, to] = [
    samples[0]!,
    samples[QUICK_SAMPLES - 1]!,
    samples.at(-1)!,
  ];
  const events = quick.unanswered - from.unanswered ||
    quick.requests - from.requests;
  return {
    verdict: "no-leak",
    messages: to.unanswered || to.requests,
    bytes: to.bytes,
    smallestLeak: Math.ceil(floorOf(from, quick) / events),
  };
}
