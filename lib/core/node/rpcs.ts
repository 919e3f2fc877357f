/**
 * Starts a node's RPCs, matches replies to them, and times them out. `node.rpc`
 * calls `start`, and each reply goes to `settle`.
 */
import { AbortGroups } from "../rpc/abort_groups.ts";
import type { Message } from "../rpc/message.ts";
import { PendingRpcs, type RpcCallback } from "../rpc/pending_rpcs.ts";
import type { Reaper } from "../rpc/reaper.ts";
import { createAbortError } from "../rpc/rpc_errors.ts";
import type { PendingRpcsStats, ReplyOutcome } from "../rpc/rpc_stats.ts";
import { checkLimit } from "../../util/check_range.ts";
import { createShutdownError } from "../../util/shut_down.ts";
import { runInTimeSlices } from "../../util/time_slices.ts";
import type { RpcOptions } from "./call_options.ts";
import type { SendBody } from "./handler.ts";
import { createReaper, type ReaperParts } from "./node_reaper.ts";
import { MAX_PENDING, NODE_DEFAULTS, type NodeOptions } from "./options.ts";
import { RpcPlanner } from "./rpc_planner.ts";
import type { RpcSender } from "./rpc_sender.ts";

interface RpcsParts extends ReaperParts {
  node: { now(): number };
  rpcSender: RpcSender;
}

export class Rpcs {
  readonly #parts: RpcsParts;
  readonly #planner: RpcPlanner;
  readonly #pending: PendingRpcs;
  readonly #reaper: Reaper;
  readonly #abortGroups: AbortGroups;
  #isClosed = false;

  constructor(parts: RpcsParts, options: NodeOptions) {
    const { maxPending = NODE_DEFAULTS.maxPending } = options;
    checkLimit(maxPending, "maxPending", 0, MAX_PENDING);
    this.#parts = parts;
    this.#planner = new RpcPlanner(parts, options.rpcTimeoutMs);
    this.#pending = new PendingRpcs(
      maxPending,
      (error) => parts.log.reportFailure("an RPC callback", error),
    );
    this.#reaper = createReaper(this.#pending, parts, options);
    this.#abortGroups = new AbortGroups(parts.clock, (id, reason) => {
      this.#pending.cancel(id, reason);
      this.#reaper.update();
    });
  }

  /**
   * Registers a callback, sends the request, and returns its `msg_id`. The
   * timeout is `options.timeoutMs`, or else the node's timeout (2 s by default).
   */
  start(
    dest: string,
    body: SendBody,
    options: RpcOptions,
    callback: RpcCallback,
  ): number {
    const { request, now, timeoutMs } = this.#planner.plan(dest, body, options);
    const { signal, mayForward = false } = options;
    if (this.#isClosed) throw createShutdownError("RPC");
    if (signal?.aborted) throw createAbortError(signal);
    const id = this.#parts.sender.takeRpcId();
    // Register first, because a transport may deliver the reply synchronously.
    this.#register(id, dest, now, timeoutMs, callback, signal, mayForward);
    this.#send(id, dest, request, signal, mayForward);
    return id;
  }

  /** Makes an RPC pending. If that fails, releases its id and throws. */
  #register(
    id: number,
    dest: string,
    now: number,
    timeoutMs: number,
    callback: RpcCallback,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): void {
    try {
      const onEnd = signal ? this.#joinGroup(signal, id, callback) : callback;
      this.#pending.register(id, dest, now, timeoutMs, onEnd, mayForward);
    } catch (error) {
      if (signal) this.#abortGroups.leave(signal, id);
      this.#parts.sender.releaseMsgId(id);
      throw error;
    }
  }

  /** Adds an RPC to its signal's group. Returns a callback that also leaves the group. */
  #joinGroup(
    signal: AbortSignal,
    id: number,
    callback: RpcCallback,
  ): RpcCallback {
    this.#abortGroups.join(signal, id);
    return this.#abortGroups.wrapCallback(signal, id, callback);
  }

  /** Sends a request. If that fails while the RPC is pending, withdraws it and throws. */
  #send(
    id: number,
    dest: string,
    request: SendBody,
    signal: AbortSignal | undefined,
    mayForward: boolean,
  ): void {
    const { rpcSender, log } = this.#parts;
    try {
      rpcSender.send(id, dest, request, mayForward);
    } catch (error) {
      // `RpcSender.send` releases the id of a request that wasn't sent.
      if (signal) this.#abortGroups.leave(signal, id);
      const wasPending = this.#pending.withdraw(id);
      if (wasPending) throw error;
      log.reportFailure("the transport", error); // the callback has already run
    } finally {
      this.#reaper.update();
    }
  }

  /** Passes a reply to its RPC's callback, if that RPC is still pending. */
  settle(reply: Message): ReplyOutcome {
    const outcome = this.#pending.settle(reply);
    if (outcome === "replied") this.#reaper.update();
    return outcome;
  }

  /**
   * Refuses new RPCs and cancels the pending ones, yielding to the event loop
   * every 2 ms.
   */
  async close(): Promise<void> {
    this.#isClosed = true; // set first, so that callbacks can't start new RPCs
    this.#reaper.stop();
    const reason = createShutdownError("RPC");
    await new Promise<void>((done) =>
      runInTimeSlices(
        this.#parts.clock,
        () => this.#pending.cancelFirst(reason),
        done,
      )
    );
  }

  get size(): number {
    return this.#pending.size;
  }

  get defaultTimeoutMs(): number {
    return this.#planner.defaultTimeoutMs;
  }

  /**
   * When the reaper's timer is due, in ms on the node's clock; `Infinity`
   * without a timer.
   */
  get nextReapAt(): number {
    return this.#reaper.wakesAt;
  }

  stats(): PendingRpcsStats {
    return this.#pending.stats();
  }
}
