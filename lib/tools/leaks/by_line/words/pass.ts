/**
 * Writes the text of a leak check with probes that has found no leak, including
 * its blind spots: the kinds of leak that the check could not have seen.
 *
 * Memory "lingers" if it is freed, but only long after its message was lost.
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../../util/non_empty.ts";
import { amount, counted, rounded } from "../../amounts.ts";
import { reasonText } from "../../reasons.ts";
import type {
  LeakStatement,
  LeakText,
  UncheckedList,
} from "../../statement.ts";
import type { ByLine, LateReplies, NoLeak, NoVerdict } from "../../verdict.ts";
import { totalBytes } from "../grown_sites.ts";
import { QUESTIONS } from "../questions.ts";
import {
  countRequests,
  hasLostMessages,
  type LineSample,
  spanOf,
} from "../samples.ts";
import { boundPerEvent } from "../sensitivity.ts";
import { THRESHOLDS } from "../thresholds.ts";
import { describeStay } from "./facts.ts";

/** The largest number of sites that are shown as data. */
const MAX_DATA_SITES = 2;

/**
 * Puts a pass into words, with its blind spots.
 *
 * @param withLoss The samples of the run in which messages were lost.
 * @param ofWorkload The bugs that this workload can't reveal.
 */
export function describePass(
  pass: NoLeak,
  run: ByLine,
  withLoss: readonly LineSample[],
  ofWorkload: UncheckedList,
): LeakText {
  const { leakedWith, lingering } = run;
  const statements: LeakStatement[] = [];
  // The headline introduces these sites.
  if (lingering) statements.push({ sites: lingering.sites });
  statements.push(
    ...describeSilentServices(run),
    ...describeLateReplies(run),
    ...describeData(run, withLoss),
    {
      ...ofWorkload,
      unchecked: [...listBlindSpots(run, withLoss), ...ofWorkload.unchecked],
    },
  );
  if (leakedWith) {
    statements.push(
      `With only ${leakedWith} nodes, memory did keep growing: --node-count ${leakedWith} shows where.`,
    );
  }
  return {
    headline: `No leak: ${describeClaim(pass, run, withLoss)}.`,
    statements,
  };
}

/**
 * Completes the headline "No leak: …". The pass's `messages` are the lost
 * messages, or the requests if nothing was lost.
 */
function describeClaim(
  { messages, smallestLeak }: NoLeak,
  { nodes, lingering }: ByLine,
  withLoss: readonly LineSample[],
): string {
  if (lingering) {
    const stay = describeStay(lingering);
    return `memory stops growing, but that of a lost message stays for ${stay}`;
  }
  const cluster = counted(nodes, "node");
  if (!isNonEmpty(withLoss) || !hasLostMessages(withLoss)) {
    const requests = counted(messages, "request");
    return `nothing kept growing in ${cluster} during ${requests}`;
  }
  const lost = counted(messages, "lost message");
  const sensitivity = describeSensitivity(smallestLeak, withLoss);
  return `${lost} caused no lasting growth (${sensitivity}). Without new data, nothing kept growing in ${cluster}, with or without an outage`;
}

/**
 * States the smallest leak per lost message that the run would have detected.
 * If most lost messages weren't RPCs, as with heartbeats, it also states the
 * higher figure per RPC.
 */
function describeSensitivity(
  bytes: number,
  samples: Readonly<NonEmpty<LineSample>>,
): string {
  const { rpcs, unanswered } = lastItem(samples);
  // A rounded bound could be too low.
  const each = `less than ${bytes} ${bytes === 1 ? "byte" : "bytes"} each`;
  const areMostlyRpcs = rpcs >= THRESHOLDS.most * unanswered;
  if (rpcs === 0 || areMostlyRpcs) return each;
  const bytesPerRpc = boundPerEvent(samples, ({ rpcs }) => rpcs);
  return `${each}, or ${bytesPerRpc} for each of their ${counted(rpcs, "RPC")}`;
}

/**
 * Describes the extra run in which services didn't answer, if it lost some
 * requests and found no leak.
 */
function describeSilentServices(
  { withSilentServices }: ByLine,
): LeakStatement[] {
  if (withSilentServices === undefined) return [];
  const { verdict, lost, lingering } = withSilentServices;
  if (verdict.verdict !== "no-leak" || lost === 0) return [];
  if (!lingering) {
    const requests = counted(lost, "request");
    return [
      `${requests} to a service that didn't answer caused no lasting growth.`,
    ];
  }
  const stay = describeStay(lingering);
  return [{
    intro:
      `If a service doesn't answer, the memory of that request stays for ${stay}:`,
    sites: lingering.sites,
  }];
}

function describeLateReplies(run: ByLine): string[] {
  const count = countCheckedReplies(run);
  if (count === 0) return [];
  const tried = rounded(count);
  return [
    `Replies that came late or twice caused no lasting growth (${tried} tried).`,
  ];
}

/** Counts the late and repeated replies of the checks that have a result. */
function countCheckedReplies(
  { lateReplies, withSilentServices }: ByLine,
): number {
  const countOf = (check?: LateReplies) =>
    check && !check.unchecked ? check.count : 0;
  return countOf(lateReplies) + countOf(withSilentServices?.lateReplies);
}

/** Lists the memory that grew even without loss, and so counts as data. */
function describeData(
  { data = [] }: ByLine,
  withLoss: readonly LineSample[],
): LeakStatement[] {
  const span = spanOf(withLoss);
  if (data.length === 0 || !span) return [];
  const size = amount("bytes", totalBytes(data));
  const requests = counted(countRequests(span), "request");
  return [{
    intro:
      `With and without loss, the nodes kept ${size} for ${requests} with new data. Gyre takes that for data, so make sure that you need it:`,
    sites: data.slice(0, MAX_DATA_SITES),
  }];
}

function listBlindSpots(
  run: ByLine,
  withLoss: readonly LineSample[],
): string[] {
  const spots = [
    describePeerBlindSpot(run, withLoss),
    "memory that grows with new data, also for RPCs that pass it on and are answered",
    ...listServiceBlindSpots(run),
    ...listReplyBlindSpots(run, withLoss),
  ];
  if (run.allNodes) {
    const { nodes } = run.allNodes;
    spots.push(`all ${nodes} nodes (--node-count ${nodes} runs them)`);
  }
  return spots;
}

function describePeerBlindSpot(
  { cleared }: ByLine,
  withLoss: readonly LineSample[],
): string {
  if (hasLostMessages(withLoss)) return "a single peer that stays down";
  // A pass has cleared every question that was asked. Only a single node is
  // asked fewer than all.
  const isSingleNode = cleared.length < QUESTIONS.length;
  const reason = isSingleNode
    ? "there is only one node"
    : "the nodes sent each other nothing";
  return `lost messages between nodes (${reason})`;
}

function listServiceBlindSpots(
  { withSilentServices: services }: ByLine,
): string[] {
  if (services === undefined) return [];
  const spot = "requests to services that get no reply";
  if (services.verdict.verdict === "unknown") {
    return [`${spot} (${describeExtraRunFailure(services.verdict)})`];
  }
  if (services.lost === 0) return [`${spot} (the nodes sent none in that run)`];
  return [];
}

function listReplyBlindSpots(
  run: ByLine,
  withLoss: readonly LineSample[],
): string[] {
  const spots: string[] = [];
  const forPeers = explainUncheckedPeerReplies(run, withLoss);
  if (forPeers) spots.push(`late or repeated replies of peers (${forPeers})`);
  const forServices = explainUncheckedServiceReplies(run);
  if (forServices) {
    spots.push(`late or repeated replies of services (${forServices})`);
  }
  if (countCheckedReplies(run) > 0) spots.push(describeUntriedDelays(run));
  return spots;
}

function explainUncheckedPeerReplies(
  { lateReplies }: ByLine,
  withLoss: readonly LineSample[],
): string | undefined {
  if (lateReplies === undefined) return undefined;
  const { unchecked, count } = lateReplies;
  if (unchecked) return describeExtraRunFailure(unchecked);
  // Without any messages between nodes, another blind spot covers the replies.
  if (count === 0 && hasLostMessages(withLoss)) {
    return "none of their messages had an 'in_reply_to'";
  }
  return undefined;
}

function explainUncheckedServiceReplies(
  { withSilentServices }: ByLine,
): string | undefined {
  if (withSilentServices === undefined) return undefined;
  const { lateReplies, verdict } = withSilentServices;
  if (lateReplies?.unchecked) {
    return describeExtraRunFailure(lateReplies.unchecked);
  }
  // "That run" refers to the blind spot before this one, on silent services.
  return verdict.verdict === "unknown" ? "they come after that run" : undefined;
}

/** Names the delays that the check of late replies has left out. */
function describeUntriedDelays({ isRealTime }: ByLine): string {
  const { virtual, real } = THRESHOLDS.late.delayMs;
  return isRealTime
    ? `replies that miss a timeout of more than ${real / 1000} s`
    : `replies that are only seconds late, or miss a timeout of more than ${
      virtual / 1000
    } s`;
}

/** Says why an extra run, such as that with silent services, has no result. */
function describeExtraRunFailure(verdict: NoVerdict): string {
  return `in that run, ${reasonText(verdict)}`;
}
