/**
 * Sorts the messages between nodes into Raft's four kinds. It judges all
 * messages of one type together, because a single message may omit its zero
 * fields, or have the unset fields of all other types.
 */
import { groupBy } from "../../../../util/group_by.ts";
import type { NonEmpty } from "../../../../util/non_empty.ts";
import { isCollection } from "../../messages/relevance.ts";
import { type FieldName, isSet, type ReadMessage } from "./fields.ts";

/** The messages of each kind, in the order of sending. */
export interface MessageKinds {
  /** This includes pre-votes, and anything else that may ask for a vote. */
  voteRequest: ReadMessage[];
  voteReply: ReadMessage[];
  append: ReadMessage[];
  /** This includes other replies with a success, unless their type names a vote. */
  appendReply: ReadMessage[];
  /** Other messages that may change their receiver's log, such as snapshots. */
  transfer: ReadMessage[];
}

type Kind = keyof MessageKinds;
type OneType = Readonly<NonEmpty<ReadMessage>>;

const VOTE_TYPE = /vote|elect/i;
const APPEND_TYPE = /append|entries|replicat|log/i;
const SNAPSHOT = /snap|included/i;

/** Returns the messages of each kind, and leaves out all others. */
export function sortByKind(messages: readonly ReadMessage[]): MessageKinds {
  const kinds: MessageKinds = {
    voteRequest: [],
    voteReply: [],
    append: [],
    appendReply: [],
    transfer: [],
  };
  const kindByType = new Map<string, Kind | undefined>();
  for (const [type, ofType] of groupBy(messages, typeOf)) {
    kindByType.set(type, classify(ofType));
  }
  for (const read of messages) {
    const kind = kindByType.get(typeOf(read));
    if (kind) kinds[kind].push(read);
    if (kind !== "transfer" && hasSnapshot(read)) kinds.transfer.push(read);
  }
  return kinds;
}

/** Returns a key that the messages of one type share. */
export function typeOf({ tags }: ReadMessage): string {
  return tags.join(" ");
}

/** Whether the type of a reply says that it answers an append. */
export function isNamedAfterAppend(reply: ReadMessage): boolean {
  return APPEND_TYPE.test(typeOf(reply));
}

function classify(messages: OneType): Kind | undefined {
  const has = (name: FieldName) =>
    messages.some(({ known }) => known[name] !== undefined);
  const uses = (name: FieldName) =>
    messages.some(({ known }) => isSet(known[name]));
  const isEverTrue = (name: FieldName) =>
    messages.some(({ known }) => known[name] === true);
  const type = typeOf(messages[0]);

  if (SNAPSHOT.test(type)) return "transfer";
  if (isEverTrue("granted")) return "voteReply";
  if (isEverTrue("success") && VOTE_TYPE.test(type)) return "voteReply";
  if (isEverTrue("success")) {
    const mayCarryLog = uses("entries") || messages.some(hasData);
    if (isNamedAfterAppend(messages[0]) || !mayCarryLog) return "appendReply";
  }
  if (!uses("term")) return uses("entries") ? "transfer" : undefined;

  const hasPrevious = has("prevIndex") && has("prevTerm");
  if (uses("entries")) return hasPrevious ? "append" : "transfer";
  const hasLast = has("lastIndex") && has("lastTerm");
  const mayBeReply = has("granted") || has("success");
  // Go may omit the last position for as long as the logs are empty.
  if (VOTE_TYPE.test(type) && (hasLast || !mayBeReply)) return "voteRequest";
  if (hasPrevious && !hasLast && !mayBeReply) return "append";
  if (messages.some(hasData)) return "transfer";
  return hasLast ? "voteRequest" : undefined;
}

function hasSnapshot({ others }: ReadMessage): boolean {
  return [...others].some(([name, value]) =>
    SNAPSHOT.test(name) && isSet(value)
  );
}

/** Whether a message has room for a log or for a state machine's state. */
function hasData({ others, message }: ReadMessage): boolean {
  return [...others.values()].some((value) => {
    if (value === message.src || value === message.dest) return false;
    return isSet(value) && (isCollection(value) || typeof value === "string");
  });
}
