/**
 * Writes the text of a verdict for a program without a probe (code that reports
 * memory line by line). Such a program is judged by the total size of one node.
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import { probeAdvice } from "../../languages/runtimes.ts";
import { amount, counted, duration, NOUNS, rounded } from "../amounts.ts";
import { noVerdictHeadline } from "../reasons.ts";
import type { Sample } from "../sample.ts";
import type { LeakText } from "../statement.ts";
import type { Leak, LeakResult, NoLeak } from "../verdict.ts";

/**
 * Memory counts as growing if the second half of the run has added this share.
 */
const MIN_GROWTH_SHARE = 0.1;

/**
 * Puts the result of a run that measured only total sizes into words.
 *
 * @param node The id of the only node that ran.
 */
export function describeBySize(result: LeakResult, node: string): LeakText {
  const { verdict, samples } = result;
  if (verdict.verdict === "unknown") {
    const statements = isNonEmpty(samples)
      ? [...describeTrend(samples, node), adviseOnProbe(result)]
      : [];
    return { headline: noVerdictHeadline(verdict), statements };
  }
  if (!isNonEmpty(samples)) throw new RangeError("a verdict needs samples");
  const { headline, statements } = verdict.verdict === "leak"
    ? describeLeak(verdict, samples, node)
    : describePass(verdict, lastItem(samples), node);
  return { headline, statements: [...statements, adviseOnProbe(result)] };
}

/** Says how to get a probe, or why the probe has failed. */
function adviseOnProbe({ probeFailure, source }: LeakResult): string {
  if (probeFailure) {
    return `Gyre measured only the node's size, as its own probe failed. That is no fault of the node: ${probeFailure}`;
  }
  const advice = probeAdvice(source);
  return `For a run of all nodes that names the leaking line, ${advice}.`;
}

function describeTrend(
  samples: Readonly<NonEmpty<Sample>>,
  node: string,
): string[] {
  const last = lastItem(samples);
  const middle = samples.find(({ ms }) => ms >= last.ms / 2) ?? last;
  const size = amount("bytes", last.bytes);
  const trend = last.bytes > middle.bytes * (1 + MIN_GROWTH_SHARE)
    ? `was growing: from ${amount("bytes", middle.bytes)} to ${size}`
    : `was not growing: it stayed near ${size}`;
  const time = duration(last.ms);
  const requests = counted(last.requests, "request");
  const answered = `${rounded(last.replies)} of ${requests}`;
  const rpcs = rounded(last.rpcs);
  return [
    `In ${time}, ${node} answered ${answered}, and asked its silent peers for ${rpcs} replies.`,
    `In the second half, its memory ${trend}.`,
  ];
}

function describePass(
  { bytes, messages, smallestLeak }: NoLeak,
  last: Sample,
  node: string,
): LeakText {
  const hasSentToPeers = last.unanswered > 0;
  const size = amount("bytes", bytes);
  const span = hasSentToPeers
    ? counted(messages, "unanswered RPC")
    : `${rounded(messages)} messages to clients and services`;
  const headline =
    `No leak: ${node} stayed at ${size} over the last ${span} (less than ${smallestLeak} bytes each).`;
  const unchecked = [
    `the other nodes, RPCs that are answered in time, late or twice, and code that needs messages of peers, as only ${node} ran`,
  ];
  if (last.serviceCalls > 0) {
    unchecked.push("requests to services that get no reply");
  }
  const remarks = hasSentToPeers
    ? []
    : [`It sent nothing to peers in ${duration(last.ms)}.`];
  return { headline, statements: [...remarks, { unchecked }] };
}

function describeLeak(
  leak: Leak,
  samples: Readonly<NonEmpty<Sample>>,
  node: string,
): LeakText {
  const { resource, per, hourly } = leak;
  const last = lastItem(samples);
  const before = amount(resource, samples[0][resource]);
  const after = amount(resource, last[resource]);
  const events = describeEvents(leak, last);
  // Pauses distort the hourly growth of threads and files. For a leak that
  // grows with time, the headline already has the rate.
  const showsRate = resource === "bytes" &&
    (per === "message" || per === "request");
  const rate = showsRate ? `: ${amount(resource, hourly)} an hour` : "";
  const time = duration(last.ms);
  return {
    headline: `Leak: ${node} ${describeClaim(leak)}.`,
    statements: [
      `Its peers were silent for ${time}. It got nothing new to remember,`,
      `${events}, and grew from ${before} to ${after}${rate}.`,
      ...describeSecondRun(leak),
    ],
  };
}

function describeClaim({ resource, per, each }: Leak): string {
  const kept = amount(resource, each);
  if (per === "message") {
    return `keeps ${kept} for each message that gets no reply`;
  }
  if (per === "request") {
    return `keeps ${kept} for each request, although they add nothing to remember`;
  }
  if (resource === "bytes") return `grows by ${kept} an hour`;
  return `has more and more ${NOUNS[resource]}s`;
}

function describeEvents(
  { per }: Leak,
  { requests, unanswered }: Sample,
): string {
  if (per === "request") return `got ${counted(requests, "request")}`;
  return unanswered > 0
    ? `sent ${counted(unanswered, "message")}`
    : "sent them nothing";
}

/** Says what the second run, without requests, has shown. */
function describeSecondRun({ per }: Leak): string[] {
  switch (per) {
    case "message":
      return [];
    case "request":
      return ["A run without requests didn't grow like this."];
    case "hour":
      return [
        "It grows without requests, too: look for a thread or a table entry that its timers or retries leave behind.",
      ];
    case undefined:
      return [
        "The run ended before it had found the cause. For a longer run, raise --max-seconds.",
      ];
  }
}
