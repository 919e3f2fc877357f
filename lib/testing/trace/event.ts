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
  /** The id that the sender assigned to the message. */
  msg_id?: number;
  /** The `msg_id` of the request that this message answers. */
  in_reply_to?: number;
  /** Any other fields, which depend on the message type. */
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
  /** The message number, which links a "send" to its "recv" or "lost". */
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
  /** The node that a fault, process or RPC event belongs to. */
  node?: string;
  /** The `msg_id` of an RPC. */
  id?: number;
  /** The outcome of an RPC: "replied", "reaped" (timed out) or "cancelled". */
  how?: string;
  /** The fault number, which links a "fault" event to its "heal" event. */
  fault?: number;
  /** The kind of fault, such as "crash". */
  kind?: string;
  /** Maps each receiver to the senders whose messages a partition drops. */
  drops?: Readonly<Record<string, readonly string[]>>;
  /** The name of the check that found a violation. */
  check?: string;
  /** The annotations of a "note" event, keyed by node id. */
  texts?: Record<string, string>;
  /**
   * A violation's description, an unterminated line of output, or the error
   * that terminated a program.
   */
  text?: string;
}
