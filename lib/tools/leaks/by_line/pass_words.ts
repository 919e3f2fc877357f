/** The text of a run with probes that has found no leak. */
import { amount, counted, rounded } from "../amounts.ts";
import { reasonText } from "../reasons.ts";
import type { LeakStatement } from "../statement.ts";
import type { ByLine, LateReplies, Lingering, NoLeak } from "../verdict.ts";
import { bytesOf, spanOf } from "./conclusion.ts";
import { floorOf } from "./rule.ts";
import {
  hasLostMessages,
  type LineSample,
  QUESTIONS,
  requestsOf,
} from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** The largest number of sites that are shown as data. */
const MAX_DATA_SITES = 2;

/**
 * @param withLoss The samples of the scenario "lost".
 * @param unchecked The bugs that this workload can't reveal.
 */
export function passLines(
  { messages, smallestLeak }: NoLeak,
  run: ByLine,
  withLoss: readonly LineSample[],
  unchecked: readonly string[],
): LeakStatement[] {
  const { nodes, leakedWith, lingering } = run;
  const loses = hasLostMessages(withLoss);
  const cluster = counted(nodes, "node");
  const claim = lingering
    ? [
      `No leak: memory stops growing, but that of a lost message stays for ${
        stayText(lingering)
      }.`,
      { sites: lingering.sites },
    ]
    : loses
    ? [
      `No leak: ${
        counted(messages, "lost message")
      } caused no lasting growth (${
        sensitivityText(smallestLeak, withLoss)
      }). Without new data, nothing kept growing in ${cluster}, with or without an outage.`,
    ]
    : [
      `No leak: nothing kept growing in ${cluster} during ${
        counted(messages, "request")
      }.`,
    ];
  return [
    ...claim,
    ...serviceLines(run),
    ...replyLines(run),
    ...dataLines(run, withLoss),
    { unchecked: [...blindSpotsOf(run, loses), ...unchecked] },
    ...leakedWith
      ? [
        `With only ${leakedWith} nodes, memory did keep growing: --node-count ${leakedWith} shows where.`,
      ]
      : [],
  ];
}

/**
 * Formats how long memory is kept. A sampling probe, which counts no objects,
 * is less precise, so its result gets only one significant digit.
 */
export function stayText({ stayMs, sites: [first] }: Lingering): string {
  return `about ${rounded(stayMs / 1000, first!.objects > 0 ? 2 : 1)} s`;
}

/**
 * Describes the extra run in which services didn't answer, if it lost some
 * requests and found no leak.
 */
function serviceLines({ withSilentServices }: ByLine): LeakStatement[] {
  const { verdict, lost = 0, lingering } = withSilentServices ?? {};
  if (verdict?.verdict !== "no-leak" || lost === 0) return [];
  return lingering
    ? [{
      intro:
        `If a service doesn't answer, the memory of that request stays for ${
          stayText(lingering)
        }:`,
      sites: lingering.sites,
    }]
    : [
      `${
        counted(lost, "request")
      } to a service that didn't answer caused no lasting growth.`,
    ];
}

/** Counts the late and repeated replies of the checks that have a result. */
function checkedReplies({ lateReplies, withSilentServices }: ByLine): number {
  const countOf = (check?: LateReplies) =>
    check && !check.unchecked ? check.count : 0;
  return countOf(lateReplies) + countOf(withSilentServices?.lateReplies);
}

function replyLines(run: ByLine): string[] {
  const count = checkedReplies(run);
  return count === 0 ? [] : [
    `Replies that came late or twice caused no lasting growth (${
      rounded(count)
    } tried).`,
  ];
}

function replyBlindSpots(run: ByLine, loses: boolean): string[] {
  const { lateReplies: ofPeers, withSilentServices: services } = run;
  const spots: string[] = [];
  const add = (senders: string, reason: string) =>
    spots.push(`late or repeated replies of ${senders} (${reason})`);
  if (ofPeers?.unchecked) {
    add("peers", `in that run, ${reasonText(ofPeers.unchecked)}`);
  } else if (loses && ofPeers?.count === 0) {
    add("peers", "none of their messages had an 'in_reply_to'");
  }
  if (services?.lateReplies?.unchecked) {
    add(
      "services",
      `in that run, ${reasonText(services.lateReplies.unchecked)}`,
    );
  } else if (services?.verdict.verdict === "unknown") {
    add("services", "they come after that run");
  }
  if (checkedReplies(run) > 0) {
    spots.push(
      run.isRealTime
        ? `replies that miss a timeout of more than ${
          THRESHOLDS.late.leastMs / 1000
        } s`
        : "replies that are only seconds late",
    );
  }
  return spots;
}

function dataLines(
  { data = [] }: ByLine,
  samples: readonly LineSample[],
): LeakStatement[] {
  if (data.length === 0) return [];
  const [from, to] = spanOf(samples);
  return [{
    intro: `With and without loss, the nodes kept ${
      amount("bytes", bytesOf(data))
    } for ${
      counted(requestsOf(to, from), "request")
    } with new data. Gyre takes that for data, so make sure that you need it:`,
    sites: data.slice(0, MAX_DATA_SITES),
  }];
}

function blindSpotsOf(run: ByLine, loses: boolean): string[] {
  const { cleared, allNodes, withSilentServices: services } = run;
  const reason = cleared.length < QUESTIONS.length
    ? "there is only one node"
    : "the nodes sent each other nothing";
  const serviceReason = services?.verdict.verdict === "unknown"
    ? `in that run, ${reasonText(services.verdict)}`
    : services?.lost === 0 && "the nodes sent none in that run";
  return [
    loses
      ? "a single peer that stays down"
      : `lost messages between nodes (${reason})`,
    "memory that grows with new data, also for RPCs that pass it on and are answered",
    ...serviceReason
      ? [`requests to services that get no reply (${serviceReason})`]
      : [],
    ...replyBlindSpots(run, loses),
    ...allNodes
      ? [
        `all ${allNodes.nodes} nodes (--node-count ${allNodes.nodes} runs them)`,
      ]
      : [],
  ];
}

/**
 * States the smallest leak per lost message that the run would have detected.
 * If most lost messages weren't RPCs, as with heartbeats, it also states the
 * higher figure per RPC.
 */
function sensitivityText(
  bytes: number,
  samples: readonly LineSample[],
): string {
  const { rpcs, unanswered } = samples.at(-1)!;
  const each = `less than ${counted(bytes, "byte")} each`;
  if (rpcs === 0 || rpcs >= THRESHOLDS.most * unanswered) return each;
  const forRpc = rounded(Math.ceil(2 * floorOf(samples) / rpcs));
  return `${each}, or ${forRpc} for each of their ${counted(rpcs, "RPC")}`;
}
