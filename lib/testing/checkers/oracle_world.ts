/**
 * The invariants of a node's RPCs, and the view of the node's process that is
 * needed to check them.
 */
import type { ObservedRpc } from "./observed_rpc.ts";
import type { Sometimes } from "./sometimes.ts";

/**
 * The invariants that a simulation checks for each node, with descriptions. Their
 * names are the `check` of a {@linkcode Violation}.
 */
export const INVARIANTS = {
  "exactly-once": "each RPC's callback is called exactly once",
  "nothing-leaks": "only pending RPCs keep callbacks and listeners in memory",
  "never-early":
    "no RPC times out before its deadline, or while its reply can be read",
  "in-order": "RPCs time out in the order of their deadlines, then of sending",
  "in-proportion":
    "no timer is set without a pending RPC, and few fire in vain",
  "no-long-stalls": "the reaper yields to the event loop every few ms",
  "replies-checked":
    "a reply settles an RPC only if it comes from the node that was asked",
  "bounded": "no more RPCs are pending than the limit allows",
  "bad-input":
    "invalid input doesn't end the node, which sends only valid messages",
  "failures-contained":
    "a callback or handler that throws affects nothing else",
  "reported": "`onReap` gets the number and age of the RPCs that timed out",
  "every-line": "stdin and stdout lose, change, reorder and delay no line",
} as const;

/** The name of an invariant. */
export type Invariant = keyof typeof INVARIANTS;

/** The simulated process that runs a node. */
export interface OracleWorld {
  /** Returns the time on the node's clock, in ms. */
  now(): number;
  /** Returns the number of messages sent so far, by anyone. */
  messages(): number;
  /** Returns the number of the node's timers. */
  timers(): number;
  /**
   * Returns the number of timers without a delay, with which the node resumes
   * long work after yielding.
   */
  immediateTimers(): number;
  /** Returns the number of timers that belong to `node.every` and `node.after`. */
  userTimers(): number;
  /** Whether the reply to an RPC has arrived but is unread. */
  hasUnreadReply(rpc: ObservedRpc): boolean;
  /** Whether the node is checking for unread input before it lets RPCs time out. */
  isCatchingUp(): boolean;
  /**
   * Returns the last time at which something kept the process from running, in
   * ms on the node's clock.
   */
  heldUpUntil(): number;
  /** Counts a rare event. */
  happened(event: Sometimes): void;
  /** Reports a broken invariant. */
  violated(invariant: Invariant, text: string): void;
}

/** Limits of the node. */
export interface ObservedLimits {
  /** The maximum number of pending RPCs. */
  maxPending: number;
  /**
   * The interval at which the node looks for expired RPCs, in ms; 0 if it looks
   * at each deadline.
   */
  reapIntervalMs: number;
  /** The longest time for which an expired RPC waits for unread input, in ms. */
  inputGraceMs: number;
  /** The `msg_id` of its first message. */
  firstMsgId: number;
  /** The longest time needed to find out whether there is unread input, in ms. */
  inputCheckMs: number;
}
