/** A loop of retries, and the requests that belong to it. */
import { canonical } from "../../../util/canonical.ts";

/** A series of one node's failed requests. It ends when any node succeeds with an equal request. */
export interface RetryLoop {
  node: string;
  store: string;
  type: string;
  /** One of the request's {@linkcode patternsOf}. */
  pattern: string;
  tries: number;
  /** The number of requests that clients had sent to the node before. */
  requestsBefore: number;
  /** The times of the first and the last reply on the machine's clock, in µs. */
  firstUs: number;
  lastUs: number;
}

/**
 * Returns two ways to recognize a retry. A loop that reads the value again
 * changes its `from`, so only `loose` stays the same.
 */
export function patternsOf(
  { dest, body }: { dest: string; body: Readonly<Record<string, unknown>> },
): Record<"exact" | "loose", string> {
  const loose = canonical([dest, body["type"], body["key"]]);
  return { loose, exact: loose + canonical([body["from"]]) };
}
