/** The events of Raft, as the messages of a run show them. */
import type { TracedMessage } from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";

/** The place of an entry in a log. */
export interface Position {
  /** The index, as the nodes count it. */
  index: number;
  /** The term in which the entry was created. */
  term: number;
}

/** An entry that a message contains. */
export interface Entry extends Position {
  /** The entry as the node has written it. */
  content: unknown;
}

/** A candidate's request for a binding vote. */
export interface Candidacy {
  message: TracedMessage;
  term: number;
  /** The index of the candidate's last entry, or else the length of its log. */
  lastIndex: number | undefined;
  lastTerm: number | undefined;
}

/** A binding vote. Its message goes from the voter to the candidate. */
export interface Vote {
  message: TracedMessage;
  candidacy: Candidacy;
}

/** A leader's AppendEntries, which may be only a heartbeat. */
export interface Append {
  message: TracedMessage;
  term: number;
  /** The position that the entries must follow. */
  previous: Position;
  entries: readonly Entry[];
  /** The leader's commit index, or else the number of its committed entries. */
  commit: number | undefined;
}

/** A follower's reply by which it has accepted an append, at the latest. */
export interface Acceptance {
  message: TracedMessage;
  append: Append;
  /** The term in the reply. */
  term: number | undefined;
}

/** The events of a run. Each list is in the order of sending. */
export interface RaftEvents {
  /** The number of nodes that take part. */
  nodeCount: number;
  candidacies: readonly Candidacy[];
  /** The replies that are certainly votes. */
  votes: readonly Vote[];
  /** The replies that may be votes, including those to pre-votes. */
  grants: readonly TracedMessage[];
  appends: readonly Append[];
  /** The replies to appends that say "success", even if only to a heartbeat. */
  successes: readonly Acceptance[];
  /** The replies that certainly accept entries. */
  acceptances: readonly Acceptance[];
  /** Other messages that may change their receiver's log, such as snapshots. */
  transfers: readonly TracedMessage[];
  /** Whether the elections and all entries look like those of Raft's paper. */
  hasReadableLogs: boolean;
}

/** The events of a run, and its messages and faults. */
export interface RaftRun {
  events: RaftEvents;
  table: MessageTable;
}

/** Returns the index of an append's last entry, or else its previous index. */
export function endOf({ previous, entries }: Append): number {
  return previous.index + entries.length;
}

/** Returns a map key for a node in a term. */
export function termKey(node: string, term: number): string {
  return `${node} ${term}`;
}

/** Returns a map key for a position. */
export function positionKey({ index, term }: Position): string {
  return `${index} ${term}`;
}
