/** Describes a node that keeps retrying a request to a key-value store. */
import { canonical } from "../../../util/canonical.ts";

/**
 * A series of one node's failed requests. It ends when any node succeeds with
 * an equal request.
 */
export interface RetryLoop {
  node: string;
  /** The id of the store, such as "lin-kv". */
  store: string;
  /** The type of the requests, such as "cas". */
  type: string;
  /** The one of the {@linkcode RetryPatterns} that all the requests share. */
  pattern: string;
  /** The number of failed requests. */
  tries: number;
  /**
   * The number of requests that clients had sent to the node before the loop.
   */
  requestsBefore: number;
  /** The time of the first reply on the machine's clock, in µs. */
  firstUs: number;
  /** The time of the last reply on the machine's clock, in µs. */
  lastUs: number;
}

/** Two texts by which to recognize the retries of a request. */
export type RetryPatterns = {
  /** Covers the store, the type and the key. */
  loose: string;
  /**
   * Also covers the `from` of a `cas`, which changes if a loop reads the key
   * again.
   */
  exact: string;
};

/** Returns the patterns of a request to a store. */
export function toRetryPatterns(
  { dest, body }: { dest: string; body: Readonly<Record<string, unknown>> },
): RetryPatterns {
  const loose = canonical([dest, body["type"], body["key"]]);
  return { loose, exact: loose + canonical([body["from"]]) };
}
