/**
 * Reads the elections of a run. A pre-vote has the same fields as a vote, but
 * binds nobody, and only some type or flag tells the two apart. Its name could
 * be anything, so this module goes by the order of the messages.
 */
import { stringifyExact } from "../../../../util/exact_json.ts";
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import { groupBy } from "../../../../util/group_by.ts";
import {
  arrivedBeforeSending,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import {
  type Append,
  type Candidacy,
  type RaftEvents,
  termKey,
  type Vote,
} from "./events.ts";
import { asInteger, isSet, type ReadMessage } from "./fields.ts";
import { createRequestLookup } from "./linked_requests.ts";
import { type MessageKinds, typeOf } from "./message_kinds.ts";
import { listArrivalsBefore } from "./replay_link.ts";

/** An election has at most this many rounds: the pre-vote and the vote. */
const MAX_ROUNDS = 2;
const PRE_VOTE = /pre.?vote/i;

/** Returns the candidacies and the votes of a run. */
export function readVotes(
  { voteRequest, voteReply }: MessageKinds,
  appends: readonly Append[],
  table: MessageTable,
): Pick<RaftEvents, "candidacies" | "votes" | "grants"> {
  const requestRounds = splitIntoRounds(voteRequest);
  const binding = selectBindingRound(requestRounds, voteRequest, appends);
  const candidacies = toCandidacies(binding);

  const grants = voteReply.filter(({ known }) =>
    (known.granted ?? known.success) === true
  );
  const grantRounds = splitIntoRounds(grants);
  const hasSameRounds = grantRounds.length === requestRounds.length;
  const bindingGrants = new Set(hasSameRounds ? grantRounds.at(-1) : []);

  const requestOf = createRequestLookup(table);
  const byMessage = new Map(candidacies.map((one) => [one.message, one]));
  const newest = findNewestCandidacies(grants, candidacies);
  const votes = grants.flatMap((grant): Vote[] => {
    const { message, known } = grant;
    const request = requestOf(message);
    const candidacy = request ? byMessage.get(request) : newest.get(message);
    if (!candidacy || !arrivedBeforeSending(candidacy.message, message)) {
      return [];
    }
    // A reply may have the term that its sender had before the request came.
    const isCertain = request !== undefined ||
      (bindingGrants.has(grant) && known.term === candidacy.term);
    return isCertain ? [{ message, candidacy }] : [];
  });
  return { candidacies, votes, grants: grants.map(({ message }) => message) };
}

function toCandidacies(requests: readonly ReadMessage[]): Candidacy[] {
  // Go may omit these fields for as long as a log is empty.
  const unset = requests.some(({ known }) => known.lastIndex !== undefined)
    ? { lastIndex: 0, lastTerm: 0 }
    : {};
  return requests.map(({ message, known }) => {
    const { term, lastIndex, lastTerm } = { ...unset, ...known };
    return {
      message,
      term: asInteger(term) ?? 0,
      lastIndex: asInteger(lastIndex),
      lastTerm: asInteger(lastTerm),
    };
  });
}

/**
 * Groups messages by their type and their flags, in the order of first use. Of
 * a field with many values, such as a timestamp, only its presence counts.
 */
function splitIntoRounds(messages: readonly ReadMessage[]): ReadMessage[][] {
  const flagsOf = ({ others, message: { src, dest } }: ReadMessage) =>
    [...others].filter(([, value]) =>
      isSet(value) && value !== src && value !== dest
    );
  const valuesByName = new Map<string, Set<string>>();
  for (const [name, value] of messages.flatMap(flagsOf)) {
    getOrInsert(valuesByName, name, () => new Set()).add(stringifyExact(value));
  }
  const isFlag = (name: string) =>
    (valuesByName.get(name)?.size ?? 0) <= MAX_ROUNDS;
  const rounds = groupBy(messages, (read) => {
    const flags = flagsOf(read).map(([name, value]) =>
      isFlag(name) ? `${name}=${stringifyExact(value)}` : name
    );
    return [typeOf(read), ...flags.sort()].join(" ");
  });
  return [...rounds.values()];
}

/**
 * Returns the requests for binding votes, or none if they are in doubt. They
 * form the last round, and each leader has sent one of them last before it
 * began to lead.
 */
function selectBindingRound(
  rounds: readonly ReadMessage[][],
  requests: readonly ReadMessage[],
  appends: readonly Append[],
): ReadMessage[] {
  const lastRound = rounds.at(-1) ?? [];
  if (rounds.length > MAX_ROUNDS || lastRound.some(isCalledPreVote)) return [];
  const starts = groupBy(
    appends,
    ({ message, term }) => termKey(message.src, term),
  );
  const lastRequests = new Map<string, ReadMessage>();
  for (const request of requests) {
    const { message, known } = request;
    const key = termKey(message.src, asInteger(known.term) ?? 0);
    const start = starts.get(key)?.[0].message;
    if (start && message.m < start.m) lastRequests.set(key, request);
  }
  const members = new Set(lastRound);
  const winning = [...lastRequests.values()];
  const isBinding = winning.length > 0 &&
    winning.every((request) => members.has(request));
  return isBinding ? lastRound : [];
}

/** Whether the type or a flag of a request calls it a pre-vote. */
export function isCalledPreVote(request: ReadMessage): boolean {
  return PRE_VOTE.test(typeOf(request)) ||
    [...request.others].some(([name, value]) =>
      PRE_VOTE.test(name) && value === true
    );
}

/** Returns, for each grant, the candidacy with the highest term that its sender had got from its receiver. */
function findNewestCandidacies(
  grants: readonly ReadMessage[],
  candidacies: readonly Candidacy[],
): Map<TracedMessage, Candidacy> {
  const byLink = groupBy(candidacies, ({ message }) => linkOf(message));
  const grantsByLink = groupBy(grants, ({ message }) => reverseLinkOf(message));
  const newestByGrant = new Map<TracedMessage, Candidacy>();
  for (const [link, replies] of grantsByLink) {
    let newest: Candidacy | undefined;
    const steps = listArrivalsBefore(replies, byLink.get(link) ?? []);
    for (const { reply, arrivals } of steps) {
      for (const candidacy of arrivals) {
        if (!newest || candidacy.term > newest.term) newest = candidacy;
      }
      if (newest) newestByGrant.set(reply.message, newest);
    }
  }
  return newestByGrant;
}
