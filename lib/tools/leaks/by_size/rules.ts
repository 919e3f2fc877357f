/**
 * Judges a node by its total size: decides whether a flat size is a pass, and
 * whether a leak grows with messages, requests or time.
 */
import { HOUR_MS } from "../amounts.ts";
import type { Sample } from "../sample.ts";
import type { Leak, NoLeak, NoVerdict } from "../verdict.ts";
import { findPlateau, type Growth } from "./growth.ts";

/**
 * "No leak" needs a run that would have shown a leak of this many bytes for
 * each message.
 */
const MAX_HIDDEN_BYTES = 64;
/**
 * A node counts as silent if it sends its peers less than one RPC per this many
 * requests.
 */
const MAX_REQUESTS_PER_RPC = 10;
/** The longest time for which a silent node is watched. */
const MAX_SILENT_MS = HOUR_MS;
/**
 * RPCs are steady if their rate rises by less than this factor while the run
 * doubles.
 */
const MAX_STEADY_RISE = 1.4;
/** The fraction that counts as "most" of a quantity. */
const MOST = 1 / 2;

/**
 * A second run, without requests, compared with the same part of the first run.
 * Each field is a ratio of the second run to the first.
 */
export interface Comparison {
  /** The ratio of the usage at the end. */
  level: number;
  /** The ratio of the growth in usage. */
  growth: number;
  /** The ratio of the RPCs sent. */
  rpcs: number;
}

/**
 * Returns a verdict if nothing has grown for long enough, or `undefined` if the
 * run must go on.
 */
export function judgePlateau(
  samples: readonly Sample[],
): NoLeak | NoVerdict | undefined {
  const plateau = findPlateau(samples);
  if (plateau === undefined) return undefined;
  const { from, to, visibleBytes } = plateau;
  const gain = (name: keyof Sample) => to[name] - from[name];
  const sendsRpcs = gain("rpcs") * MAX_REQUESTS_PER_RPC >= gain("requests");
  // Of the messages to peers only RPCs count, because a message that asks for
  // no reply can't leave a callback behind.
  const messages = sendsRpcs
    ? gain("rpcs")
    : gain("requests") + gain("serviceCalls");
  const smallestLeak = Math.ceil(visibleBytes / messages);
  const isSensitive = smallestLeak <= MAX_HIDDEN_BYTES;
  // A node that answers most requests without any peer can pass without RPCs.
  const needsNoPeers = to.unanswered === 0 &&
    gain("replies") >= gain("requests") * MOST;
  if (sendsRpcs || needsNoPeers) {
    if (!isSensitive) return undefined;
    return { verdict: "no-leak", messages, bytes: to.bytes, smallestLeak };
  }
  // The node needs its peers, but has sent too few RPCs to show a leak of
  // callbacks. It can't pass, so the only question is when to give up.
  const hasWaitedEnough = isSensitive || gain("ms") >= MAX_SILENT_MS;
  return hasWaitedEnough
    ? { verdict: "unknown", reason: "too-few" }
    : undefined;
}

/**
 * Decides what a leak grows with, by comparison with a run without requests. A
 * quantity counts as independent of requests if that run has most of it.
 *
 * @param quiet The comparison with the run without requests.
 */
export function findDriver(
  [from, middle, to]: Growth,
  quiet: Comparison,
): Leak["per"] {
  const gain = (name: keyof Sample) => to[name] - from[name];
  const sendsRpcs = gain("rpcs") * MAX_REQUESTS_PER_RPC > gain("requests");
  const growsWithoutRequests = quiet.growth > MOST;
  if (growsWithoutRequests) return sendsRpcs ? "message" : "hour";
  // If each request starts retries that never end, the RPCs come faster and
  // faster. Then the requests drive the leak, and not the RPCs.
  const rate = (a: Sample, b: Sample) => (b.rpcs - a.rpcs) / (b.ms - a.ms);
  const isSteady = rate(middle, to) < MAX_STEADY_RISE * rate(from, middle);
  const rpcsNeedRequests = quiet.rpcs < MOST;
  return sendsRpcs && isSteady && rpcsNeedRequests ? "message" : "request";
}
