/** Finds the first rule of Raft that a run has broken, and decides whether it explains a failure. */
import type { DataKind } from "../../../checkers/data_kind.ts";
import type { FindingKind } from "../../../checkers/facts.ts";
import { hasArrived } from "../../messages/message.ts";
import type { Subject } from "../../messages/subject.ts";
import type { MessageTable } from "../../messages/table.ts";
import type { AcceptedMismatch, RaftCause } from "../cause.ts";
import {
  findDoubleVotes,
  findTwoLeaders,
  listSplitTerms,
} from "./election_rules.ts";
import { positionKey, type RaftEvents } from "./events.ts";
import { explainLoss } from "./explain_loss.ts";
import { collectLogFacts, type LogFacts } from "./log_facts.ts";
import { findFirstLoss } from "./lost_entries.ts";
import { readEvents } from "./read_events.ts";

/** The problems that a lost or reordered command can cause. */
const WRONG_RESULTS: ReadonlySet<FindingKind | undefined> = new Set([
  "not-linearizable",
  "wrong-value",
  "missing-values",
  "unsent-value",
  "duplicate",
  "stale-read",
  "disagreement",
  "wrong-order",
  "dirty-read",
  "lost-update",
  "cycle",
]);

/** The first broken rules of a run. */
interface BrokenRules {
  first: RaftCause | undefined;
  /** A second vote does no harm unless its term gets a second leader. */
  firstHarmful: RaftCause | undefined;
}

/** Whether people write Raft for this kind of data. */
export function mayUseRaft(dataKind: DataKind | undefined): boolean {
  return dataKind === "registers" || dataKind === "transactions";
}

/** Returns the first rule of Raft that a run has broken, whatever came of it. */
export function findBrokenRule(table: MessageTable): RaftCause | undefined {
  return checkRules(table).first;
}

/** Returns the first broken rule of Raft, if a wrong result or a crash has followed it. */
export function findRaftCause(subject: Subject): RaftCause | undefined {
  const { table, problem, operations } = subject;
  // Only a crash has a text. A simulated node also exits when its run ends.
  const crashed = table.pipeEvents.find(({ e, text }) =>
    e === "exit" && text !== undefined
  )?.node;
  const isWrongResult = WRONG_RESULTS.has(problem.kind);
  if (crashed === undefined && !isWrongResult) return undefined;
  const cause = checkRules(table).firstHarmful;
  if (cause === undefined) return undefined;
  const isEarlier = crashed === undefined
    ? operations.some(({ completedAt }) =>
      cause.atMs <= completedAt && completedAt < Infinity
    )
    : hasReached(cause, crashed, table);
  return isEarlier ? cause : undefined;
}

/** Whether a node has broken a rule itself, or has since heard from the node that did. */
function hasReached(
  { node: culprit, atMs }: RaftCause,
  node: string,
  table: MessageTable,
): boolean {
  return table.internal.some((message) => {
    if (message.src !== culprit || message.sentMs < atMs) return false;
    return node === culprit || (message.dest === node && hasArrived(message));
  });
}

function checkRules(table: MessageTable): BrokenRules {
  const events = mayUseRaft(table.dataKind) ? readEvents(table) : undefined;
  if (!events) return { first: undefined, firstHarmful: undefined };
  const doubleVotes = findDoubleVotes(events, table);
  const splitTerms = listSplitTerms(events);
  const harmful = [
    doubleVotes.find(({ term }) => splitTerms.has(term)),
    findTwoLeaders(events),
    ...checkLogRules(events, table),
  ];
  return {
    first: earliestOf([doubleVotes[0], ...harmful]),
    firstHarmful: earliestOf(harmful),
  };
}

function earliestOf(
  causes: readonly (RaftCause | undefined)[],
): RaftCause | undefined {
  return causes.filter((cause) => cause !== undefined)
    .sort((a, b) => a.atMs - b.atMs)[0];
}

function checkLogRules(
  events: RaftEvents,
  table: MessageTable,
): (RaftCause | undefined)[] {
  const facts = collectLogFacts(events, table);
  if (!facts) return [];
  const loss = findFirstLoss(facts, events.acceptances);
  return [loss && explainLoss(loss, facts), findMismatch(facts)];
}

/** Finds the first follower that accepts entries although it can't have the previous one. */
function findMismatch(
  { events, sent, deliveries }: LogFacts,
): AcceptedMismatch | undefined {
  const found = events.acceptances.find(({ message, append: { previous } }) =>
    sent.has(positionKey(previous)) &&
    !deliveries.mayHaveTermAt(message.src, previous, message)
  );
  if (found === undefined) return undefined;
  const { message, append } = found;
  return {
    kind: "accepted-mismatch",
    node: message.src,
    atMs: message.sentMs,
    messages: [message, append.message],
    previous: append.previous,
    remedy: { kind: "check-previous" },
  };
}
