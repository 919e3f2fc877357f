/** The unreliable peer that receives the nodes' RPCs in the `callbacks` workload. */
import type { Message } from "../../../core/rpc/message.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { Random } from "../../../util/random.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import {
  MAX_LIFETIME_MS,
  MIN_LIFETIME_MS,
  type SeenRpc,
} from "../../checkers/callback_counts.ts";
import type { SimulatedPeer } from "../built_in.ts";

/** The delay of each reply to one RPC, in ms. An empty schedule sends no reply. */
type ReplySchedule = readonly number[];

const NO_REPLY: ReplySchedule = [];
const IMMEDIATE_REPLY: ReplySchedule = [0];
const SLOW_REPLY: ReplySchedule = [700];
const DUPLICATE_REPLY: ReplySchedule = [0, 100];
const LATE_REPLY: ReplySchedule = [MAX_LIFETIME_MS + 100];
const BASIC_SCHEDULES = [NO_REPLY, IMMEDIATE_REPLY, SLOW_REPLY];
const ALL_SCHEDULES = [...BASIC_SCHEDULES, DUPLICATE_REPLY, LATE_REPLY];

/**
 * An aimed reply comes within this time after the deadline. That covers one round of
 * a reaper that scans every 500 ms, as the exercise suggests.
 */
const AIMED_SPREAD_MS = 600;
/** The share of the overdue replies that one pause gets. The rest await later steps of the scan. */
const SHARE_PER_PAUSE = 0.25;
/**
 * The length of the phase with aimed replies. Later RPCs get no reply, so that many
 * callbacks expire together. That exposes a scan which removes only some of them.
 */
export const AIMED_PHASE_MS = 3000;

/**
 * The length of the initial phase, which has no duplicate or late replies, so that
 * a node's basic bugs surface first.
 */
const INITIAL_PHASE_MS = 2500;

/**
 * An error reply must remove its callback like any other reply. To test that, the
 * target refuses the third of every four RPCs from each node.
 */
const REFUSAL_PERIOD = 4;
const REFUSAL_INDEX = 2;
const REFUSAL = {
  type: "error",
  code: ErrorCode.notSupported,
  text: "refused by the test",
};

/**
 * The sample cases send their RPC to n2. The target's id is n3 or higher, to catch
 * nodes that hard-code "n2".
 */
const MIN_NODE_NUMBER = 3;

/** Answers `echo` promptly, slowly, twice, at its deadline, too late or never, and records what it did. */
export class CallbackTarget implements SimulatedPeer {
  readonly id: string;
  /**
   * The RPCs received so far, keyed by their `echo` field. The key is `unknown`
   * because a faulty node may send any value there, or none.
   */
  readonly rpcs = new Map<unknown, SeenRpc>();
  readonly #random: Random;
  readonly #rpcCountByNode = new Map<string, number>();
  /** The aimed replies whose deadline has passed. Each function sends one. */
  readonly #overdueReplies = new Set<() => void>();
  /** The schedules that the test has chosen, by the `echo` field of their RPC. */
  readonly #plans = new Map<unknown, ReplySchedule>();
  readonly #aimsAtReaper: boolean;
  #firstRpcAtMs: number | undefined;

  /**
   * @param nodeIds The nodes under test. The target picks an id that none of them
   * uses.
   */
  constructor(
    nodeIds: readonly string[],
    seed: number,
    { aimsAtReaper = false } = {},
  ) {
    let nodeNumber = Math.max(MIN_NODE_NUMBER, nodeIds.length + 1);
    while (nodeIds.includes(`n${nodeNumber}`)) nodeNumber++;
    this.id = `n${nodeNumber}`;
    this.#random = new Random(seed, "target");
    this.#aimsAtReaper = aimsAtReaper;
  }

  /** Makes the target answer a future RPC at once, or never. */
  plan(echo: number, { isAnswered }: { isAnswered: boolean }): void {
    this.#plans.set(echo, isAnswered ? IMMEDIATE_REPLY : NO_REPLY);
  }

  /**
   * Records an `echo` RPC and schedules its replies. Ignores duplicates and other
   * message types.
   */
  receive(
    { src, body }: Message,
    scheduler: Scheduler,
    send: (reply: Message) => void,
  ): void {
    const { type, echo, msg_id: msgId } = body;
    if (type !== "echo" || this.rpcs.has(echo)) return;
    const rpcIndex = this.#rpcCountByNode.get(src) ?? 0;
    this.#rpcCountByNode.set(src, rpcIndex + 1);
    const isRefused = rpcIndex % REFUSAL_PERIOD === REFUSAL_INDEX;
    const rpc: SeenRpc = { msgId, repliedAt: [], isRefused };
    this.rpcs.set(echo, rpc);
    const nowMs = scheduler.nowUs() / 1000;
    this.#firstRpcAtMs ??= nowMs;
    const schedule = this.#plans.get(echo) ??
      this.#chooseSchedule(rpcIndex, nowMs - this.#firstRpcAtMs);
    if (msgId === undefined) return; // the sender expects no reply

    const reply = isRefused ? REFUSAL : { type: "echo_ok", echo };
    const sendReply = () => {
      rpc.repliedAt.push(scheduler.nowUs() / 1000);
      send({ src: this.id, dest: src, body: { ...reply, in_reply_to: msgId } });
    };
    if (schedule === "aimed") return this.#holdBack(sendReply, scheduler);
    for (const delayMs of schedule) {
      scheduler.schedule(scheduler.nowUs() + delayMs * 1000, sendReply);
    }
  }

  /**
   * Sends some of the aimed replies whose callbacks may have expired. Call this when
   * a thread of a node pauses, because it may be in the middle of reaping them.
   */
  replyDuringPause(): void {
    for (const release of this.#overdueReplies) {
      if (this.#random.chance(SHARE_PER_PAUSE)) release();
    }
  }

  /**
   * Holds a reply back until its callback's deadline, and then until a pause or a
   * random moment. Early moments are more likely, so that they also meet a reaper
   * that acts at once, such as a timer for each RPC.
   */
  #holdBack(sendReply: () => void, scheduler: Scheduler): void {
    const deadlineUs = scheduler.nowUs() + MIN_LIFETIME_MS * 1000;
    const delayUs = Math.round(
      this.#random.fraction() ** 2 * AIMED_SPREAD_MS * 1000,
    );
    const release = () => {
      const isUnsent = this.#overdueReplies.delete(release);
      if (isUnsent) sendReply();
    };
    scheduler.schedule(deadlineUs, () => {
      this.#overdueReplies.add(release);
      scheduler.schedule(deadlineUs + delayUs, release);
    });
  }

  /**
   * Chooses when to reply to an RPC. `rpcIndex` counts the earlier RPCs from the same
   * node. `elapsedMs` is the time since the first RPC from any node.
   */
  #chooseSchedule(
    rpcIndex: number,
    elapsedMs: number,
  ): ReplySchedule | "aimed" {
    // A node's first RPCs use each basic schedule once, so that even a short test
    // covers all three.
    const basic = BASIC_SCHEDULES[rpcIndex];
    if (basic) return basic;
    if (this.#aimsAtReaper) {
      return elapsedMs < AIMED_PHASE_MS ? "aimed" : NO_REPLY;
    }
    const isInitialPhase = elapsedMs < INITIAL_PHASE_MS;
    return this.#random.pick(isInitialPhase ? BASIC_SCHEDULES : ALL_SCHEDULES);
  }
}
