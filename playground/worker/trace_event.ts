/** The lines of a trace. */

/** A service with keys that all nodes share. */
export const STORE = /^(?:lin|seq|lww)-kv$/;

/** The fields of trace lines that the page uses. */
export interface TraceEvent {
  t: number;
  e: string;
  m?: number;
  src?: string;
  dest?: string;
  body?: {
    type: string;
    msg_id?: number;
    in_reply_to?: number;
    code?: unknown;
    term?: unknown;
    preVote?: unknown;
    /** The fields of requests to services with keys, and of their replies. */
    key?: unknown;
    value?: unknown;
    to?: unknown;
  };
  node?: string;
  id?: number;
  /** The outcome of an RPC. */
  how?: string;
  /** The error of a client's request. */
  error?: string;
  fault?: number;
  kind?: string;
  why?: string;
  garbled?: boolean;
  /** By receiver: the senders that a partition cuts off. */
  drops?: Readonly<Record<string, readonly string[]>>;
}

/** Gives Raft's trial votes a type of their own in a trace line. */
export function withPreVote(line: string): string {
  return line.replace(
    /"requestVote(Reply)?"(?=,"preVote":true)/,
    '"preVote$1"',
  );
}
