/** Finds the causes of failed checks in the history and the trace of a run. */
import { findCheckedKind } from "../checkers/checked_kind.ts";
import type { DataKind } from "../checkers/data_kind.ts";
import type { Facts } from "../checkers/facts.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { Rule } from "./rules/rule.ts";
import { findCauses, RULES } from "./rules/rules.ts";
import type { AnyCause, Cause } from "./detectors/cause.ts";
import { collectFacts } from "./detectors/facts.ts";
import { createSubject } from "./messages/subject.ts";
import { MessageTable } from "./messages/table.ts";

/** The record of a simulation, or of a test with real programs. */
export interface ExplainedRun {
  /**
   * Findings or violations, the most important first. Only one is explained:
   * the first that has a `kind`, and whose `outcome` is not "pass".
   */
  findings: readonly (Facts & { check: string; outcome?: string })[];
  /** The clients' operations. */
  history: readonly HistoryEntry[];
  /** The trace, as JSON lines or parsed events. */
  trace: Iterable<string | TraceEvent>;
  /**
   * Whether the trace ends before the run does. If so, no cause relies on the
   * absence of a message.
   *
   * @default {false}
   */
  isTruncated?: boolean;
  /**
   * The workload's `dataKind`. By default, it is the kind of the built-in
   * checker that made the findings, if any.
   */
  dataKind?: DataKind | undefined;
}

/**
 * Explains the first problem of a run. Each cause states only what its messages
 * show. If the trace shows no cause, the result just lists the operations
 * involved. A message storm is reported even if all checks have passed.
 *
 * Values and keys are tracked only if messages contain them as plain JSON, not
 * as ranges or bit sets. Findings from a custom checker must have `kind` and
 * `operations`.
 *
 * @example
 * ```ts
 * import type { Node } from "@gyre/node";
 * import { describeCause, explain, gSetWorkload, Simulation } from "@gyre/node/sim";
 * import { assertEquals, assertStringIncludes } from "@std/assert";
 *
 * function setUp(node: Node) { // Bug: it never tells the other nodes.
 *   const value: unknown[] = [];
 *   node.on("add", ({ body }) => {
 *     value.push(body.element);
 *     return {};
 *   });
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
 * @returns The causes, earliest first. Entries that only list a finding's
 * operations come last.
 */
export function explain(run: ExplainedRun): Cause[] {
  return explainWith<Cause>(RULES, run);
}

/** Like {@linkcode explain}, but with any table of rules. */
export function explainWith<C extends AnyCause>(
  rules: Readonly<Record<C["kind"], Rule<C>>>,
  run: ExplainedRun,
): C[] {
  const { findings, history, trace, isTruncated } = run;
  const dataKind = run.dataKind ?? findCheckedKind(findings, history);
  const table = new MessageTable(trace, { history, dataKind });
  const subject = createSubject(table, findings, { isTruncated });
  const causes = findCauses<C>(rules, subject);
  causes.sort((a, b) => a.atMs - b.atMs);
  // `collectFacts` gathers the finding's operations instead of searching for a bug.
  const onlyListsOperations = ({ kind }: { kind: C["kind"] }) =>
    Object.is(rules[kind].find, collectFacts);
  const explanations = causes.filter((cause) => !onlyListsOperations(cause));
  return [...explanations, ...causes.filter(onlyListsOperations)];
}
