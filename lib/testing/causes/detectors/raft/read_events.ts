/** Reads the messages of a run into Raft's events, if they are Raft's. */
import { stringifyExact } from "../../../../util/exact_json.ts";
import { isObject } from "../../../../util/is_object.ts";
import { isBetweenNodes } from "../../messages/message.ts";
import { isCollection } from "../../messages/relevance.ts";
import type { MessageTable } from "../../messages/table.ts";
import type { Append, Entry, RaftEvents } from "./events.ts";
import { asInteger, FieldReader, isSet, type ReadMessage } from "./fields.ts";
import { mayHaveSeveralGroups } from "./groups.ts";
import { type MessageKinds, sortByKind } from "./message_kinds.ts";
import { readAcceptances } from "./read_acceptances.ts";
import { readVotes } from "./read_votes.ts";

/** Returns the events of a run, or `undefined` unless its nodes form one Raft group. */
export function readEvents(table: MessageTable): RaftEvents | undefined {
  const reader = new FieldReader();
  const messages = table.internal.filter(isBetweenNodes)
    .map((message) => ({ message, ...reader.read(message.body) }));
  const kinds = sortByKind(messages);
  if (!hasPlainTerms(kinds) || !hasPlainMembers(kinds, table)) return undefined;

  const read = kinds.append.map((append) => readAppend(append, reader));
  const appends = read.map(({ append }) => append);
  const elections = readVotes(kinds, appends, table);
  if (mayHaveSeveralGroups(kinds, elections.candidacies, table)) {
    return undefined;
  }

  const ends = [...kinds.voteRequest, ...kinds.append]
    .flatMap(({ message }) => [message.src, message.dest]);
  return {
    nodeCount: new Set(ends).size,
    ...elections,
    appends,
    ...readAcceptances(kinds.appendReply, appends, table),
    transfers: kinds.transfer.map(({ message }) => message),
    hasReadableLogs: read.every(({ isComplete }) => isComplete) &&
      electsByLog(kinds) && !mayOverlap(appends),
  };
}

/** Whether each request has a number as its term, unlike the pair that is a ballot in Paxos. */
function hasPlainTerms({ voteRequest, append }: MessageKinds): boolean {
  return [...voteRequest, ...append].every(({ known }) =>
    asInteger(known.term) !== undefined
  );
}

/** Whether no field is named after several groups, and each node speaks only for itself, as one member. */
function hasPlainMembers(kinds: MessageKinds, table: MessageTable): boolean {
  const { voteRequest, append } = kinds;
  if (append.length === 0) return false;
  const requests = [...voteRequest, ...append];
  const groups = new Set(
    requests.map(({ known }) => stringifyExact(known.group)),
  );
  const isRelayed = ({ known: { leader }, message }: ReadMessage) =>
    typeof leader === "string" && leader !== message.src &&
    table.internalIds.has(leader);
  return groups.size === 1 && !append.some(isRelayed) &&
    !requests.some(namesIncarnation);
}

/** In Gyre's own Raft, a node that has lost its state returns as a new member, such as "n1/k3x9". */
function namesIncarnation({ message: { src, body } }: ReadMessage): boolean {
  const sender = body["from"];
  return typeof sender === "string" && sender.startsWith(`${src}/`);
}

/**
 * Whether a candidate must have the committed entries already. In Paxos, it
 * gets them from its voters, and proposes them again in its own term.
 */
function electsByLog({ voteRequest, voteReply }: MessageKinds): boolean {
  const hasList = ({ known, others }: ReadMessage) =>
    [known.entries, ...others.values()].some((value) =>
      isCollection(value) && isSet(value)
    );
  return voteRequest.some(({ known }) => known.lastTerm !== undefined) &&
    !voteReply.some(hasList);
}

/** Reads an append. It is incomplete if a part of it makes no sense. */
function readAppend(
  { message, known }: ReadMessage,
  reader: FieldReader,
): { append: Append; isComplete: boolean } {
  // Go may omit a field that is zero, and writes null for an empty list.
  const term = asInteger(known.term) ?? 0;
  const previous = {
    index: asInteger(known.prevIndex) ?? 0,
    term: asInteger(known.prevTerm) ?? 0,
  };
  const list = known.entries ?? [];
  const contents: unknown[] = Array.isArray(list) ? list : [list];
  const entries = contents
    .map((content, i) => readEntry(content, previous.index + 1 + i, reader))
    .filter((entry) => entry !== undefined);
  const hasIndex = known.prevIndex === undefined || contents.length === 0 ||
    asInteger(known.prevIndex) !== undefined;
  const isComplete = hasIndex && entries.length === contents.length &&
    entries.every((entry) => entry.term <= term);
  const commit = asInteger(known.commit);
  return { append: { message, term, previous, entries, commit }, isComplete };
}

/**
 * Whether the entries may begin with the previous one, which would shift all
 * their indexes. A leader that only sends the wrong previous term looks the same.
 */
function mayOverlap(appends: readonly Append[]): boolean {
  const terms = new Set(appends.map(({ term }) => term));
  const filled = appends.filter(({ entries }) => entries.length > 0);
  // The first append follows a placeholder, whose term no leader has.
  return filled.some(({ previous }) => !terms.has(previous.term)) &&
    filled.every(({ previous, entries }) => entries[0]?.term === previous.term);
}

/** Reads an object with a term, or a list whose only number is the term. */
function readEntry(
  content: unknown,
  index: number,
  reader: FieldReader,
): Entry | undefined {
  if (Array.isArray(content)) {
    const [term, ...others] = content.flatMap((part) => asInteger(part) ?? []);
    const isClear = term !== undefined && others.length === 0;
    return isClear ? { index, term, content } : undefined;
  }
  if (!isObject(content)) return undefined;
  const { known } = reader.read(content);
  const term = asInteger(known.term);
  const isElsewhere = isSet(known.index) && known.index !== index;
  return term === undefined || isElsewhere
    ? undefined
    : { index, term, content };
}
