/** Turns the answers to the three questions into a verdict. */
import type { Site } from "../../runtimes/runtime.ts";
import type { LeakOptions } from "../sample.ts";
import type {
  ByLine,
  GrownSite,
  Leak,
  LeakResult,
  NoLeak,
  NoVerdict,
} from "../verdict.ts";
import type { Inquiry } from "./inquiry.ts";
import { leakyLibraryOf } from "./probes.ts";
import { entriesOf, floorOf } from "./rule.ts";
import {
  eventsOf,
  gainOf,
  hasLostMessages,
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
  const { nodeIds, pace } = options;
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
    cleared: inquiries.filter((one) => !open.includes(one))
      .map(({ question }) => question),
    ...shown && { question: shown.question },
    sites,
  };
  const samples = inquiries.flatMap((inquiry) => inquiry.samples);
  if (!leaking) {
    const reason = shown?.judgement.state === "like-data"
      ? "like-data"
      : "too-few";
    const verdict = ended ??
      (shown ? { verdict: "unknown", reason } : passOf(inquiries));
    return { verdict, samples, byLine };
  }
  // Without loss, a library's few callbacks may be beside the point.
  const library = sites.slice(0, leaking.question === "lost" ? undefined : 1)
    .map(leakyLibraryOf).find(Boolean);
  const [, last] = spanOf(leaking.samples);
  const entries = entriesOf(leaking.judgement.sites, last);
  const verdict = {
    ...leakOf(leaking, sites),
    usesGoLibrary: library?.language === "Go",
  };
  return {
    verdict,
    samples,
    byLine: { ...byLine, ...!library && { entries } },
    library,
  };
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
    const withoutLoss = (quantity: Quantity) =>
      (to.control?.[id]?.[quantity] ?? 0) -
      (from.control?.[id]?.[quantity] ?? 0);
    return {
      ...siteOf(id, to),
      objects: grown("objects"),
      bytes: grown("bytes"),
      ...to.control && {
        withoutLoss: {
          objects: withoutLoss("objects"),
          bytes: withoutLoss("bytes"),
        },
      },
    };
  }).filter(({ bytes }) => bytes > 0);
  // A goroutine, a task or a thread is mostly what keeps the other memory.
  const waits = ({ unit, file }: Site) => unit && file ? 1 : 0;
  return sites.sort((x, y) => waits(y) - waits(x));
}

function leakOf(
  inquiry: Inquiry,
  sites: readonly GrownSite[],
): Omit<Leak, "usesGoLibrary"> {
  const [from, to] = spanOf(inquiry.samples);
  const handles = sites.find(({ unit = "" }) => unit in HANDLES);
  const grown = handles?.objects ?? sumOf(sites, ({ bytes }) => bytes);
  const hourly = grown / (to.ms - from.ms) * 3.6e6;
  const lost = lostOf(to, from).count;
  const per = causeOf(inquiry, sites, lost);
  const requests = requestsOf(to, from);
  return {
    verdict: "leak",
    resource: handles ? HANDLES[handles.unit as keyof typeof HANDLES] : "bytes",
    per,
    each: per === "message"
      ? grown / lost
      : per === "request"
      ? grown / requests
      : hourly,
    hourly,
  };
}

/** Returns the kind of event that the growth follows. */
function causeOf(
  { question, judgement }: Inquiry,
  sites: readonly GrownSite[],
  lost: number,
): Leak["per"] {
  if (question === "lost") {
    // The growth of the other sites is an excess over the run without loss already.
    const inBothRuns = sumOf(
      sites.filter(isNeverData),
      ({ withoutLoss }) => withoutLoss!.bytes,
    );
    const all = sumOf(sites, ({ bytes }) => bytes);
    return lost > 0 && inBothRuns < THRESHOLDS.most * all
      ? "message"
      : "request";
  }
  const follows = "follows" in judgement ? judgement.follows : undefined;
  if (follows === "time") return lost > 0 ? "message" : "hour";
  return follows && "request";
}

function sumOf(
  sites: readonly GrownSite[],
  amountOf: (site: GrownSite) => number,
): number {
  return sites.reduce((sum, site) => sum + amountOf(site), 0);
}

function passOf(inquiries: readonly Inquiry[]): NoLeak | NoVerdict {
  const samplesOf = (wanted: Question) =>
    inquiries.find(({ question }) => question === wanted)?.samples ?? [];
  const healthy = samplesOf("healthy").at(-1)!;
  // Nodes that have stopped working keep nothing, which proves nothing.
  if (healthy.replies < THRESHOLDS.most * healthy.requests) {
    return { verdict: "unknown", reason: "too-few" };
  }
  const loses = hasLostMessages(samplesOf("lost"));
  const samples = samplesOf(loses ? "lost" : "healthy");
  const last = samples.at(-1)!;
  return {
    verdict: "no-leak",
    messages: eventsOf(last),
    bytes: last.bytes,
    smallestLeak: Math.ceil(2 * floorOf(samples) / eventsOf(last)),
  };
}
