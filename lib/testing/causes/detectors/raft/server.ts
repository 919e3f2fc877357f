/** Finds the nodes whose logs may have produced the result of an operation. */
import type { HistoryEntry } from "../../../checkers/history.ts";
import type { MessageTable } from "../../messages/table.ts";
import { isAtOrBefore } from "../../messages/timing.ts";
import type { Append, Entry } from "./events.ts";
import type { LeaderLog } from "./leader_logs.ts";
import { findEntry, isCopy } from "./log_contents.ts";
import type { LogFacts } from "./log_facts.ts";

/** The nodes that may have executed an operation. */
export interface Server {
  operation: HistoryEntry;
  /** The leader, and the node that got the operation, unless it has passed it on. */
  nodes: readonly string[];
  /** The log of the latest leader that this node knew, which may be its own. */
  log: LeaderLog;
}

/** Returns the server of an operation, or `undefined` if its node knew no leader. */
export function findServer(
  operation: HistoryEntry,
  { logs, table }: LogFacts,
): Server | undefined {
  const { node, completedAt } = operation;
  const contacts = logs.flatMap((log) => {
    const last = log.appends.findLast((one) =>
      isKnownTo(node, one, completedAt)
    );
    return last ? [{ log, last }] : [];
  });
  // Of two leaders in one term, a node prefers itself, and else the one that it heard last.
  const rankOf = (log: LeaderLog) =>
    Number(log.node === node && leadsDuring(log, operation));
  const log = contacts.sort((a, b) =>
    a.log.term - b.log.term || rankOf(a.log) - rankOf(b.log) ||
    a.last.message.m - b.last.message.m
  ).at(-1)?.log;
  if (log === undefined) return undefined;
  const isForwarded = wasForwarded(operation, log.node, table);
  return { operation, nodes: isForwarded ? [log.node] : [node, log.node], log };
}

/** Whether a node's first reaction to an operation included a message to the leader. */
function wasForwarded(
  operation: HistoryEntry,
  leader: string,
  table: MessageTable,
): boolean {
  const request = table.requestOf(operation);
  return request !== undefined &&
    table.internal.some(({ after, dest }) =>
      after === request.m && dest === leader
    );
}

/** Whether a leader still sent appends after an operation had begun. */
export function leadsDuring(
  { appends }: LeaderLog,
  { invokedAt }: HistoryEntry,
): boolean {
  return appends.some(({ message }) => isAtOrBefore(invokedAt, message.sentMs));
}

/** Whether a node had sent or received an append by some time. */
function isKnownTo(node: string, { message }: Append, atMs: number): boolean {
  const { src, dest, sentMs, arrivedMs } = message;
  if (src === node) return isAtOrBefore(sentMs, atMs);
  return dest === node && arrivedMs < Infinity && isAtOrBefore(arrivedMs, atMs);
}

/** Whether a server had sent or received an entry before its reply. */
export function hasSeen(
  { nodes, operation }: Server,
  entry: Entry,
  facts: LogFacts,
): boolean {
  return facts.events.appends.some((append) => {
    const sent = append.entries[entry.index - append.previous.index - 1];
    return sent !== undefined &&
      nodes.some((node) => isKnownTo(node, append, operation.completedAt)) &&
      isCopy(sent, entry, facts);
  });
}

/**
 * Returns the entries that can hide `entry` from a server whose leader has it.
 * A node applies each index once, and keeps an entry if it gets another one of
 * the same term.
 */
export function listRivals(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): Entry[] {
  return facts.logs.flatMap((log) => {
    const rival = findEntry(log, entry.index, facts);
    if (rival === undefined || isCopy(rival, entry, facts)) return [];
    const isKept = rival.term === entry.term && hasSeen(server, rival, facts);
    return isKept || hasApplied(server, log, rival, facts) ? [rival] : [];
  });
}

/** Whether a server had learned that a leader's entry is committed, and has not restarted since. */
function hasApplied(
  { nodes, operation: { completedAt } }: Server,
  { appends }: LeaderLog,
  { index }: Entry,
  { commitOffset, table }: LogFacts,
): boolean {
  return appends.some((append) =>
    (append.commit ?? -Infinity) - commitOffset >= index &&
    nodes.some((node) =>
      isKnownTo(node, append, completedAt) &&
      !table.findCrash(node, append.message.sentMs, completedAt)
    )
  );
}
