/** Finds the appends that followers have accepted, with or without `in_reply_to`. */
import { groupBy } from "../../../../util/group_by.ts";
import { linkOf, reverseLinkOf } from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import {
  type Acceptance,
  type Append,
  endOf,
  type RaftEvents,
} from "./events.ts";
import { asInteger, type ReadMessage } from "./fields.ts";
import { createRequestLookup } from "./linked_requests.ts";
import { isNamedAfterAppend } from "./message_kinds.ts";
import { listArrivalsBefore } from "./replay_link.ts";

/** A reply, and the append that it answers. */
interface Exchange {
  reply: ReadMessage;
  append: Append;
  /** Whether the reply may answer another append, which ends no later. */
  isGuess?: boolean;
}

/** Returns the replies that say "success", and those of them that certainly accept entries. */
export function readAcceptances(
  replies: readonly ReadMessage[],
  appends: readonly Append[],
  table: MessageTable,
): Pick<RaftEvents, "successes" | "acceptances"> {
  const requestOf = createRequestLookup(table);
  const hasIds = replies.some(({ message }) => requestOf(message));
  const byMessage = new Map(appends.map((append) => [append.message, append]));
  const linked = replies.flatMap((reply) => {
    const request = requestOf(reply.message);
    const append = request && byMessage.get(request);
    return append ? [{ reply, append }] : [];
  });
  const exchanges = hasIds
    ? linked
    : pairByCounting(replies.filter(isNamedAfterAppend), appends);
  const successes = exchanges
    .filter(({ reply }) => reply.known.success === true)
    .sort((a, b) => a.reply.message.m - b.reply.message.m);
  return {
    successes: successes.map(toAcceptance),
    acceptances: successes.filter(acceptsEntries).map(toAcceptance),
  };
}

function toAcceptance(
  { reply: { message, known }, append }: Exchange,
): Acceptance {
  return { message, append, term: asInteger(known.term) };
}

/**
 * A follower may acknowledge a heartbeat without looking at its log. Its
 * success may also only mean that the term is right, while an index says how
 * far the logs match.
 */
function acceptsEntries(
  { reply: { known }, append, isGuess }: Exchange,
): boolean {
  const reached = asInteger(known.index) ?? Infinity;
  return !isGuess && append.entries.length > 0 && reached >= endOf(append);
}

/**
 * Pairs replies that have no ids. Whenever a follower has sent as many replies
 * as it has got appends, it has answered them all. Threads may answer in any
 * order, so several open appends count only if all their replies are successes,
 * and the last reply stands for all of them.
 */
function pairByCounting(
  replies: readonly ReadMessage[],
  appends: readonly Append[],
): Exchange[] {
  const appendsByLink = groupBy(appends, ({ message }) => linkOf(message));
  const byLink = groupBy(replies, ({ message }) => reverseLinkOf(message));
  const exchanges: Exchange[] = [];
  for (const [link, ownReplies] of byLink) {
    let open: Append[] = [];
    let answers: ReadMessage[] = [];
    const steps = listArrivalsBefore(ownReplies, appendsByLink.get(link) ?? []);
    for (const { reply, arrivals } of steps) {
      for (const append of arrivals) open.push(append);
      answers.push(reply);
      // These nodes also reply unasked, so counting proves nothing.
      if (answers.length > open.length) return [];
      if (answers.length < open.length) continue;
      if (answers.every(({ known }) => known.success === true)) {
        for (const append of open) exchanges.push({ reply, append });
      } else {
        exchanges.push(...pairByIndex(answers, open));
      }
      open = [];
      answers = [];
    }
  }
  return exchanges;
}

/** Pairs each reply with an append that ends at the reply's index. */
function pairByIndex(
  replies: readonly ReadMessage[],
  appends: readonly Append[],
): Exchange[] {
  return replies.flatMap((reply) => {
    const append = appends.findLast((one) => endOf(one) === reply.known.index);
    return append ? [{ reply, append, isGuess: true }] : [];
  });
}
