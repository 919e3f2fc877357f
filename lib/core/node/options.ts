/**
 * Options of a node and its handlers, their defaults and limits, and the node's
 * transport and log.
 */
import { type Clock, systemClock } from "../../util/clock.ts";
import type { ReapReport } from "../rpc/rpc_stats.ts";

/** Log levels, the most important first. */
export const LOG_LEVELS = ["error", "warn", "info", "debug"] as const;

/** The level of a log line. */
export type LogLevel = typeof LOG_LEVELS[number];

/** Sends a node's messages. */
export interface Transport {
  /**
   * Sends one message.
   *
   * @param line The message as JSON, without a newline.
   */
  send(line: string): void;
  /**
   * Sends one message. If this method exists, the node calls it in place of `send`.
   * A transport that needs the receiver's id then need not parse the line.
   *
   * @param line The message as JSON, without a newline.
   * @param dest The receiver's id.
   * @param msgId The `msg_id` of an RPC; `undefined` if the sender expects no reply.
   */
  sendTo?(line: string, dest: string, msgId: number | undefined): void;
  /**
   * Sends a reply to a client, unless the client has timed out. Only transports
   * that buffer messages need this method; others get replies by `send` or `sendTo`.
   *
   * @param line The message as JSON, without a newline.
   * @param expiresAt The time on the node's clock after which the reply must not be sent.
   */
  sendReply?(line: string, expiresAt: number): void;
  /**
   * The size of the largest message that other nodes can receive, in bytes of
   * UTF-8. The limit may be unknown until the transport has connected. `send`
   * should throw for a larger message.
   */
  readonly maxMessageBytes?: number | undefined;
  /**
   * Returns advice for an invalid line, which the node adds to its log line.
   *
   * @param nodeId The node's id; `undefined` before `init`.
   */
  hintFor?:
    | ((
      line: string,
      nodeId: string | undefined,
      nodeIds: readonly string[],
    ) => string | undefined)
    | undefined;
  /** Number of replies that `sendReply` dropped. */
  readonly droppedReplies?: number;
  /**
   * Resolves once the node has received all input that can be read without
   * waiting. Returns `undefined` if there is no unread input.
   *
   * @param lateMs How late the caller's timer fired, in ms. The process may
   * have been paused, and unable to read input, for that long.
   */
  caughtUp?(lateMs: number): Promise<void> | undefined;
  /**
   * Writes a log line. Used only if the node has no `log` option.
   *
   * @param text The text of the log line.
   * @param place The source location of an error: see {@linkcode NodeOptions.log}.
   */
  log?(level: LogLevel, text: string, place?: string): unknown;
}

/** Options of a {@linkcode Node}. */
export interface NodeOptions {
  /**
   * The clock for deadlines and periodic work.
   *
   * @default {systemClock}
   */
  clock?: Clock | undefined;
  /**
   * The default timeout of RPCs, in ms, from 1 to 24 days.
   *
   * @default {2000}
   */
  rpcTimeoutMs?: number | undefined;
  /**
   * The interval at which the node looks for expired RPCs, in ms.
   *
   * @default none, so the node looks when the earliest deadline is due
   */
  reapIntervalMs?: number | undefined;
  /**
   * How long an RPC's timeout may be postponed while unread input could still
   * contain its reply, in ms, from 1 to 24 days.
   *
   * @default {2000}
   */
  inputGraceMs?: number | undefined;
  /**
   * The time limit for a reply to a client, in ms: at least 1, or `Infinity` for no
   * limit. It counts from when the request became readable. Overdue replies are
   * dropped, logged, and counted in `dropped_replies`, because Maelstrom stops
   * reading the output of a node that replies to a client that has timed out.
   * {@linkcode Node.on} takes a limit for one type of request. The limit of
   * `init` is at least 9.5 s. Replies to other nodes have no limit. The default is
   * half a second less than Maelstrom's clients wait.
   *
   * @default {4500}
   */
  replyLimitMs?: number | undefined;
  /**
   * Maximum number of pending RPCs, from 0 to 1,000,000,000. Further RPCs fail
   * with error 11.
   *
   * @default {1_000_000}
   */
  maxPending?: number | undefined;
  /**
   * Maximum number of async handlers that run at once, from 1 to 1,000,000,000.
   * Further requests get error 11.
   *
   * @default {100_000}
   */
  maxRunning?: number | undefined;
  /**
   * Writes log lines. Errors it throws are counted in `failures`. For an error in
   * the user's code, `place` is the source location, such as
   * "file:///home/me/node.ts:7:11".
   *
   * @default the transport's `log`: `serve` writes to stderr, other transports
   * may drop the lines
   */
  log?:
    | ((level: LogLevel, text: string, place?: string) => unknown)
    | undefined;
  /**
   * The first message's `msg_id`, from 0 to 2^52. Later messages count up from it.
   * If you set it, give each process of a node a different range of ids, or a reply
   * to an earlier process could settle a new RPC.
   *
   * @default 0, but the ids jump by a random amount at the node's first RPC
   */
  firstMsgId?: number | undefined;
  /**
   * Returns random numbers in the range [0, 1). Simulations and tests pass a
   * seeded generator.
   *
   * @default {Math.random}
   */
  random?: (() => number) | undefined;
  /**
   * Called after RPCs have expired. Errors it throws are logged and counted.
   *
   * @default nothing is called
   */
  onReap?: ((report: ReapReport) => unknown) | undefined;
}

/** Maelstrom's clients time out after this many ms. */
export const CLIENT_TIMEOUT_MS = 5000;

/** Default values of {@linkcode NodeOptions}. */
export const NODE_DEFAULTS = {
  clock: systemClock as Clock,
  rpcTimeoutMs: 2000,
  inputGraceMs: 2000,
  /** Leaves the reply half a second to reach its client. */
  replyLimitMs: CLIENT_TIMEOUT_MS - 500 as number,
  maxPending: 1_000_000,
  maxRunning: 100_000,
} as const;

/** The highest `maxPending`: more RPCs than fit into memory. */
export const MAX_PENDING = 1_000_000_000;
/** The highest `maxRunning`: more handlers than fit into memory. */
export const MAX_RUNNING = 1_000_000_000;
/** The highest `firstMsgId`. It leaves 2^52 ids below the largest safe integer. */
export const MAX_FIRST_MSG_ID: number = 2 ** 52;

/** The keys of {@linkcode NodeOptions}, for rejecting unknown options. */
export const NODE_OPTIONS: Readonly<Record<keyof NodeOptions, true>> = {
  clock: true,
  rpcTimeoutMs: true,
  reapIntervalMs: true,
  inputGraceMs: true,
  replyLimitMs: true,
  maxPending: true,
  maxRunning: true,
  log: true,
  firstMsgId: true,
  random: true,
  onReap: true,
};

/** Options of a handler. */
export interface HandlerOptions {
  /**
   * The time limit for replies to this type of request: see
   * {@linkcode NodeOptions.replyLimitMs}. Set it if the type's clients have a
   * different timeout.
   *
   * @default the node's `replyLimitMs`
   */
  replyLimitMs?: number | undefined;
}

/** The keys of {@linkcode HandlerOptions}, for rejecting unknown options. */
export const HANDLER_OPTIONS: Readonly<Record<keyof HandlerOptions, true>> = {
  replyLimitMs: true,
};
