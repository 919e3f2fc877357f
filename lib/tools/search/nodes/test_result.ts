/** Converts a simulation to the result of a test, which reports are made from. */
import type { Finding } from "../../../testing/checkers/history.ts";
import { isInternal } from "../../../testing/explain/messages/message.ts";
import type { CausedFault } from "../../runner/nemesis.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import {
  explain,
  type SimulationOptions,
  type SimulationResult,
} from "../../../testing/sim/mod.ts";
import { rankViolations } from "../../../testing/sim/shrink.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";
import { FLOOD } from "./flood_limit.ts";

/** The result of a run that ended before anything was recorded. */
export const EMPTY_RESULT: TestResult = {
  ...{ outcome: "failed", failure: undefined, isShort: true, warnings: {} },
  ...{
    findings: [],
    hints: [],
    rejections: [],
    causedFaults: [],
    pipeEvents: [],
  },
  ...{ history: [], messages: [], messageCount: 0, messagesBetweenNodes: 0 },
  ...{ loadMs: 0, elapsedMs: 0 },
};

const OUTCOMES = {
  pass: "valid",
  fail: "invalid",
  undecided: "unknown",
} as const;

/** @param trace The first lines of the trace, or all. */
export function testResultOf(
  result: SimulationResult,
  { onlyFaults }: SimulationOptions,
  trace: readonly string[],
): TestResult {
  const { outcome, history, counts, simulatedMs } = result;
  const events: TraceEvent[] = trace.map((line) => JSON.parse(line));
  const [first] = result.violations;
  const failure = first?.check === FLOOD ? first.text : undefined;
  const findings = failure ? [] : findingsOf(result);
  const messages = messagesOf(events);
  const isTruncated = trace.length < result.events;
  const faults = result.faults.filter(({ at }, i) =>
    at <= simulatedMs && (onlyFaults?.includes(i) ?? true)
  );
  return {
    ...EMPTY_RESULT,
    outcome: OUTCOMES[outcome],
    failure,
    findings,
    // Only the trace has the order of events that happen at the same time.
    causes: outcome === "pass"
      ? []
      : explain({ findings, history, trace: events, isTruncated }),
    causedFaults: faults.map((fault): CausedFault => ({
      kind: fault.kind,
      fromUs: fault.at * 1000,
      untilUs: fault.until * 1000,
      nodes: "node" in fault ? [fault.node] : [],
      drops: fault.kind === "partition" && fault.drops || {},
      scripted: fault,
    })),
    history,
    messages,
    messageCount: counts.messages,
    messagesBetweenNodes: messages.filter(isInternal).length,
    loadMs: history.findLast(({ final }) => !final)?.invokedAt ?? 0,
    elapsedMs: simulatedMs,
  };
}

/** Returns the failed checks of the workload, the other violations, and the remaining findings. */
function findingsOf(result: SimulationResult): Finding[] {
  // Without a kind, only the name of the check says what is wrong.
  const found = result.findings.map((one) =>
    one.kind || one.unlisted
      ? one
      : { ...one, text: `${one.check}: ${one.text}` }
  );
  const violated = rankViolations(result)
    .filter(({ check }) => !found.some((one) => one.check === check))
    .map(({ event, atMs, node, ...violation }): Finding => ({
      ...violation,
      outcome: "fail",
      text: `${violation.check}: ${violation.text} (${
        node === undefined ? "" : `${node}, `
      }${atMs} ms, event ${event})`,
    }));
  const fails = ({ outcome }: Finding) => outcome === "fail";
  const others = found.filter((one) => !fails(one));
  return [...found.filter(fails), ...violated, ...others];
}

function messagesOf(events: readonly TraceEvent[]): SentMessage[] {
  const messages: SentMessage[] = [];
  let arrivals = 0;
  for (const { t, e, m, src = "", dest = "", body, why } of events) {
    const us = Math.round(t * 1000);
    const message = messages[m!];
    if (e === "send") {
      const line = JSON.stringify({ src, dest, body });
      messages.push({ sentUs: us, src, dest, line });
    } else if (e === "lost") message!.lost = why!;
    else if (e === "recv") {
      message![message!.arrivedUs === undefined ? "arrivedUs" : "againUs"] = us;
      message!.turn ??= arrivals++;
    }
  }
  return messages;
}
