/**
 * Proves that nodes vote for candidates whose logs are behind. A voter that had
 * confirmed an entry is not enough, because it may have lost that entry again.
 */
import {
  arrivedBeforeSending,
  type TracedMessage,
} from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import {
  type Append,
  type Candidacy,
  endOf,
  type Position,
  type RaftEvents,
} from "./events.ts";
import type { LogFacts } from "./log_facts.ts";
import { listCopies } from "./replay_link.ts";

/** Whether a node whose log has the entry must refuse a candidate. */
export function isBehind(
  { lastIndex, lastTerm }: Candidacy,
  entry: Position,
): boolean {
  if (lastIndex === undefined || lastTerm === undefined) return false;
  return lastTerm === entry.term
    ? lastIndex < entry.index
    : lastTerm < entry.term;
}

/**
 * Whether a node has voted for a log that is behind the one in its own last
 * request for votes. No append or snapshot may have reached it in
 * between, except for appends of earlier terms, which it refuses.
 */
export function hasVoteAgainstOwnLog(
  { candidacies, votes, appends, transfers }: RaftEvents,
  table: MessageTable,
): boolean {
  const steps = [...candidacies, ...votes].sort((a, b) =>
    a.message.m - b.message.m
  );
  const lastOwn = new Map<string, Candidacy>();
  return steps.some((step) => {
    const { message } = step;
    if (!("candidacy" in step)) {
      lastOwn.set(message.src, step);
      return false;
    }
    const own = lastOwn.get(message.src);
    if (own?.lastIndex === undefined || own.lastTerm === undefined) {
      return false;
    }
    const last = { index: own.lastIndex, term: own.lastTerm };
    if (!isBehind(step.candidacy, last)) return false;
    // A later vote has even more inputs before it, so each request is tried once.
    lastOwn.delete(message.src);
    const mayChangeLog = ({ message: input, term }: Append) =>
      term >= own.term && arrivesBetween(input, own.message, message);
    return !appends.some(mayChangeLog) &&
      !transfers.some((input) => arrivesBetween(input, own.message, message)) &&
      !table.findCrash(message.src, own.message.sentMs, message.sentMs);
  });
}

/**
 * Whether a voter must still have had an entry, even if it handles appends
 * wrongly. It had no other entry for that place, which it might have kept, and
 * got nothing that might have shortened its log.
 */
export function mustStillHave(
  entry: Position,
  receipt: TracedMessage,
  vote: TracedMessage,
  facts: LogFacts,
): boolean {
  const { appends, transfers } = facts.events;
  const mayShorten = (append: Append) =>
    endOf(append) < entry.index &&
    arrivesBetween(append.message, receipt, vote);
  return !mayHaveRival(entry, vote, facts) && !appends.some(mayShorten) &&
    !transfers.some((transfer) => arrivesBetween(transfer, receipt, vote));
}

/** Whether the sender of `step` may have had another entry in this place, and have kept it. */
export function mayHaveRival(
  entry: Position,
  step: TracedMessage,
  { events: { appends }, sent, deliveries }: LogFacts,
): boolean {
  const earlierTerms = new Set(
    appends.filter(({ message }) => message.m < step.m).map(({ term }) => term),
  );
  return [...sent.values()].some((other) =>
    other.index === entry.index && other.term !== entry.term &&
    earlierTerms.has(other.term) && deliveries.mayHave(step.src, other, step)
  );
}

/** Whether a copy of `input` reached a node between two of its own messages. */
function arrivesBetween(
  input: TracedMessage,
  first: TracedMessage,
  second: TracedMessage,
): boolean {
  return input.dest === first.src &&
    listCopies(input).some((copy) =>
      copy.arrivedMs >= first.sentMs && arrivedBeforeSending(copy, second)
    );
}
