/** Describes a node that keeps retrying a request to a key-value store. */
import { canonical } from "../../../util/canonical.ts";

/**
 * A series of one node's failed requests. The series ends when an identical
 * request from any node succeeds.
 */
export interface RetryLoop {
  node: string;
  /** The id of the store, such as "lin-kv". */
  store: string;
  /** The type of the requests, such as "cas". */
  type: string;
  /**
   * The pattern that all the requests share: either the `loose` or the `exact`
   * string of their {@linkcode RetryPatterns}.
   */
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

/** Comparison keys that identify retries of the same request. */
export type RetryPatterns = {
  /** Encodes the store, the request type and the key. */
  loose: string;
  /**
   * Like `loose`, but also encodes the `from` value of a `cas`. That value can
   * change between retries if the node rereads the key.
   */
  exact: string;
};

interface StoreRequest {
  /** The id of the store. */
  dest: string;
  body: Readonly<Record<string, unknown>>;
}

/** Returns the patterns of a request to a store. */
export function toRetryPatterns(
  { dest, body }: StoreRequest,
): RetryPatterns {
  const loose = canonical([dest, body["type"], body["key"]]);
  return { loose, exact: loose + canonical([body["from"]]) };
}
