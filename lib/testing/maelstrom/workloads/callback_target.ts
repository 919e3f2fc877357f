/** The unreliable node to which the workload `callbacks` makes nodes send their RPCs. */
import type { Message } from "../../../core/rpc/message.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { Random } from "../../../util/random.ts";
import type { Scheduler } from "../../../util/scheduler.ts";
import {
  MAX_LIFETIME_MS,
  type SeenRpc,
} from "../../checkers/callback_counts.ts";
import type { PlayedPeer } from "../test_workload.ts";

/** The treatment of an RPC: the delay of each of its replies, in ms. */
type Fate = readonly number[];

const LOST: Fate = [];
const PROMPT: Fate = [0];
const SLOW: Fate = [700];
const REPEATED: Fate = [0, 100];
const LATE: Fate = [MAX_LIFETIME_MS + 100];
const SIMPLE_FATES = [LOST, PROMPT, SLOW];
const ALL_FATES = [...SIMPLE_FATES, REPEATED, LATE];

/** RPCs get only simple fates for this long, so that a node's simpler mistakes show first. */
const SIMPLE_PHASE_MS = 2500;

/**
 * An error reply must remove its callback like any other reply. To test that, the
 * target refuses the third of every four RPCs.
 */
const REFUSAL_PERIOD = 4;
const REFUSAL_INDEX = 2;
const REFUSAL = {
  type: "error",
  code: ErrorCode.notSupported,
  text: "refused by the test",
};

/**
 * The exercise's samples send to n2, so the target starts at n3 to catch a node
 * that hard-codes it.
 */
const MIN_NODE_NUMBER = 3;

/** Answers `echo` promptly, slowly, twice, too late or never, and records what it did. */
export class CallbackTarget implements PlayedPeer {
  readonly id: string;
  /** The RPCs so far, by their field `echo`. */
  readonly rpcs = new Map<unknown, SeenRpc>();
  readonly #random: Random;
  readonly #countByNode = new Map<string, number>();
  #firstRpcAtMs: number | undefined;

  /** @param nodeIds The nodes under test. The target picks another id. */
  constructor(nodeIds: readonly string[], seed: number) {
    let number = Math.max(MIN_NODE_NUMBER, nodeIds.length + 1);
    while (nodeIds.includes(`n${number}`)) number++;
    this.id = `n${number}`;
    this.#random = new Random(seed, "target");
  }

  /** Records an RPC, and schedules its replies. */
  receive(
    { src, body }: Message,
    time: Scheduler,
    send: (reply: Message) => void,
  ): void {
    const { type, echo, msg_id: msgId } = body;
    if (type !== "echo" || this.rpcs.has(echo)) return;
    const rpc: SeenRpc = { msgId, repliedAt: [] };
    this.rpcs.set(echo, rpc);
    const index = this.#countByNode.get(src) ?? 0;
    this.#countByNode.set(src, index + 1);
    const fate = this.#chooseFate(index, time.nowUs() / 1000);
    if (msgId === undefined) return;

    const isRefused = index % REFUSAL_PERIOD === REFUSAL_INDEX;
    const reply = isRefused ? REFUSAL : { type: "echo_ok", echo };
    for (const delayMs of fate) {
      time.schedule(time.nowUs() + delayMs * 1000, () => {
        rpc.repliedAt.push(time.nowUs() / 1000);
        send({
          src: this.id,
          dest: src,
          body: { ...reply, in_reply_to: msgId },
        });
      });
    }
  }

  /** Chooses the fate of an RPC. `index` is the number of earlier ones from the same node. */
  #chooseFate(index: number, nowMs: number): Fate {
    this.#firstRpcAtMs ??= nowMs;
    const isSimplePhase = nowMs - this.#firstRpcAtMs < SIMPLE_PHASE_MS;
    const fates = isSimplePhase ? SIMPLE_FATES : ALL_FATES;
    // A node's first RPCs get each simple fate once, so that even a short test has them all.
    return SIMPLE_FATES[index] ?? this.#random.pick(fates);
  }
}
