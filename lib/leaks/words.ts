/** The text of a verdict of `gyre leaks`. */
import type { Usage } from "../process/machine.ts";
import type { Sample } from "./experiment.ts";
import type { Leak, LeakResult, NoVerdict } from "./verdict.ts";

const NOUNS = { bytes: "byte", threads: "thread", files: "open file" };
const FIX = "  Fix: give each callback a deadline, and remove it then.";
const GO_FIX =
  " A context's timeout doesn't remove it: use Send, and a table of your own.";

/** Returns the verdict, and then the evidence. */
export function verdictLines(
  { verdict, samples }: LeakResult,
  node: string,
): string[] {
  const last = samples.at(-1)!;
  if (verdict.verdict === "leak") return leakLines(verdict, samples, node);
  if (verdict.verdict === "unknown") {
    return [`No verdict: ${reasonText(verdict, samples, node)}.`];
  }
  const { bytes, messages, smallestLeak } = verdict;
  const hasPeers = last.unanswered > 0;
  const span = hasPeers
    ? counted(messages, "unanswered message")
    : `${rounded(messages)} messages to clients and services`;
  return [
    `No leak: ${node} stayed at ${
      amount("bytes", bytes)
    } over the last ${span} (less than ${smallestLeak} bytes each).`,
    ...hasPeers ? [] : [`It sent nothing to peers in ${duration(last.ms)}.`],
  ];
}

function leakLines(
  { resource, per, each, hourly, usesGoLibrary }: Leak,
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
  const holder = resource === "threads" ? "a thread waits" : "a callback stays";
  const [claim, ...causes] = {
    message: [
      `keeps ${kept} for each message that gets no reply`,
      usesGoLibrary
        ? "Likely cause: RPC and SyncRPC of Maelstrom's Go library keep a callback until its reply comes."
        : `Likely cause: ${holder} until its reply comes.`,
      `${FIX}${usesGoLibrary ? GO_FIX : ""} See docs/leaks.md of Gyre.`,
    ],
    request: [
      `keeps ${kept} for each request, although they add nothing to remember`,
      "Likely cause: a request stays in a table, or its handler never ends. A run without requests didn't grow like this.",
    ],
    hour: [
      isMemory
        ? `grows by ${kept} an hour`
        : `has more and more ${NOUNS[resource]}s`,
      per
        ? "It grows without requests, too: look for a thread, a goroutine or a table entry that its timers or retries leave behind."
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

function reasonText(
  verdict: NoVerdict,
  samples: readonly Sample[],
  node: string,
): string {
  if (verdict.reason === "failed") return verdict.failure;
  const last = samples.at(-1);
  const after = last ? `after ${progressText(last)}` : `while ${node} started`;
  switch (verdict.reason) {
    case "interrupted":
      return `interrupted ${after}`;
    case "out-of-time":
      return `time ran out ${after}. For a longer run, raise --max-seconds`;
    case "too-large":
      return `${node} grew too fast to tell a leak from a long timeout, so it was ended ${after}`;
    case "too-few":
      return `${node} sent too little to tell: ${
        counted(last!.unanswered, "message")
      } to its peers in ${duration(last!.ms)}. It answered ${
        rounded(last!.replies)
      } of ${counted(last!.requests, "request")}`;
  }
}

/** Describes the state of a run. */
export function progressText({ ms, unanswered, bytes }: Sample): string {
  return `${duration(ms)} and ${
    counted(unanswered, "unanswered message")
  }, at ${amount("bytes", bytes)}`;
}

/** Formats an amount of a resource, such as "51 MB" or "2 threads". */
export function amount(resource: keyof Usage, value: number): string {
  if (resource !== "bytes" || value < 1e4) {
    return counted(value < 10 ? value : Math.round(value), NOUNS[resource]);
  }
  const [unit, size] = value < 1e6
    ? ["kB", 1e3]
    : value < 1e9
    ? ["MB", 1e6]
    : ["GB", 1e9];
  return `${rounded(value / size, 2)} ${unit}`;
}

export function duration(ms: number): string {
  const [unit, size] = ms < 120e3
    ? ["second", 1e3]
    : ms < 7.2e6
    ? ["minute", 60e3]
    : ["hour", 3.6e6];
  return counted(Math.round(ms / size), `virtual ${unit}`);
}

function counted(count: number, noun: string): string {
  const text = rounded(count, count < 10 ? 2 : 3);
  return `${text} ${noun}${text === "1" ? "" : "s"}`;
}

export function rounded(value: number, digits = 3): string {
  return value.toLocaleString("en", { maximumSignificantDigits: digits });
}
