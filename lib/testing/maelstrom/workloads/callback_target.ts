/** The unreliable peer that receives the nodes' RPCs in the `callbacks` workload. */
import type { Message } from "../../../core/rpc/message.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { Random } from "../../../util/random.ts";
import type { Scheduler } from "../../../util/scheduler.ts";
import {
  MAX_LIFETIME_MS,
  type SeenRpc,
} from "../../checkers/callback_counts.ts";
import type { SimulatedPeer } from "../test_workload.ts";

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

/** Answers `echo` promptly, slowly, twice, too late or never, and records what it did. */
export class CallbackTarget implements SimulatedPeer {
  readonly id: string;
  /**
   * The RPCs received so far, keyed by their `echo` field. The key is `unknown`
   * because a faulty node may send any value there, or none.
   */
  readonly rpcs = new Map<unknown, SeenRpc>();
  readonly #random: Random;
  readonly #rpcCountByNode = new Map<string, number>();
  #firstRpcAtMs: number | undefined;

  /**
   * @param nodeIds The nodes under test. The target picks an id that none of them
   * uses.
   */
  constructor(nodeIds: readonly string[], seed: number) {
    let nodeNumber = Math.max(MIN_NODE_NUMBER, nodeIds.length + 1);
    while (nodeIds.includes(`n${nodeNumber}`)) nodeNumber++;
    this.id = `n${nodeNumber}`;
    this.#random = new Random(seed, "target");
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
    const rpc: SeenRpc = { msgId, repliedAt: [] };
    this.rpcs.set(echo, rpc);
    const rpcIndex = this.#rpcCountByNode.get(src) ?? 0;
    this.#rpcCountByNode.set(src, rpcIndex + 1);
    const nowMs = scheduler.nowUs() / 1000;
    this.#firstRpcAtMs ??= nowMs;
    const schedule = this.#chooseSchedule(rpcIndex, nowMs - this.#firstRpcAtMs);
    if (msgId === undefined) return; // the sender expects no reply

    const isRefused = rpcIndex % REFUSAL_PERIOD === REFUSAL_INDEX;
    const reply = isRefused ? REFUSAL : { type: "echo_ok", echo };
    for (const delayMs of schedule) {
      scheduler.schedule(scheduler.nowUs() + delayMs * 1000, () => {
        rpc.repliedAt.push(scheduler.nowUs() / 1000);
        send({
          src: this.id,
          dest: src,
          body: { ...reply, in_reply_to: msgId },
        });
      });
    }
  }

  /**
   * Chooses when to reply to an RPC. `rpcIndex` counts the earlier RPCs from the same
   * node. `elapsedMs` is the time since the first RPC from any node.
   */
  #chooseSchedule(rpcIndex: number, elapsedMs: number): ReplySchedule {
    const isInitialPhase = elapsedMs < INITIAL_PHASE_MS;
    const schedules = isInitialPhase ? BASIC_SCHEDULES : ALL_SCHEDULES;
    // A node's first RPCs use each basic schedule once, so that even a short test
    // covers all three.
    return BASIC_SCHEDULES[rpcIndex] ?? this.#random.pick(schedules);
  }
}
