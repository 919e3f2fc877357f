/** Finds the causes of failed checks in the history and the trace of a run. */
import type { Facts } from "../checkers/facts.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { TraceEvent } from "../sim/trace/event.ts";
import type { Cause } from "./detectors/cause.ts";
import { factsOf, ownSum } from "./detectors/facts.ts";
import { type KeptCallback, keptCallback } from "./detectors/kept_callback.ts";
import { lateInput } from "./detectors/late_input.ts";
import { missingReply, unansweredRequest } from "./detectors/missing_reply.ts";
import { missingValue } from "./detectors/missing_value.ts";
import {
  floodOf,
  lateReply,
  type ProgramCause,
  reusedId,
  roundedId,
  unsyncedRead,
  wrongReply,
} from "./detectors/programs.ts";
import { Stores } from "./detectors/stores.ts";
import { storm } from "./detectors/storm.ts";
import type { Subject } from "./messages/subject.ts";
import { Traffic } from "./messages/table.ts";

/** The record of a simulation, or of a test with real programs. */
export interface ExplainedRun {
  /** Findings or violations, the most important first. Passed checks are ignored. */
  findings: readonly (Facts & { check: string; outcome?: string })[];
  /** The clients' operations. */
  history: readonly HistoryEntry[];
  /** The lines of the trace, or their events. */
  trace: Iterable<string | TraceEvent>;
  /**
   * Whether the trace has only the first messages. It then proves nothing by a
   * missing one.
   *
   * @default {false}
   */
  isTruncated?: boolean;
}

/**
 * Explains the first problem of a run. Each cause states only what its messages
 * show. If the trace shows no cause, the result has the problem's operations. A
 * message storm is reported even if all checks have passed.
 *
 * @example
 * ```ts
 * import type { Node } from "@gyre/node";
 * import { describeCause, explain, gSetWorkload, Simulation } from "@gyre/node/sim";
 * import { assertEquals, assertStringIncludes } from "@std/assert";
 *
 * function setUp(node: Node) { // it tells no other node
 *   const value: unknown[] = [];
 *   node.on("add", ({ body }) => (value.push(body.element), {}));
 *   node.on("read", () => ({ value }));
 * }
 * const trace: string[] = [];
 * const { violations, history } = await new Simulation({
 *   seed: 1,
 *   setUp,
 *   workload: gSetWorkload,
 *   onTrace: (line) => trace.push(line),
 * }).run();
 * const [cause] = explain({ findings: violations, history, trace });
 * assertEquals(cause?.kind, "value-not-sent");
 * assertStringIncludes(describeCause(cause!), "was sent to n0");
 * ```
 *
 * @param run The findings, history and trace.
 * @returns The causes, the earliest first. Mere facts come last.
 */
export function explain(run: ExplainedRun): Cause[] {
  const subject = subjectOf(run);
  return causesOf(subject, storm(subject));
}

/** Reads a run's trace, and selects its first problem that has a kind. */
export function subjectOf(
  { findings, history, trace, isTruncated = false }: ExplainedRun,
): Subject {
  const problem =
    findings.find(({ outcome, kind }) =>
      outcome !== "pass" && kind !== undefined
    ) ?? { check: "" };
  const operations = (problem.operations ?? []).flatMap((number) =>
    history.find(({ index }) => index === number) ?? []
  );
  return {
    problem,
    operations,
    history,
    traffic: new Traffic(trace),
    isTruncated,
  };
}

/**
 * Returns the causes of a problem, the earliest first.
 *
 * @param tooMany The cause of too many messages, if the run has those.
 */
export function causesOf(
  subject: Subject,
  tooMany: Cause | undefined,
): Cause[] {
  const stores = new Stores(subject);
  const stored = stores.causes();
  const causes = [
    tooMany,
    ...stored.length > 0
      ? stored
      : [missingValue(subject), ownSum(subject, stores)],
    missingReply(subject),
  ].filter((cause) => cause !== undefined)
    // In a storm, a message that has arrived may still wait in the node's input.
    .filter(({ kind }) =>
      !tooMany || !["value-ignored", "waiting", "silent"].includes(kind)
    )
    .sort((a, b) => a.atMs - b.atMs);
  const facts = factsOf(subject);
  const isShown = causes.some(({ operations }) => operations !== undefined);
  return facts === undefined || isShown && facts.kind === "operations"
    ? causes
    : [...causes, facts];
}

/** Returns the causes that `explain` finds, and the mistakes of programs. */
export function explainPrograms(
  run: ExplainedRun,
): (Cause | ProgramCause | KeptCallback)[] {
  const subject = subjectOf(run);
  const { problem, traffic } = subject;
  const kept = keptCallback(subject);
  if (kept) return [kept];
  const request = unansweredRequest(subject);
  const missing = request &&
    (wrongReply(request, traffic) ?? lateReply(request, subject));
  const late = problem.kind && lateInput(subject);
  const tooMany = floodOf(subject);
  if (missing) {
    const isSlow = missing.kind === "slow";
    return [isSlow && tooMany, missing, late].flatMap((cause) => cause || []);
  }
  const found: (Cause | ProgramCause | false | undefined)[] = [
    problem.kind === undefined && unsyncedRead(subject),
    problem.kind === "duplicate" && roundedId(subject),
    late,
    // A node that doesn't read its input returns its own sum, too.
    ...causesOf(subject, tooMany).filter(({ kind }) =>
      !late || kind !== "no-messages"
    ),
    reusedId(traffic),
  ];
  return found.flatMap((cause) => cause || []);
}
