/** Combines the results of the scenarios into a verdict. */
import type { Site } from "../../languages/runtime.ts";
import type { LeakOptions } from "../sample.ts";
import type {
  ByLine,
  GrownSite,
  Leak,
  LeakResult,
  Lingering,
  NoLeak,
  NoVerdict,
} from "../verdict.ts";
import type { Inquiry } from "./inquiry.ts";
import { leakyLibraryOf } from "./probes.ts";
import { entriesOf, floorOf } from "./rule.ts";
import {
  changeOf,
  eventsOf,
  gainOf,
  hasLostMessages,
  isAboutReplies,
  isNeverData,
  type LineSample,
  lostOf,
  type Quantity,
  type Question,
  requestsOf,
  siteOf,
} from "./samples.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

const HANDLES = { "thread": "threads", "open file": "files" } as const;

/** @param ended The reason why the run ended early, if it did. */
export function resultOf(
  inquiries: readonly Inquiry[],
  ended: NoVerdict | undefined,
  options: LeakOptions,
): Omit<LeakResult, "log"> {
  const { nodeIds, pace, silencesServices, load: { leakLoad } } = options;
  const leaking = inquiries.find(({ judgement }) => judgement.state === "leak");
  const open = inquiries.filter(({ judgement }) => judgement.state !== "clear");
  const shown = leaking ??
    open.find(({ judgement }) => judgement.sites[0]) ??
    open[0];
  const sites = shown ? grownSites(shown) : [];
  const byLine: ByLine = {
    nodes: nodeIds.length,
    deadlineMs: deadlineOf(options),
    isRealTime: !pace,
    silencesServices,
    cleared: inquiries.filter((one) => !open.includes(one))
      .map(({ question }) => question),
    ...shown && { question: shown.question },
    sites,
  };
  const samples = inquiries.flatMap((inquiry) => inquiry.samples);
  const withLoss = inquiries.find(({ question }) => question === "lost");
  const { lingering } = withLoss ?? {};
  if (!leaking && lingering && leakLoad.maxCallbackLifetimeMs !== undefined) {
    const { sites } = lingering;
    return {
      verdict: lingeringLeak(lingering),
      samples,
      byLine: { ...byLine, question: "lost", sites, lingering },
    };
  }
  if (!leaking) {
    const verdict = ended ?? (shown ? undecided(shown) : passOf(inquiries));
    const data = withLoss && verdict.verdict === "no-leak"
      ? dataSites(withLoss.samples)
      : [];
    return { verdict, samples, byLine: { ...byLine, lingering, data } };
  }
  // If the leak comes from lost messages, blame a leaky library at any growing
  // site. Otherwise blame it only at the first site, since its few callbacks
  // may be unrelated to the leak.
  const blamed = sites.slice(0, leaking.question === "lost" ? undefined : 1);
  // A library's known leak needs a reply that never comes.
  const library = isAboutReplies(leaking.question)
    ? undefined
    : blamed.map(leakyLibraryOf).find(Boolean);
  const [, last] = spanOf(leaking.samples);
  const entries = entriesOf(leaking.judgement.sites, last);
  const leak = leakOf(leaking, sites);
  const verdict: Leak = {
    ...leak,
    ...silencesServices && (leak.per === "message" || leak.needsLoss) &&
      { needsSilentService: true },
    usesGoLibrary: library?.language === "Go",
  };
  return {
    verdict,
    samples,
    byLine: {
      ...byLine,
      ...!library && { entries },
      ...leak.needsLoss && { stuck: stuckSites(leaking) },
    },
    library,
  };
}

/** Returns the reason why a scenario has ended without an answer. */
export function undecided({ judgement }: Inquiry): NoVerdict {
  const reason = judgement.state === "like-data" ? "like-data" : "too-few";
  return { verdict: "unknown", reason };
}

/** Returns the samples between which the growth is reported. */
export function spanOf(
  samples: readonly LineSample[],
): [LineSample, LineSample] {
  return [samples[0]!, samples.findLast(({ isQuiet }) => !isQuiet)!];
}

function grownSites({ samples, judgement }: Inquiry): GrownSite[] {
  const [from, to] = spanOf(samples);
  const sites = judgement.sites.map((id) => {
    const grown = (quantity: Quantity) => gainOf([id], from, to, quantity);
    return {
      ...siteOf(id, to),
      objects: grown("objects"),
      bytes: grown("bytes"),
      ...to.control && { withoutLoss: changeOf(id, from.control, to.control) },
    };
  }).filter(({ bytes }) => bytes > 0);
  // List goroutines, tasks, threads and callbacks first: they are usually what
  // keeps the other memory alive.
  const waits = ({ unit, file }: Site) => unit && file ? 1 : 0;
  return sites.sort((x, y) => waits(y) - waits(x));
}

/** Returns the sites that have grown both with and without loss, the largest first. */
function dataSites(samples: readonly LineSample[]): GrownSite[] {
  const [from, to] = spanOf(samples);
  // Stored data takes at least one pointer per request. Smaller growth is just
  // a buffer that was enlarged.
  const least = 2 *
    Math.max(floorOf(samples), THRESHOLDS.bytesPerEvent * requestsOf(to, from));
  return Object.entries(to.live).map(([id, { site }]) => {
    const lossy = changeOf(id, from.live, to.live);
    const control = changeOf(id, from.control, to.control);
    const objects = Math.min(lossy.objects, control.objects);
    return { ...site, objects, bytes: Math.min(lossy.bytes, control.bytes) };
  }).filter(({ bytes }) => bytes >= least)
    .sort((x, y) => y.bytes - x.bytes);
}

/** Returns the goroutines, tasks and threads that wait only in the run with loss, and whose number doesn't grow. */
function stuckSites({ samples }: Inquiry): GrownSite[] {
  const [before, last] = samples.slice(-3, -1) as [LineSample, LineSample];
  return Object.entries(last.live).filter(([id, { site, objects }]) =>
    site.unit && site.file && !site.variable && !last.control![id] &&
    objects === before.live[id]?.objects
  ).map(([, { site, ...amounts }]) => ({ ...site, ...amounts }));
}

/**
 * Returns the verdict for memory that is freed eventually, but later than the
 * workload allows.
 */
function lingeringLeak({ sites: [first] }: Lingering): Leak {
  return {
    verdict: "leak",
    resource: "bytes",
    per: "message",
    each: first!.bytes / Math.max(1, first!.objects),
    hourly: 0,
    usesGoLibrary: false,
  };
}

function leakOf(
  inquiry: Inquiry,
  sites: readonly GrownSite[],
): Omit<Leak, "usesGoLibrary"> {
  const [from, to] = spanOf(inquiry.samples);
  const handles = sites.find(({ unit = "" }) => unit in HANDLES);
  const grown = handles?.objects ?? bytesOf(sites);
  const hourly = grown / (to.ms - from.ms) * 3.6e6;
  const messages = isAboutReplies(inquiry.question)
    ? to.released - from.released
    : lostOf(to, from).count;
  const { per, ...condition } = causeOf(inquiry, sites, messages);
  const requests = requestsOf(to, from);
  return {
    verdict: "leak",
    resource: handles ? HANDLES[handles.unit as keyof typeof HANDLES] : "bytes",
    per,
    ...condition,
    each: per === "message"
      ? grown / messages
      : per === "request"
      ? grown / requests
      : hourly,
    hourly,
  };
}

/**
 * Decides whether the memory grows with lost messages, with requests, or with
 * time.
 */
function causeOf(
  { question, judgement, samples }: Inquiry,
  sites: readonly GrownSite[],
  lost: number,
): Pick<Leak, "per" | "needsLoss"> {
  if (isAboutReplies(question)) return { per: "message" };
  if (question === "lost") {
    // Check only sites that can't hold data. For the others, the growth in the
    // run without loss has been subtracted already.
    const [first] = sites as [GrownSite];
    const isInBothRuns = isNeverData(first) &&
      first.withoutLoss!.bytes >= THRESHOLDS.most * first.bytes;
    if (isInBothRuns) return { per: "request" };
    // If no more messages are being lost, the growth comes from requests. An
    // earlier loss may have blocked the nodes forever, so that they stopped
    // sending.
    const [before, last] = samples.filter(({ isQuiet }) => !isQuiet).slice(-2);
    return lostOf(last!, before!).count > 0
      ? { per: "message" }
      : { per: "request", ...last!.unanswered > 0 && { needsLoss: true } };
  }
  const follows = "follows" in judgement ? judgement.follows : undefined;
  if (follows === "time") return { per: lost > 0 ? "message" : "hour" };
  return { per: follows && "request" };
}

export function bytesOf(sites: readonly GrownSite[]): number {
  return sites.reduce((sum, { bytes }) => sum + bytes, 0);
}

function passOf(inquiries: readonly Inquiry[]): NoLeak | NoVerdict {
  const samplesOf = (wanted: Question) =>
    inquiries.find(({ question }) => question === wanted)?.samples ?? [];
  const healthy = samplesOf("healthy").at(-1);
  // Nodes that have stopped answering don't grow either, so that is not a pass.
  if (healthy && healthy.replies < THRESHOLDS.most * healthy.requests) {
    return { verdict: "unknown", reason: "too-few" };
  }
  const loses = hasLostMessages(samplesOf("lost"));
  const samples = samplesOf(loses || !healthy ? "lost" : "healthy");
  const last = samples.at(-1)!;
  return {
    verdict: "no-leak",
    messages: eventsOf(last),
    bytes: last.bytes,
    smallestLeak: Math.ceil(2 * floorOf(samples) / eventsOf(last)),
  };
}
