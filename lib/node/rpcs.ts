/** A node's pending RPCs: their deadlines, their signals, and the reaper. */
import { AbortGroups } from "../rpc/abort_groups.ts";
import type { Message } from "../rpc/message.ts";
import {
  MAX_PENDING,
  PendingRpcs,
  type PendingRpcsStats,
  type ReplyOutcome,
  type RpcCallback,
} from "../rpc/pending_rpcs.ts";
import { Reaper, type ReapReport } from "../rpc/reaper.ts";
import {
  checkDuration,
  checkLimit,
  type Clock,
  isFrom,
  shown,
} from "../util/clock.ts";
import { ErrorCode, RpcError } from "../util/errors.ts";
import { plural } from "../util/plural.ts";
import { shuttingDown } from "../util/shut_down.ts";
import { runInTimeSlices } from "../util/time_slices.ts";
import { type RpcOptions, warnOfUnknownOptions } from "./call_options.ts";
import type { SendBody } from "./handler.ts";
import type { NodeLog } from "./node_log.ts";
import { NODE_DEFAULTS, type NodeOptions } from "./options.ts";
import type { Sender } from "./sender.ts";

/** The parts of a node that {@linkcode Rpcs} uses. */
interface RpcsParts {
  clock: Clock;
  log: NodeLog;
  sender: Sender;
  /** Sends a request with the node's next message id. */
  send: (dest: string, body: SendBody) => void;
}

/** Sends RPCs, and calls each callback exactly once: with the reply, a timeout or a cancellation. */
export class Rpcs {
  /** The default timeout, in ms. */
  readonly timeoutMs: number;
  readonly #clock: Clock;
  readonly #send: (dest: string, body: SendBody) => void;
  readonly #log: NodeLog;
  readonly #pending: PendingRpcs;
  readonly #reaper: Reaper;
  readonly #aborts: AbortGroups;
  readonly #checkNames: (options: RpcOptions) => void;
  #isClosed = false;

  constructor({ clock, log, sender, send }: RpcsParts, options: NodeOptions) {
    const {
      rpcTimeoutMs = NODE_DEFAULTS.rpcTimeoutMs,
      inputGraceMs = NODE_DEFAULTS.inputGraceMs,
      maxPending = NODE_DEFAULTS.maxPending,
      reapIntervalMs,
      onReap = () => {},
    } = options;
    checkLimit(maxPending, "maxPending", 0, MAX_PENDING);
    checkDuration(rpcTimeoutMs, "rpcTimeoutMs");
    checkDuration(inputGraceMs, "inputGraceMs");
    if (reapIntervalMs !== undefined) {
      checkDuration(reapIntervalMs, "reapIntervalMs");
    }
    this.timeoutMs = rpcTimeoutMs;
    this.#clock = clock;
    this.#send = send;
    this.#log = log;
    this.#checkNames = warnOfUnknownOptions((text) => log.write("warn", text));
    this.#pending = new PendingRpcs(
      maxPending,
      (error) => log.failed("an RPC callback", error),
    );
    this.#reaper = new Reaper({
      pending: this.#pending,
      clock,
      intervalMs: reapIntervalMs,
      graceMs: Math.ceil(inputGraceMs),
      caughtUp: (lateMs) => sender.transport?.caughtUp?.(lateMs),
      failed: (error) => log.failed("the transport's caughtUp", error),
      report: (report) => {
        logReap(log, report);
        log.guard("onReap", () => onReap(report));
      },
    });
    this.#aborts = new AbortGroups((signal, ids) => {
      const reason = aborted(signal);
      runInTimeSlices(clock, () => {
        const { done, value: msgId } = ids.next();
        if (done) return false;
        this.#pending.cancel(msgId, reason);
        this.#reaper.update();
        return true;
      });
    });
  }

  /** The number of pending RPCs. */
  get size(): number {
    return this.#pending.size;
  }

  /** The time that the reaper's timer is armed for, in ms on the clock; `Infinity` without a timer. */
  get nextReapAt(): number {
    return this.#reaper.armedFor;
  }

  /** Whether a callback waits for the reply to a message. */
  has(msgId: number): boolean {
    return this.#pending.has(msgId);
  }

  /** Returns the counters of the pending RPCs. */
  stats(): PendingRpcsStats {
    return this.#pending.stats();
  }

  /**
   * Sends an RPC.
   *
   * @param msgId The message id that it will have.
   * @param dest The node or service to ask.
   * @param body The request.
   * @param options Timeout, deadline, signal, and who may reply.
   * @param callback Called exactly once, unless this throws.
   */
  start(
    msgId: number,
    dest: string,
    body: SendBody,
    options: RpcOptions,
    callback: RpcCallback,
  ): void {
    this.#checkNames(options);
    const { deadline = Infinity, signal, mayForward = false } = options;
    let { timeoutMs = this.timeoutMs } = options;
    checkDuration(timeoutMs, "timeoutMs");
    const now = this.#clock.now();
    if (deadline !== Infinity) {
      const leftMs = Math.min(timeoutMs, timeLeft(deadline, now));
      if (leftMs < 1) {
        throw new RpcError(ErrorCode.timeout, `no time is left to ask ${dest}`);
      }
      body = { ...body, deadline_ms: Math.floor(leftMs) };
      // In whole ms, RPCs with the same deadline can share their errors.
      if (leftMs < timeoutMs) timeoutMs = Math.ceil(leftMs);
    }
    if (this.#isClosed) throw shuttingDown("RPC");
    if (signal?.aborted) throw aborted(signal);
    this.#pending.register(
      msgId,
      dest,
      now,
      timeoutMs,
      signal
        ? (error, reply) => {
          this.#aborts.leave(signal, msgId);
          return callback(error, reply);
        }
        : callback,
      mayForward,
    );
    try {
      if (signal) this.#aborts.join(signal, msgId);
      this.#send(dest, body);
    } catch (error) {
      if (this.#pending.withdraw(msgId)) {
        if (signal) this.#aborts.leave(signal, msgId);
        throw error;
      }
      this.#log.failed("the transport", error); // the callback has already run
    }
    this.#reaper.update();
  }

  /** Calls the callback that a reply belongs to. */
  settle(reply: Message): ReplyOutcome {
    const outcome = this.#pending.settle(reply);
    if (outcome === "replied") this.#reaper.update();
    return outcome;
  }

  /** Rejects new RPCs, and cancels the pending ones in slices of 2 ms. */
  async close(): Promise<void> {
    this.#isClosed = true; // before callbacks run
    this.#reaper.stop();
    const reason = shuttingDown("RPC");
    await new Promise<void>((done) =>
      runInTimeSlices(
        this.#clock,
        () => this.#pending.cancelFirst(reason),
        done,
      )
    );
  }
}

function logReap(log: NodeLog, report: ReapReport): void {
  const { count, oldestAgeMs, remaining } = report;
  log.writeWithFacts(
    { kind: "timeouts", count },
    "info",
    `reaped ${plural(count, "expired callback")}, the oldest ${
      Math.round(oldestAgeMs)
    } ms old; ${remaining} pending`,
  );
}

/** Creates the error that all RPCs cancelled by a signal share. */
function aborted({ reason: cause }: AbortSignal): RpcError {
  return Object.freeze(
    new RpcError(ErrorCode.crash, "RPC cancelled: aborted", { cause }),
  );
}

/** Returns the time until a deadline, in ms. */
function timeLeft(deadline: number, now: number): number {
  if (!isFrom(-Infinity, deadline, Infinity)) {
    throw new RangeError(
      `'deadline' must be a time on the node's clock in ms, such as node.now() + 500, got ${
        shown(deadline)
      }`,
    );
  }
  return deadline - now;
}
