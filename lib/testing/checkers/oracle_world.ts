/**
 * The invariants of a node's RPCs, and the view of the node's process that is
 * needed to check them.
 */
import type { ObservedRpc } from "./observed_rpc.ts";
import type { Sometimes } from "./sometimes.ts";

/**
 * The invariants of Gyre's library that a simulation checks on each node, with
 * descriptions. No behaviour of a user's node can break one. An invariant's name
 * appears as the `check` of a {@linkcode Violation}.
 */
export const INVARIANTS = {
  /** Promise: Every callback is called once, and on time. Source: docs/reaper.md#guarantees */
  "exactly-once": "each RPC's callback is called exactly once",
  /** Promise: After its callback, the node keeps no reference to an RPC. Source: docs/reaper.md#guarantees */
  "nothing-leaks": "only pending RPCs keep callbacks and listeners in memory",
  /** Promise: A callback never expires before its deadline, and unread input goes first. Source: docs/reaper.md#guarantees */
  "never-early":
    "no RPC times out before its deadline, or while its reply can be read",
  /** Promise: Callbacks expire in the order of their deadlines. Source: docs/reaper.md#guarantees */
  "in-order": "RPCs time out in the order of their deadlines, then of sending",
  /** Promise: With nothing pending there is no timer. Source: docs/reaper.md#guarantees */
  "in-proportion":
    "no timer is set without a pending RPC, and few fire in vain",
  /** Promise: The reaper works for 2 ms at a time. Source: docs/reaper.md#guarantees */
  "no-long-stalls": "the reaper yields to the event loop every few ms",
  /** Promise: Only the node that was asked can settle an RPC. Source: docs/reaper.md#guarantees */
  "replies-checked":
    "a reply settles an RPC only if it comes from the node that was asked",
  /** Promise: `maxPending` limits the pending RPCs, and `inputGraceMs` the wait for input. Source: docs/reaper.md#options */
  "bounded": "no more RPCs are pending than the limit allows",
  /** Promise: Invalid input never ends the process. Source: docs/reference/node-api.md#invalid-input */
  "bad-input":
    "invalid input doesn't end the node, which sends only valid messages",
  /** Promise: An error in a callback or handler affects nothing else. Source: docs/reference/simulation.md#gyres-own-invariants */
  "failures-contained":
    "a callback or handler that throws affects nothing else",
  /** Promise: `onReap` gets the count and the oldest age after each reap. Source: docs/reaper.md#options */
  "reported": "`onReap` gets the number and age of the RPCs that timed out",
  /** Promise: Stdin and stdout pass on every line, unchanged and in order. Source: docs/reference/simulation.md#gyres-own-invariants */
  "every-line": "stdin and stdout lose, change, reorder and delay no line",
} as const;

/** The name of an invariant. */
export type Invariant = keyof typeof INVARIANTS;

/** The RPC oracle's interface to the simulated process that runs a node. */
export interface OracleWorld {
  /** Returns the time on the node's clock, in ms. */
  now(): number;
  /** Returns the number of messages that the whole cluster has sent so far. */
  sentMessageCount(): number;
  /** Returns the number of active timers on the node. */
  timerCount(): number;
  /**
   * Returns the number of zero-delay timers. The node uses these to resume
   * long-running work after yielding to the event loop.
   */
  immediateTimerCount(): number;
  /** Returns the number of timers that belong to `node.every` and `node.after`. */
  userTimerCount(): number;
  /** Whether the reply to an RPC has arrived but is unread. */
  hasUnreadReply(rpc: ObservedRpc): boolean;
  /** Whether the node is checking for unread input before it lets RPCs time out. */
  isCatchingUp(): boolean;
  /**
   * Returns the last time at which a pause, other work or backpressure blocked the
   * process, in ms on the node's clock. If there is backpressure now, this records
   * and returns the current time.
   */
  heldUpUntilMs(): number;
  /** Counts a rare event. */
  countRareEvent(event: Sometimes): void;
  /** Reports a broken invariant, which is a bug in Gyre. */
  reportViolation(invariant: Invariant, text: string): void;
  /** Reports that the user's node has failed a check. */
  reportMistake(check: string, text: string): void;
}

/**
 * The node's settings and timing bounds, which determine what the oracle
 * tolerates.
 */
export interface ObservedLimits {
  /** The maximum number of pending RPCs. */
  maxPending: number;
  /**
   * The interval between scans for expired RPCs, in ms. If it is 0, the node wakes
   * up at each deadline instead.
   */
  reapIntervalMs: number;
  /**
   * The maximum time for which the node may postpone a timeout while it has unread
   * input, which might contain the reply, in ms.
   */
  inputGraceMs: number;
  /** The `msg_id` of the node's first message. */
  firstMsgId: number;
  /** Whether the oracle gets each report to `onReap`. A subclass may replace that option. */
  reportsReaps: boolean;
  /** The longest time needed to find out whether there is unread input, in ms. */
  inputCheckMs: number;
}
