/** Finds the causes of failed checks in the history and the trace of a run. */
import type { Facts } from "../checkers/facts.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { TraceEvent } from "../sim/trace/event.ts";
import type { Cause } from "./cause.ts";
import { missingValue } from "./missing_value.ts";
import { missingReply } from "./missing_reply.ts";
import { contains, ENVELOPE } from "./relevance.ts";
import { isRounded } from "./rounding.ts";
import { amountOf, Stores } from "./stores.ts";
import { storm } from "./storm.ts";
import type { Subject } from "./subject.ts";
import { isBetweenNodes, isInternal, Traffic } from "./traffic.ts";

/** A message that is sent later than this after the last addition comes from a timer or a read, in ms. */
const REACTION_MS = 100;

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

/** Finds a wrong sum that has only the additions of its node, and doesn't stem from a store. */
function ownSum(
  { problem, operations: [read], history, traffic }: Subject,
  stores: Stores,
): Cause | undefined {
  if (problem.check !== "counter" || !read) return undefined;
  const { node, result, invokedAt: atMs, completedAt } = read;
  const adds = history.filter((one) =>
    one.value && one.invokedAt < completedAt
  );
  const own = adds.filter((one) => one.node === node).map(({ value }) => value);
  const wasTold = traffic.messages.some((one) =>
    one.dest === node && one.arrivals > 0 && isInternal(one) &&
    one.body.type !== "error" && contains(one.body, problem.values?.[1])
  );
  const isOwn = result === amountOf(own) && own.length < adds.length;
  if (!isOwn || wasTold || stores.sumKeys(read).length > 0) return undefined;
  const quietMs = adds.at(-1)!.invokedAt + REACTION_MS;
  const shares = traffic.messages.some((one) =>
    isBetweenNodes(one) && one.body.type !== "error" &&
    Object.keys(one.body).some((field) => !ENVELOPE.includes(field)) &&
    (one.sentMs > quietMs || one.dest === node && one.arrivals > 0)
  );
  const remedy = shares ? undefined : { kind: "share-counts" } as const;
  return { kind: "no-messages", node, atMs, messages: [], remedy };
}

/** Returns the problem's operations, and a crash between them. */
function factsOf(
  { problem, operations, history, traffic }: Subject,
): Cause | undefined {
  const [first, other] = operations;
  if (first === undefined) return undefined;
  const isId = problem.kind === "duplicate" && problem.check === "unique-ids";
  const replies = operations.flatMap((entry) =>
    traffic.at(traffic.requestOf(entry)?.reply) ?? []
  );
  const messages = !isId ? replies : replies.map((reply) => {
    // The node may have passed on the reply of another node.
    const before = traffic.at(reply.after);
    const isSource = before?.request !== undefined && isInternal(before) &&
      contains(before.body, first.result);
    return isSource ? before : reply;
  });
  const needsOwnIds = isId &&
    new Set(messages.map(({ src }) => src)).size > 1 &&
    !isRounded(first.result, history);
  return {
    kind: problem.kind === "not-linearizable"
      ? "conflict"
      : isId
      ? "same-id"
      : "operations",
    atMs: first.invokedAt,
    node: first.node,
    operations,
    crash: other &&
      traffic.crashOf(other.node, other.invokedAt, first.invokedAt),
    messages,
    remedy: needsOwnIds ? { kind: "own-ids" } : undefined,
  };
}
