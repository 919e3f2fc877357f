/** Finds the requests without a reply, and tells whether a fault explains them. */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { type FaultRecord, findDisruptions } from "./disruptions.ts";
import { isNeverAnswered } from "./resend.ts";

/**
 * A fault explains a missing reply if it is this close to the request, in ms.
 * An election takes a few seconds.
 */
const NEAR_MS = 5000;

/** Requests of one type that one node never answered. */
export interface Unanswered {
  /** The requests, in order. */
  entries: NonEmpty<HistoryEntry>;
  /**
   * Whether these are the node's last requests of the type, and it answered
   * none of them when they were sent again.
   */
  isStuck: boolean;
  /** Whether each request was close to a fault. */
  isExcused: boolean;
}

/**
 * Groups the requests that never got a reply, except for final ones. A node that
 * answered again later counts only for requests that neither a fault nor its
 * start explains. Stuck nodes come first, then the earliest request.
 */
export function findUnanswered(run: FaultRecord): Unanswered[] {
  const { history, answeredAgain = [] } = run;
  if (!history.some(isNeverAnswered)) return [];
  const disruptions = findDisruptions(run);
  const isFarFromFaults = ({ invokedAt: ms }: HistoryEntry) =>
    disruptions.every(({ fromMs, untilMs }) =>
      ms < fromMs - NEAR_MS || ms > untilMs + NEAR_MS
    );
  const answered = new Set(answeredAgain);
  const groups: Unanswered[] = [];
  const byNodeAndType = groupBy(history, ({ node, f }) => `${node} ${f}`);
  for (const group of byNodeAndType.values()) {
    const lastAnswered = group.findLastIndex((entry) =>
      !isNeverAnswered(entry) || answered.has(entry.index)
    );
    const stuck = group.slice(lastAnswered + 1);
    if (isNonEmpty(stuck)) {
      const isExcused = !stuck.some(isFarFromFaults);
      groups.push({ entries: stuck, isStuck: true, isExcused });
    }
    // A node may drop requests while it starts, for example until it knows a
    // leader.
    const readyMs = firstSuccessMs(history, group[0].node);
    const dropped = group.slice(0, lastAnswered + 1).filter((entry) =>
      isNeverAnswered(entry) && entry.invokedAt >= readyMs &&
      isFarFromFaults(entry)
    );
    if (isNonEmpty(dropped)) {
      groups.push({ entries: dropped, isStuck: false, isExcused: false });
    }
  }
  return groups.filter(({ entries: [first] }) => !first.final)
    .sort(byStuckThenEarliest);
}

function byStuckThenEarliest(a: Unanswered, b: Unanswered): number {
  if (a.isStuck !== b.isStuck) return a.isStuck ? -1 : 1;
  return a.entries[0].index - b.entries[0].index;
}

function firstSuccessMs(
  history: readonly HistoryEntry[],
  node: string,
): number {
  const first = history.find((entry) =>
    entry.node === node && entry.status === "ok"
  );
  return first?.completedAt ?? Infinity;
}

/**
 * Returns the nodes whose stacks may show why a request got no reply.
 *
 * @param countsAll Whether any request without a reply counts.
 */
export function findSuspectNodes(
  run: FaultRecord,
  countsAll: boolean,
): string[] {
  const { history, answeredAgain = [] } = run;
  const open = history.filter(({ index }) => !answeredAgain.includes(index));
  const silent = findSilentNodes(open, countsAll);
  const dropping = findUnanswered(run).map(({ entries: [first] }) =>
    first.node
  );
  return [...new Set([...silent, ...dropping])];
}

/**
 * Returns the nodes that may be stuck: those that did not answer their last
 * request.
 *
 * @param countsAll Whether any request without a reply counts.
 */
function findSilentNodes(
  history: readonly HistoryEntry[],
  countsAll: boolean,
): string[] {
  const silent = new Set<string>();
  for (const { node, unanswered } of history) {
    if (unanswered) silent.add(node);
    else if (!countsAll) silent.delete(node);
  }
  return [...silent];
}
