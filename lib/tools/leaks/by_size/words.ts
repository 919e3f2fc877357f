/**
 * The text of the verdict for a program without a probe, which is judged by the
 * size of one node.
 */
import { probeAdvice } from "../../languages/runtimes.ts";
import { amount, counted, duration, NOUNS, rounded } from "../amounts.ts";
import type { Sample } from "../sample.ts";
import type { LeakStatement } from "../statement.ts";
import type { Leak, LeakResult } from "../verdict.ts";

/** Memory counts as growing if the second half of the run has added this share. */
const GROWING = 0.1;

/** Returns the verdict and its evidence. Without a verdict, it returns only the evidence. */
export function sizeWords(
  { verdict, samples, source, probeFailure }: LeakResult,
  node: string,
): LeakStatement[] {
  const last = samples.at(-1);
  const forLines = probeFailure
    ? `Gyre measured only the node's size, as its own probe failed. That is no fault of the node: ${probeFailure}`
    : `For a run of all nodes that names the leaking line, ${
      probeAdvice(source)
    }.`;
  if (verdict.verdict === "leak") {
    return [...leakLines(verdict, samples, node), forLines];
  }
  if (last === undefined) return [];
  if (verdict.verdict === "unknown") {
    const { bytes } = samples.find(({ ms }) => ms >= last.ms / 2)!;
    const trend = last.bytes > bytes * (1 + GROWING)
      ? `was growing: from ${amount("bytes", bytes)} to`
      : "was not growing: it stayed near";
    return [
      `In ${duration(last.ms)}, ${node} answered ${rounded(last.replies)} of ${
        counted(last.requests, "request")
      }, and asked its silent peers for ${rounded(last.rpcs)} replies.`,
      `In the second half, its memory ${trend} ${amount("bytes", last.bytes)}.`,
      forLines,
    ];
  }
  const { bytes, messages, smallestLeak } = verdict;
  const hasPeers = last.unanswered > 0;
  const span = hasPeers
    ? counted(messages, "unanswered RPC")
    : `${rounded(messages)} messages to clients and services`;
  return [
    `No leak: ${node} stayed at ${
      amount("bytes", bytes)
    } over the last ${span} (less than ${smallestLeak} bytes each).`,
    ...hasPeers ? [] : [`It sent nothing to peers in ${duration(last.ms)}.`],
    {
      unchecked: [
        `the other nodes, RPCs that are answered in time, late or twice, and code that needs messages of peers, as only ${node} ran`,
        ...last.serviceCalls > 0
          ? ["requests to services that get no reply"]
          : [],
      ],
    },
    forLines,
  ];
}

function leakLines(
  { resource, per, each, hourly }: Leak,
  samples: readonly Sample[],
  node: string,
): string[] {
  const [first, last] = [samples[0]!, samples.at(-1)!];
  const kept = amount(resource, each);
  const grew = `grew from ${amount(resource, first[resource])} to ${
    amount(resource, last[resource])
  }`;
  // Pauses distort the hourly growth of threads and files.
  const isMemory = resource === "bytes";
  const rate = isMemory && (per === "message" || per === "request")
    ? `: ${amount(resource, hourly)} an hour`
    : "";
  const sent = per === "request"
    ? `got ${counted(last.requests, "request")}`
    : `sent ${
      last.unanswered ? counted(last.unanswered, "message") : "them nothing"
    }`;
  const [claim, ...causes] = {
    message: [
      `keeps ${kept} for each message that gets no reply`,
    ],
    request: [
      `keeps ${kept} for each request, although they add nothing to remember`,
      "A run without requests didn't grow like this.",
    ],
    hour: [
      isMemory
        ? `grows by ${kept} an hour`
        : `has more and more ${NOUNS[resource]}s`,
      per
        ? "It grows without requests, too: look for a thread or a table entry that its timers or retries leave behind."
        : "The run ended before it had found the cause. For a longer run, raise --max-seconds.",
    ],
  }[per ?? "hour"];
  return [
    `Leak: ${node} ${claim}.`,
    `Its peers were silent for ${
      duration(last.ms)
    }. It got nothing new to remember,`,
    `${sent}, and ${grew}${rate}.`,
    ...causes,
  ];
}
