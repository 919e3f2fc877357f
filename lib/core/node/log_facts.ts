/**
 * The structured data of a log line. Tools read this instead of the text, which
 * may change.
 */
export interface LogFacts {
  /**
   * - `no-reply`: a handler returned nothing.
   * - `early-read`: the node's ids were read before `init`.
   * - `mistake`: the program has misused the library, but can continue.
   * - `timeouts`: `count` RPCs timed out.
   * - `failure`: code threw an error.
   * - `rejection`: a promise rejection was not handled.
   * - `planned-failure`: a callback threw because of a fault that the simulator injected.
   */
  kind:
    | "no-reply"
    | "early-read"
    | "mistake"
    | "timeouts"
    | "failure"
    | "rejection"
    | "planned-failure";
  /** For `no-reply`, and for the `failure` of a handler: the type of the request. */
  type?: string;
  /**
   * For a `failure` to send a reply: the name of the field that holds a
   * promise, if any.
   */
  field?: string | undefined;
  /**
   * For an error: its location in the user's code, such as
   * "file:///home/me/node.ts:7:11".
   */
  place?: string;
  /** For `timeouts`: the number of expired RPCs. */
  count?: number;
}
