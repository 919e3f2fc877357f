/**
 * Converts a simulation to the result of a test, which reports are made from.
 */
import { parseJson, stringifyJson } from "../../../util/json.ts";
import { findCheckedKind } from "../../../testing/checkers/checked_kind.ts";
import type { DataKind } from "../../../testing/checkers/data_kind.ts";
import type { Finding } from "../../../testing/checkers/history.ts";
import { MODULE_RULES } from "../../../testing/causes/rules/programs.ts";
import type { ModuleCause } from "../../../testing/causes/detectors/cause.ts";
import { explainWith } from "../../../testing/causes/explain.ts";
import { isInternal } from "../../../testing/causes/messages/message.ts";
import { resolveWorkload } from "../../../testing/maelstrom/workload.ts";
import type { CausedFault } from "../../runner/nemesis.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { dropsOf } from "../../runner/scripted_nemesis.ts";
import type {
  SimulationOptions,
  SimulationResult,
} from "../../../testing/sim/mod.ts";
import { rankViolations } from "../../../testing/sim/shrink.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { FLOOD } from "./flood_limit.ts";

/** The result of a run that ended before anything was recorded. */
export const EMPTY_RESULT: TestResult = {
  outcome: "failed",
  failure: undefined,
  isShort: true,
  warnings: {},
  findings: [],
  hints: [],
  rejections: [],
  causedFaults: [],
  pipeEvents: [],
  history: [],
  messages: [],
  messageCount: 0,
  messagesBetweenNodes: 0,
  loadMs: 0,
  elapsedMs: 0,
};

const OUTCOMES = {
  pass: "valid",
  fail: "invalid",
  undecided: "unknown",
} as const;

/**
 * Converts the result of a simulation to the form that tests of programs have.
 *
 * @param trace The lines of the trace. Its end may be missing.
 */
export function toTestResult(
  result: SimulationResult,
  options: SimulationOptions,
  trace: readonly string[],
): TestResult {
  const { outcome, history, counts, simulatedMs } = result;
  const events: TraceEvent[] = trace.map((line) => parseJson(line));
  const failure = describeEarlyEnd(result);
  const findings = failure ? [] : collectFindings(result);
  const messages = collectMessages(events);
  const isTruncated = trace.length < result.events;
  const dataKind = findDataKind(result, options);
  const lastLoadRequest = history.findLast(({ final }) => !final);
  return {
    ...EMPTY_RESULT,
    outcome: OUTCOMES[outcome],
    failure,
    findings,
    // Only the trace has the order of events that happen at the same time.
    causes: outcome === "pass" ? [] : explainWith<ModuleCause>(MODULE_RULES, {
      findings,
      history,
      trace: events,
      isTruncated,
      dataKind,
    }),
    causedFaults: listCausedFaults(result, options),
    leadership: result.elections?.leadership,
    finalReads: result.elections?.finalReads,
    history,
    dataKind,
    messages,
    messageCount: counts.messages,
    messagesBetweenNodes: messages.filter(isInternal).length,
    loadMs: lastLoadRequest?.invokedAt ?? 0,
    elapsedMs: simulatedMs,
  };
}

/** Says why a run has no findings, if a flood or a bug in Gyre has ended it. */
function describeEarlyEnd(
  { outcome, violations: [first] }: SimulationResult,
): string | undefined {
  if (first?.check === FLOOD) return first.text;
  const isSpoiled = first?.isGyreBug && outcome === "undecided";
  return isSpoiled ? `${first.check}: ${first.text}` : undefined;
}

/** Returns the kind of data that a simulation's workload declares, or else that its checker implies. */
export function findDataKind(
  { findings, history }: SimulationResult,
  { workload }: SimulationOptions,
): DataKind | undefined {
  const declared = workload ? resolveWorkload(workload).dataKind : undefined;
  return declared ?? findCheckedKind(findings, history);
}

/**
 * Returns the few facts about a passed simulation that the verdict of a search
 * needs: its leaders, its final reads and its crashes.
 */
export function toBriefResult(
  result: SimulationResult,
  options: SimulationOptions,
): TestResult {
  const faults = listCausedFaults(result, options);
  return {
    ...EMPTY_RESULT,
    outcome: "valid",
    causedFaults: faults.filter(({ kind }) => kind === "crash"),
    leadership: result.elections?.leadership,
    finalReads: result.elections?.finalReads,
  };
}

function listCausedFaults(
  { faults, elections, simulatedMs }: SimulationResult,
  { onlyFaults }: SimulationOptions,
): CausedFault[] {
  // The result lists all planned faults, including those that never began.
  const begun = faults
    .filter((_, index) => onlyFaults?.includes(index) ?? true)
    .filter(({ at }) => at <= simulatedMs);
  if (elections === undefined) return begun.map(toCausedFault);
  return [...begun, ...elections.chosenFaults]
    .sort((a, b) => a.at - b.at)
    .map(toCausedFault);
}

function toCausedFault(fault: Fault): CausedFault {
  return {
    kind: fault.kind,
    fromUs: fault.at * 1000,
    untilUs: fault.until * 1000,
    nodes: "node" in fault ? [fault.node] : [],
    drops: dropsOf(fault),
    scripted: fault,
  };
}

/**
 * Returns all findings, the most important first: the workload's failed checks,
 * then the simulator's other violations, and then the rest.
 */
function collectFindings(result: SimulationResult): Finding[] {
  const findings = result.findings.map(withCheckName);
  const checks = new Set(findings.map(({ check }) => check));
  const violated = rankViolations(result)
    .filter(({ check }) => !checks.has(check))
    .map(({ event, atMs, node, ...violation }): Finding => {
      const when = `${atMs} ms, event ${event}`;
      const where = node === undefined ? when : `${node}, ${when}`;
      const text = `${violation.check}: ${violation.text} (${where})`;
      return { ...violation, outcome: "fail", text };
    });
  const failed = findings.filter(({ outcome }) => outcome === "fail");
  const others = findings.filter(({ outcome }) => outcome !== "fail");
  return [...failed, ...violated, ...others];
}

/**
 * Starts the text of a listed finding with the name of its check, if it has no
 * kind that says what is wrong.
 */
function withCheckName(finding: Finding): Finding {
  if (finding.kind || finding.unlisted) return finding;
  return { ...finding, text: `${finding.check}: ${finding.text}` };
}

/**
 * Rebuilds the messages from a trace. An event has a time `t` in ms and a kind
 * `e`, and refers to a message by `m`, the position among all sent messages.
 */
function collectMessages(events: readonly TraceEvent[]): SentMessage[] {
  const messages: SentMessage[] = [];
  let arrivals = 0;
  for (const { t, e, m, src = "", dest = "", body, why } of events) {
    const us = Math.round(t * 1000);
    if (e === "send") {
      const line = stringifyJson({ src, dest, body });
      messages.push({ sentUs: us, src, dest, line });
    }
    const message = m === undefined ? undefined : messages[m];
    if (message === undefined) continue;
    if (e === "lost" && why !== undefined) message.lost = why;
    if (e === "recv") {
      // A duplicated message arrives twice, and keeps the turn of its first copy.
      if (message.arrivedUs === undefined) message.arrivedUs = us;
      else message.againUs = us;
      message.turn ??= arrivals++;
    }
  }
  return messages;
}
