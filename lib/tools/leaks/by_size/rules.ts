/** The rules that turn the sizes of a node into a pass, or into the thing that its leak grows with. */
import { HOUR_MS } from "../amounts.ts";
import type { Sample } from "../sample.ts";
import type { Leak, NoLeak, NoVerdict } from "../verdict.ts";
import { findPlateau, type Growth } from "./growth.ts";

/** "No leak" needs a run that would have shown a leak of this many bytes for each message. */
const MAX_HIDDEN_BYTES = 64;
/**
 * A node counts as silent if it sends its peers less than one RPC per this many
 * requests.
 */
const MAX_REQUESTS_PER_RPC = 10;
/** The longest time for which a silent node is watched. */
const MAX_SILENT_MS = HOUR_MS;
/** RPCs are steady if their rate rises by less than this factor while the run doubles. */
const MAX_STEADY_RISE = 1.4;

/** A run without requests, in fractions of the same part of the first run. */
export interface Comparison {
  /** Its usage at the end. */
  level: number;
  growth: number;
  rpcs: number;
}

/** Returns a verdict if nothing has grown for long enough. */
export function judgePlateau(
  samples: readonly Sample[],
): NoLeak | NoVerdict | undefined {
  const plateau = findPlateau(samples);
  if (plateau === undefined) return undefined;
  const { from, to, visibleBytes } = plateau;
  const gain = (name: keyof Sample) => to[name] - from[name];
  // A message that asks for no reply can't leave a callback behind.
  const sendsRpcs = gain("rpcs") * MAX_REQUESTS_PER_RPC >= gain("requests");
  const messages = sendsRpcs
    ? gain("rpcs")
    : gain("requests") + gain("serviceCalls");
  const smallestLeak = Math.ceil(visibleBytes / messages);
  const isSensitive = smallestLeak <= MAX_HIDDEN_BYTES;
  const needsNoPeers = to.unanswered === 0 &&
    gain("replies") >= gain("requests") / 2;
  if (sendsRpcs || needsNoPeers) {
    if (!isSensitive) return undefined;
    return { verdict: "no-leak", messages, bytes: to.bytes, smallestLeak };
  }
  const hasWaitedEnough = isSensitive || gain("ms") >= MAX_SILENT_MS;
  return hasWaitedEnough
    ? { verdict: "unknown", reason: "too-few" }
    : undefined;
}

/** Decides what a leak grows with, from the way in which the node behaves without requests. */
export function findDriver(
  [from, middle, to]: Growth,
  quiet: Comparison,
): Leak["per"] {
  const sendsRpcs =
    (to.rpcs - from.rpcs) * MAX_REQUESTS_PER_RPC > to.requests - from.requests;
  const growsWithoutRequests = quiet.growth > 1 / 2;
  if (growsWithoutRequests) return sendsRpcs ? "message" : "hour";
  // If each request starts retries that never end, the messages come faster and faster.
  const rate = (a: Sample, b: Sample) => (b.rpcs - a.rpcs) / (b.ms - a.ms);
  const isSteady = rate(middle, to) < MAX_STEADY_RISE * rate(from, middle);
  const rpcsNeedRequests = quiet.rpcs < 1 / 2;
  return sendsRpcs && isSteady && rpcsNeedRequests ? "message" : "request";
}
