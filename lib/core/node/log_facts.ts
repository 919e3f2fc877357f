/** The log lines and errors that tools react to, as data. */

/** The facts of a log line. Its wording may change. */
export interface LogFacts {
  /**
   * - `no-reply`: a handler returned nothing.
   * - `early-read`: the node's ids were read before `init`.
   * - `mistake`: the program has used the library in a wrong way that is no error.
   * - `timeouts`: `count` RPCs timed out.
   * - `failure`: code threw an error.
   * - `rejection`: nobody has handled a rejected promise.
   * - `planned-failure`: a callback threw because of a simulated fault.
   */
  kind:
    | "no-reply"
    | "early-read"
    | "mistake"
    | "timeouts"
    | "failure"
    | "rejection"
    | "planned-failure";
  /** The type of the request whose handler returned nothing or failed. */
  type?: string;
  /** The field of the reply that is a promise. */
  field?: string | undefined;
  /** The line of the user's code that an error comes from, such as "file:///home/me/node.ts:7:11". */
  place?: string;
  /** The number of RPCs. */
  count?: number;
}

/** Thrown if a node sends a message before it has a transport. */
export class NotConnectedError extends Error {}
