/** The verdict of a test in words. */
import { canonical } from "../util/canonical.ts";
import { plural } from "../util/plural.ts";
import type { Finding, HistoryEntry } from "../checkers/history.ts";
import { summarize } from "../checkers/metrics.ts";
import { createWorkload } from "../maelstrom/workloads.ts";
import { isComplete } from "../runner/load.ts";
import type { Fault } from "../runner/network.ts";
import type { TestOptions } from "../runner/options.ts";
import { stableLatencies } from "../runner/propagation.ts";
import type { TestResult } from "../runner/result.ts";
import { listed } from "../util/listed.ts";
import { causeLines, seconds } from "./cause_lines.ts";
import {
  causesOfTest,
  messagesPerRequest,
  problemsOf,
  requestsOf,
} from "./test_causes.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** The maximum number of problems, and of hints. */
const MAX_SHOWN = 5;
/** The maximum length of a line that a node printed. */
const MAX_LINE = 300;

/**
 * Returns the verdict as lines of text.
 *
 * @param totalMs The duration of the whole test.
 */
export function verdictLines(
  result: TestResult,
  options: TestOptions,
  totalMs: number,
): string[] {
  const { outcome, history, faults } = result;
  const isValid = outcome === "valid";
  const cost = costOf(result, totalMs);
  const causes = causeLines(causesOfTest(result), seconds, isValid);
  if (isValid) {
    const workload = createWorkload(options.workload, options);
    return [
      `${HEADINGS[outcome]}: ${workload.summary(history)}. ${cost}`,
      ...workload.hasStableLatencies ? latencyLines(history) : [],
      ...faultLines(faults, "Hint: ", "  "),
      ...causes,
      ...hintsOn(result).map((text) => `Hint: ${text}`),
    ];
  }
  const [headline, ...others] = problemLines(result);
  return [
    `${HEADINGS[outcome]}: ${headline}.`,
    ...others.map((line) => `  ${line}`),
    ...causes,
    ...outcome === "failed" ? [] : [cost],
  ];
}

/** Returns the problems. Rejected output comes first: it loses replies. */
function problemLines(result: TestResult): string[] {
  const { failure, faults, history, warnings } = result;
  const problems = problemsOf(result);
  const [first] = problems;
  const isCrash = failure !== undefined && first === undefined;
  const lines = [
    ...isCrash ? [failure] : [],
    ...faultLines(faults, "", ""),
    ...first?.check === "set" && first.kind === "missing-values"
      ? [describeMissing(first, history)]
      : listOf(problems),
  ];
  const isUnanswered = first?.kind === "no-final-read" ||
    history.some(({ index, unanswered }) =>
      unanswered && index === first?.operations?.[0]
    );
  const node = [first?.nodes?.[0] ?? "", ...Object.keys(warnings)].find((id) =>
    id in warnings
  );
  if (isUnanswered && node !== undefined) {
    lines.push(`The log of ${node}: ${warnings[node]!.slice(0, MAX_LINE)}`);
  }
  return lines;
}

/** Returns the first fault of each kind, and the line that the node printed. */
function faultLines(
  faults: readonly Fault[],
  prefix: string,
  indent: string,
): string[] {
  return [...new Set(faults.map(({ kind }) => kind))].flatMap((kind) => {
    const group = faults.filter((fault) => fault.kind === kind);
    const [{ text, line }] = group as [Fault];
    const more = group.length > 1 ? ` (${group.length} times)` : "";
    return [
      `${prefix}${text}${more}`,
      ...line === "" ? [] : [indent + line.slice(0, MAX_LINE)],
    ];
  });
}

/** Returns the texts of the first problems, and the number of the others. */
function listOf(problems: readonly Finding[]): string[] {
  const texts = problems.filter(({ unlisted }) => unlisted === undefined)
    .map(({ text }) => text);
  const shown = texts.slice(0, MAX_SHOWN);
  const others = texts.length - shown.length +
    problems.reduce((sum, { unlisted = 0 }) => sum + unlisted, 0);
  return others > 0
    ? [...shown, `and ${plural(others, "other problem")}`]
    : shown;
}

function describeMissing(
  { nodes, values = [] }: Finding,
  history: readonly HistoryEntry[],
): string {
  const adds = history.filter(({ f, status }) =>
    f === "add" && status === "ok"
  );
  return `${nodes![0]} is missing ${values.length} of ${
    plural(adds.length, "acknowledged message")
  }, for example ${canonical(values[0])}`;
}

/** Returns the problems of a valid test: the first of each stricter check, and last reads without a result. */
function hintsOn({ hints, history }: TestResult): string[] {
  const texts = hints.filter(({ check }, i) =>
    hints.findIndex((other) => other.check === check) === i
  ).map(({ text }) => text);
  const refused = history.filter(({ final, f, status }) =>
    final && f === "read" && status !== "ok"
  );
  const nodes = [...new Set(refused.map(({ node }) => node))].sort();
  if (nodes.length > 0) {
    const reads = nodes.length === 1 ? "its last read" : "their last reads";
    texts.push(
      `${listed(nodes)} did not answer ${reads}: ${
        refused[0]!.error ?? "no reply"
      }`,
    );
  }
  return texts.slice(0, MAX_SHOWN);
}

function costOf(result: TestResult, totalMs: number): string {
  const requests = requestsOf(result.history);
  const each = messagesPerRequest(result);
  return `${plural(requests, "request")}, ${each.toFixed(1)} messages each, ${
    (totalMs / 1000).toFixed(1)
  } s.`;
}

/** Describes the time until all nodes knew a value. */
function latencyLines(history: readonly HistoryEntry[]): string[] {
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
