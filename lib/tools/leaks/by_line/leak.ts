/**
 * Works out what a leak grows with (messages, requests or time), and how fast.
 */
import type { Usage } from "../../process/machine.ts";
import { HOUR_MS } from "../amounts.ts";
import type { GrownSite, Leak, Lingering } from "../verdict.ts";
import { totalBytes } from "./grown_sites.ts";
import type { QuestionRun } from "./question_run.ts";
import { isAboutReplies } from "./questions.ts";
import {
  countLost,
  countRequests,
  isNeverData,
  lastTwo,
  type LineSample,
  type Span,
} from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** Maps the unit of a site that counts threads or files to that resource. */
const HANDLES: ReadonlyMap<string, keyof Usage> = new Map([
  ["thread", "threads"],
  ["open file", "files"],
]);

/** The thing that a leak grows with. */
type Driver = Pick<Leak, "per" | "needsLoss">;

/**
 * Works out how fast a leak grows, and what drives it.
 *
 * @param sites The sites that have grown in `span`.
 */
export function measureLeak(
  run: QuestionRun,
  span: Span,
  sites: readonly GrownSite[],
): Omit<Leak, "usesGoLibrary"> {
  const { from, to } = span;
  const { resource, growth } = measureGrowth(sites);
  const hourly = growth / (to.ms - from.ms) * HOUR_MS;
  const messages = isAboutReplies(run.question)
    ? to.released - from.released
    : countLost(span).count;
  const driver = findDriver(run, sites, messages);
  const rates = {
    message: growth / messages,
    request: growth / countRequests(span),
    hour: hourly,
  };
  return {
    verdict: "leak",
    resource,
    ...driver,
    each: rates[driver.per ?? "hour"],
    hourly,
  };
}

/**
 * Returns the growth of the first site that counts threads or files, or else
 * the growth of all sites in bytes.
 */
function measureGrowth(
  sites: readonly GrownSite[],
): { resource: keyof Usage; growth: number } {
  for (const { unit, objects } of sites) {
    const resource = unit === undefined ? undefined : HANDLES.get(unit);
    if (resource) return { resource, growth: objects };
  }
  return { resource: "bytes", growth: totalBytes(sites) };
}

/**
 * Returns the verdict for memory that is freed eventually, but later than the
 * workload allows.
 */
export function lingeringLeak({ sites: [first] }: Lingering): Leak {
  return {
    verdict: "leak",
    resource: "bytes",
    per: "message",
    each: first.bytes / Math.max(1, first.objects),
    hourly: 0,
    usesGoLibrary: false,
  };
}

/**
 * Decides whether the memory grows with lost messages, with requests, or with
 * time.
 */
function findDriver(
  { question, judgement, samples }: QuestionRun,
  sites: readonly GrownSite[],
  lostMessages: number,
): Driver {
  // In a run with late or repeated replies, "message" means such a reply.
  if (isAboutReplies(question)) return { per: "message" };
  if (question === "lost") return findDriverWithLoss(samples, sites);
  const follows = judgement.state === "leak" ? judgement.follows : undefined;
  if (follows === "requests") return { per: "request" };
  if (follows !== "time") return { per: undefined };
  // If messages get lost as time passes, they are the likelier cause.
  return { per: lostMessages > 0 ? "message" : "hour" };
}

/** Finds the driver in a run that loses messages while clients add data. */
function findDriverWithLoss(
  samples: readonly LineSample[],
  [first]: readonly GrownSite[],
): Driver {
  if (first && growsWithoutLoss(first)) return { per: "request" };
  const latestBusy = lastTwo(samples.filter(({ isQuiet }) => !isQuiet));
  if (!latestBusy) return { per: undefined };
  const [from, to] = latestBusy;
  if (countLost({ from, to }).count > 0) return { per: "message" };
  // No more messages are being lost, so the growth comes from requests. An
  // earlier loss may have blocked the nodes forever, so that they stopped
  // sending.
  return to.unanswered > 0
    ? { per: "request", needsLoss: true }
    : { per: "request" };
}

/**
 * Whether most of a site's growth also occurs without loss. This is never true
 * of a site that may hold data, whose growth without loss has been subtracted
 * already.
 */
function growsWithoutLoss(site: GrownSite): boolean {
  const { withoutLoss, bytes } = site;
  if (!withoutLoss || !isNeverData(site)) return false;
  return withoutLoss.bytes >= THRESHOLDS.most * bytes;
}
