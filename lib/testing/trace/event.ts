/**
 * The events of a trace, which simulations and `gyre test` record in the same
 * format.
 */

/**
 * The body of a message in a trace. A faulty node may send any value in any
 * field.
 */
export interface TracedBody {
  /** The message's type. */
  type: string;
  /** The sender's number for the message. */
  msg_id?: number;
  /** The `msg_id` of the request that it answers. */
  in_reply_to?: number;
  /** Further fields. */
  [field: string]: unknown;
}

/**
 * A parsed line of a trace. `docs/nodes/testing.md` lists the fields of each
 * event.
 */
export interface TraceEvent {
  /** The time, in ms. */
  t: number;
  /** The event's name, such as "send". */
  e: string;
  /** The message's number. */
  m?: number;
  /** The message's sender. */
  src?: string;
  /** The message's receiver. */
  dest?: string;
  /** The message's body. */
  body?: TracedBody;
  /** The reason for a loss, such as "partition". */
  why?: string;
  /** Whether the message arrived corrupted. */
  garbled?: boolean;
  /** The node of a fault, a process or an RPC. */
  node?: string;
  /** The `msg_id` of an RPC. */
  id?: number;
  /** The outcome of an RPC. */
  how?: string;
  /** The fault's number. */
  fault?: number;
  /** The fault's kind. */
  kind?: string;
  /** For each receiver, the senders that a partition cuts off from it. */
  drops?: Readonly<Record<string, readonly string[]>>;
  /** The name of the check that found a violation. */
  check?: string;
  /** The texts of a note, by the id of the node that each is about. */
  texts?: Record<string, string>;
  /**
   * The text of a violation, of an unfinished line, or of the error that ended
   * a program.
   */
  text?: string;
}
