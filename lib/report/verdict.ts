/** The verdict of a test in words. */
import { canonical } from "../util/canonical.ts";
import { plural } from "../util/plural.ts";
import type { Finding, HistoryEntry } from "../checkers/history.ts";
import { summarize } from "../checkers/metrics.ts";
import { hintsOn, messagesPerRequest } from "../explain/hints.ts";
import { createWorkload } from "../maelstrom/workloads.ts";
import { isComplete } from "../runner/load.ts";
import type { Fault } from "../runner/network.ts";
import type { TestOptions } from "../runner/options.ts";
import { stableLatencies } from "../runner/propagation.ts";
import type { TestResult } from "../runner/result.ts";
import {
  findMissing,
  lossAfter,
  type MissingValue,
  type StoryLine,
  storyOf,
} from "../explain/story.ts";
import { findWrongReply, lastStep } from "../runner/unanswered.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** How many problems of a kind are shown. */
const MAX_SHOWN = 5;
/** How much of a line that a node printed is shown. */
const MAX_LINE = 300;
/** How long Maelstrom waits before the last reads, in s. */
const MAELSTROM_IDLE_S = 10;

/**
 * The verdict as lines of text.
 *
 * @param result The test's result.
 * @param options The test's options.
 * @param totalMs How long the whole test took, in ms.
 */
export function verdictLines(
  result: TestResult,
  options: TestOptions,
  totalMs: number,
): string[] {
  const { outcome, history } = result;
  const missing = outcome === "invalid" ? findMissing(history) : undefined;
  const [first = "", ...others] = missing
    ? [describeMissing(missing)]
    : problemsOf(result);
  const wrongReply = findWrongReply(result);
  const cost = outcome === "valid" ? ` ${costOf(result, totalMs)}` : "";
  const workload = createWorkload(options.workload, options);
  const headline = outcome === "valid" ? workload.summary(history) : first;
  return [
    `${HEADINGS[outcome]}: ${headline}.${cost}`,
    ...outcome === "valid" && workload.hasStableLatencies
      ? latencyLines(history)
      : [],
    ...missing ? storyLines(missing, result) : indent(others),
    ...outcome === "valid" ? [] : mentioned(first, result),
    ...first.includes("no reply") ? reasonLines(result, wrongReply) : [],
    ...faultLines(result, first),
    ...hintsOn(result, options, wrongReply).slice(0, MAX_SHOWN)
      .map((text) => `Hint: ${text}`),
  ];
}

/** What a log says about a missing reply, or else what its node did last. */
function reasonLines(
  result: TestResult,
  wrongReply: string | undefined,
): string[] {
  const [first] = Object.entries(result.warnings);
  if (first) {
    return [`  The log of ${first[0]}: ${first[1].slice(0, MAX_LINE)}`];
  }
  const step = wrongReply === undefined ? lastStep(result) : undefined;
  return step === undefined ? [] : [`  ${step}`];
}

/** The first fault of each kind, with the line that the node printed. */
function faultLines(
  { outcome, faults }: TestResult,
  headline: string,
): string[] {
  const prefix = outcome === "valid" ? "Hint: " : "";
  const groups = new Map<string, Fault[]>();
  for (const fault of faults) {
    groups.set(fault.kind, [...groups.get(fault.kind) ?? [], fault]);
  }
  return [...groups.values()].slice(0, MAX_SHOWN).flatMap((group) => {
    const [{ text, line }] = group as [Fault];
    const more = group.length > 1 ? ` (${group.length} times)` : "";
    return [
      text === headline
        ? `  The first of ${plural(group.length, "such message")}:`
        : `${prefix}${text}${more}`,
      ...line === "" ? [] : [`  ${line.slice(0, MAX_LINE)}`],
    ];
  });
}

function indent(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}

function problemsOf(
  { failure, findings, outcome, faults }: TestResult,
): string[] {
  if (failure !== undefined) return [failure];
  const wanted = outcome === "invalid" ? "fail" : "unknown";
  const problems = findings.filter((finding) => finding.outcome === wanted)
    .sort((a, b) => Number(isCause(b)) - Number(isCause(a)));
  // Maelstrom's clients ignore such a reply, so its values seem to be lost.
  const malformed = faults.find(({ kind }) => kind === "malformed-reply");
  if (malformed !== undefined && !problems.some(isCause)) {
    return [malformed.text];
  }
  const texts = problems.filter(({ unlisted }) => unlisted === undefined)
    .map(({ text }) => text);
  const shown = texts.slice(0, MAX_SHOWN);
  const others = texts.length - shown.length +
    problems.reduce((sum, { unlisted = 0 }) => sum + unlisted, 0);
  return others > 0
    ? [...shown, `and ${plural(others, "other problem")}`]
    : shown;
}

/** Whether other problems may follow from one: no request of some type succeeded. */
function isCause({ check }: Finding): boolean {
  return check === "succeeded";
}

function costOf(result: TestResult, totalMs: number): string {
  const requests = result.history.filter(({ final }) => !final).length;
  const each = messagesPerRequest(result);
  const inMaelstrom = each + MAELSTROM_IDLE_S * result.idleTraffic / requests;
  const more = inMaelstrom > 1.1 * each
    ? ` (about ${
      inMaelstrom.toFixed(1)
    } in Maelstrom, which counts ${MAELSTROM_IDLE_S} more seconds)`
    : "";
  return `${plural(requests, "request")}, ${
    each.toFixed(1)
  } messages each${more}, ${(totalMs / 1000).toFixed(1)} s.`;
}

/** How long it took until all nodes knew a value. */
function latencyLines(
  history: readonly HistoryEntry[],
): string[] {
  if (!isComplete(history)) return [];
  const latencies = stableLatencies(history);
  if (latencies.length === 0) return [];
  const { medianMs, maxMs } = summarize(latencies);
  return [
    `All nodes had a message ${Math.round(medianMs)} ms (median), ${
      Math.round(maxMs)
    } ms (maximum) after a client knew that it was stored.`,
  ];
}

function describeMissing(
  { node, value, missing, acknowledged }: MissingValue,
): string {
  return `${node} is missing ${missing} of ${
    plural(acknowledged, "acknowledged message")
  }, for example ${canonical(value)}`;
}

function storyLines(missing: MissingValue, result: TestResult): string[] {
  return storyOf(missing, result).map(lineOf);
}

function lineOf({ atUs, text }: StoryLine): string {
  return `${atUs === undefined ? " ".repeat(8) : seconds(atUs)}  ${text}`;
}

function seconds(us: number): string {
  return `${(us / 1e6).toFixed(2).padStart(6)} s`;
}

/** The operations that a text mentions by number, with their times, and a kill of their node in between. */
function mentioned(text: string, result: TestResult): string[] {
  const numbers = [...text.matchAll(/\boperations? (\d+)(?: and (\d+))?/g)]
    .flatMap(([, ...all]) => all.filter(Boolean).map(Number));
  const entries = [...new Set(numbers)].slice(0, MAX_SHOWN).flatMap((number) =>
    result.history.find(({ index }) => index === number) ?? []
  );
  const lines = entries.flatMap((entry) => {
    const isExplained = entry.error !== undefined && text.includes(entry.error);
    return [
      describeOperation(entry, isExplained),
      ...lossAfter(entry, result).map(lineOf),
    ];
  });
  const [first, last] = [entries[0], entries.at(-1)];
  if (first === undefined || last === first) return lines;
  const killed = result.causedFaults.find(({ kind, nodes, fromUs }) =>
    kind === "kill" && nodes.includes(first.node) &&
    first.invokedAt * 1000 < fromUs && fromUs < last!.invokedAt * 1000
  );
  if (killed === undefined) return lines;
  const kill = { atUs: killed.fromUs, text: `${first.node} was killed` };
  return [...lines.slice(0, -1), lineOf(kill), ...lines.slice(-1)];
}

function describeOperation(entry: HistoryEntry, isExplained: boolean): string {
  const { index, process, node, request, invokedAt, status } = entry;
  const { type, ...fields } = request!;
  const asked = `${type}${
    Object.keys(fields).length > 0 ? ` ${canonical(fields)}` : ""
  }`;
  const reply = status === "ok"
    ? entry.result === undefined ? "ok" : canonical(entry.result)
    : entry.error ?? "no reply";
  return `${seconds(invokedAt * 1000)}  operation ${index}: ${
    process.split(".")[0]
  } sent ${asked} to ${node}${isExplained ? "" : `, result: ${reply}`}`.slice(
    0,
    MAX_LINE,
  );
}
