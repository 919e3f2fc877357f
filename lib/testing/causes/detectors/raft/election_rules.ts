/** Checks that each node votes once in a term, and that a term has one leader. */
import { groupBy } from "../../../../util/group_by.ts";
import {
  arrivedBeforeSending,
  type TracedMessage,
} from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import type { Tally, TwoLeaders, TwoVotes } from "../cause.ts";
import {
  type Append,
  type RaftEvents,
  type RaftRun,
  termKey,
} from "./events.ts";

/** A message that commits its sender to a candidate. */
interface Choice {
  message: TracedMessage;
  candidate: string;
  term: number;
}

/** Returns the first append of each leader in each term. */
export function listTakeovers({ appends }: RaftEvents): Append[] {
  const byLeader = groupBy(
    appends,
    ({ message, term }) => termKey(message.src, term),
  );
  return [...byLeader.values()].map(([first]) => first);
}

/** Returns each vote that contradicts its sender's first one in a term, in the order of sending. */
export function findDoubleVotes(
  events: RaftEvents,
  table: MessageTable,
): TwoVotes[] {
  const firstChoices = new Map<string, Choice>();
  const found: TwoVotes[] = [];
  for (const choice of listChoices(events)) {
    const { message, candidate, term } = choice;
    const { src: node, sentMs: atMs } = message;
    const first = firstChoices.get(termKey(node, term));
    if (!first) firstChoices.set(termKey(node, term), choice);
    if (!first || first.candidate === candidate) continue;
    const crash = table.findCrash(node, first.message.sentMs, atMs);
    found.push({
      kind: "two-votes",
      node,
      atMs,
      term,
      candidates: [first.candidate, candidate],
      messages: [message, first.message],
      crash,
      remedy: { kind: crash ? "store-raft-state" : "vote-once" },
    });
  }
  return found;
}

/**
 * Lists the votes that could elect a second leader. So a candidate's own vote
 * counts only if it wins, as it may give up instead. A vote for a node
 * that leads already doesn't count.
 */
function listChoices(events: RaftEvents): Choice[] {
  const starts = new Map(
    listTakeovers(events).map((
      { message, term },
    ) => [termKey(message.src, term), message]),
  );
  const votes = events.votes
    .map(({ message, candidacy: { term } }) => ({
      message,
      candidate: message.dest,
      term,
    }))
    .filter(({ message, candidate, term }) =>
      message.m < (starts.get(termKey(candidate, term))?.m ?? Infinity)
    );
  const ownVotes = events.candidacies
    .filter(({ message, term }) => starts.has(termKey(message.src, term)))
    .map(({ message, term }) => ({ message, candidate: message.src, term }));
  return [...votes, ...ownVotes].sort((a, b) => a.message.m - b.message.m);
}

/** Returns the terms that have more than one leader. */
export function listSplitTerms(events: RaftEvents): Set<number> {
  const byTerm = groupBy<Append, number>(
    listTakeovers(events),
    ({ term }) => term,
  );
  const split = [...byTerm].filter(([, leaders]) => leaders.length > 1);
  return new Set(split.map(([term]) => term));
}

/** Finds the first node that leads a term which has a leader already. */
export function findTwoLeaders(
  events: RaftEvents,
): TwoLeaders | undefined {
  const firstByTerm = new Map<number, Append>();
  for (const second of listTakeovers(events)) {
    const first = firstByTerm.get(second.term);
    if (first) return blameOneLeader(first, second, events);
    firstByTerm.set(second.term, second);
  }
  return undefined;
}

/** Blames the second vote that let two nodes lead a term, or else one of these leaders. */
export function explainTwoLeaders(
  one: Append,
  other: Append,
  { events, table }: RaftRun,
): TwoVotes | TwoLeaders {
  const leaders = [one.message.src, other.message.src];
  const doubleVote = findDoubleVotes(events, table).find((
    { term, candidates },
  ) => term === one.term && candidates.every((node) => leaders.includes(node)));
  if (doubleVote) return doubleVote;
  return one.message.m < other.message.m
    ? blameOneLeader(one, other, events)
    : blameOneLeader(other, one, events);
}

/** Blames the leader that had no majority, or else the second one. */
function blameOneLeader(
  first: Append,
  second: Append,
  events: RaftEvents,
): TwoLeaders {
  const isFirstWrong = !findMinority(second, events) &&
    findMinority(first, events) !== undefined;
  const [own, rival] = isFirstWrong ? [first, second] : [second, first];
  const votes = findMinority(own, events);
  return {
    kind: "two-leaders",
    node: own.message.src,
    atMs: second.message.sentMs,
    term: own.term,
    messages: [own.message, rival.message],
    votes,
    remedy: votes ? { kind: "count-votes" } : undefined,
  };
}

/**
 * Counts all replies that may be votes for a leader in its term, and its own
 * vote. Returns `undefined` if they may be a majority.
 *
 * @param takeover The leader's first append.
 */
export function findMinority(
  takeover: Append,
  { candidacies, grants, nodeCount }: RaftEvents,
): Tally | undefined {
  const leader = takeover.message.src;
  const requests = candidacies
    .filter(({ message, term }) =>
      message.src === leader && term === takeover.term
    )
    .map(({ message }) => message);
  if (requests.length === 0 || grants.length === 0) return undefined;
  const mayBeVote = (grant: TracedMessage) =>
    grant.dest === leader && arrivedBeforeSending(grant, takeover.message) &&
    requests.some((request) =>
      request.dest === grant.src && arrivedBeforeSending(request, grant)
    );
  const voters = grants.filter(mayBeVote).map(({ src }) => src);
  return toMinority(new Set([leader, ...voters]).size, nodeCount);
}

/** Returns a tally, unless `count` nodes are a majority. */
export function toMinority(
  count: number,
  nodeCount: number,
): Tally | undefined {
  return 2 * count > nodeCount ? undefined : { count, nodeCount };
}
