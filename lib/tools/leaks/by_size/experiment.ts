/**
 * Runs a single node whose peers never answer, and samples the node's total
 * size, for programs whose memory can't be measured line by line. Maelstrom's
 * services do answer.
 */
import type { Operation } from "../../../testing/checkers/history.ts";
import { maelstromServices } from "../../../testing/maelstrom/services.ts";
import { topology } from "../../../testing/maelstrom/topology.ts";
import { isGyreOnlyWorkload } from "../../../testing/maelstrom/workloads.ts";
import { isNonEmpty } from "../../../util/non_empty.ts";
import { Random } from "../../../util/random.ts";
import type { Machine, Usage } from "../../process/machine.ts";
import { inTurn } from "../../runner/in_turn.ts";
import { type SentMessage, TestNetwork } from "../../runner/network.ts";
import { Processes } from "../../runner/processes.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { askOnce } from "../../runner/set_up.ts";
import {
  asksForReply,
  type Counts,
  type LeakOptions,
  noCounts,
  type Sample,
} from "../sample.ts";

/** The id of the only client that sends requests after the set-up. */
const CLIENT_ID = "c9";
/** The number of updates that give the node some data to send to its peers. */
const FIRST_REQUESTS = 8;
/**
 * After its first requests, the node gets none for this long. The number of
 * messages that it sends in the second half of this period sets the rate of
 * later requests.
 */
const QUIET_MS = 30_000;
const HALF_QUIET_MS = QUIET_MS / 2;
/**
 * A node that sends messages on its own gets one request per this many
 * messages. `GAP_MS` bounds the time between requests.
 */
const MESSAGES_PER_REQUEST = 10;
const GAP_MS = { least: 100, most: 10_000 };
/** The mean time between requests for a node that sends nothing on its own. */
const IDLE_GAP_MS = 10;
/**
 * Requests are sent in bursts, which takes less real time than sending them one
 * by one. A burst has at most `requests`, and fewer if the next burst would
 * otherwise be much more than `mostMs` away.
 */
const BURST = { requests: 20, mostMs: 2000 };
/**
 * The time between samples, as a fraction of the run so far. It is at least
 * `MIN_STEP_MS`.
 */
const STEP_SHARE = 1 / 64;
const MIN_STEP_MS = 100;

/** One node in virtual time, with its network and a client. */
export class Experiment {
  readonly samples: Sample[] = [];
  readonly #options: LeakOptions;
  readonly #machine: Machine;
  readonly #node: string;
  readonly #nodeIds: readonly string[];
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  readonly #client: string;
  readonly #counts: Counts = noCounts();
  #restedMs = 0;
  #isResting = false;

  /**
   * Sets up one node with its network, but doesn't start it yet.
   *
   * @param onFailure Called if the node crashes, prints a wrong line, or can't be
   * simulated.
   */
  constructor(
    options: LeakOptions,
    machine: Machine,
    onFailure: (text: string) => void,
  ) {
    const { nodeIds, load: { peer }, seed, latency } = options;
    if (!isNonEmpty(nodeIds)) {
      throw new RangeError("an experiment needs a node");
    }
    this.#options = options;
    this.#machine = machine;
    this.#node = nodeIds[0];
    this.#nodeIds = peer ? [...nodeIds, peer.id] : nodeIds;
    const services = maelstromServices(new Random(seed, "services"));
    const network = new TestNetwork(this.#nodeIds, {
      time: machine.time,
      random: new Random(seed, "latency"),
      latency,
      isGyreOnlyWorkload: isGyreOnlyWorkload(options.workload),
      services,
      onSend: (message) =>
        this.#countMessage(message, message.dest in services),
      onRejection({ kind, text }) {
        if (kind === "invalid-output") onFailure(text);
      },
    });
    this.#network = network;
    this.#processes = new Processes(options, {
      machine,
      network,
      failed: onFailure,
      unsupported: onFailure,
    });
    this.#client = network.connect(() => this.#counts.replies++, CLIENT_ID);
  }

  get errors(): NodeErrors {
    return this.#processes.errors();
  }

  /** The last lines of the node's log. */
  get log(): readonly string[] {
    return this.#processes.get(this.#node)?.log ?? [];
  }

  /** Reads the executables of the node's processes, if it is traced. */
  executables(): Uint8Array[] {
    return this.#processes.get(this.#node)?.executables?.() ?? [];
  }

  /**
   * Starts the node, and sends its first requests.
   *
   * @param options.repeatsRequests Whether further requests follow.
   * @throws {SetUpFailure}
   */
  async start(
    { repeatsRequests }: { repeatsRequests: boolean },
  ): Promise<void> {
    const { load, topology: shape } = this.#options;
    const { time } = this.#machine;
    const node = this.#node;
    await this.#processes.start(node);
    const init = { type: "init", node_id: node, node_ids: this.#nodeIds };
    const preparation = load.prepare?.(topology(shape, this.#nodeIds));
    await askOnce(this.#network, time, node, init);
    if (preparation) await askOnce(this.#network, time, node, preparation);
    for (let i = 0; i < FIRST_REQUESTS; i++) {
      this.#sendRequest(load.leakLoad.createUpdate(i));
    }
    for (const operation of load.leakLoad.repeated) {
      this.#sendRequest(operation);
    }
    if (repeatsRequests) this.#repeatRequests();
  }

  /** Lets the node run for a moment, and measures it. */
  async step(
    ms = Math.max(MIN_STEP_MS, this.#ms * STEP_SHARE),
  ): Promise<Sample> {
    await this.#machine.time.sleep(ms);
    const sample = { ms: this.#ms, ...this.#usage, ...this.#counts };
    this.samples.push(sample);
    return sample;
  }

  /**
   * Suspends the node so that its timeouts expire, while it can't open further
   * handles. Its peers are silent anyway. The samples' times don't include the
   * pause.
   */
  async pause(ms: number): Promise<void> {
    this.#processes.get(this.#node)?.signal("SIGSTOP");
    await this.rest(ms);
    this.#processes.get(this.#node)?.signal("SIGCONT");
  }

  /**
   * Lets time pass without requests, and returns the node's usage. The samples'
   * times don't include the rest.
   */
  async rest(ms: number): Promise<Usage> {
    this.#isResting = true;
    await this.#machine.time.sleep(ms);
    this.#isResting = false;
    this.#restedMs += ms;
    return this.#usage;
  }

  async close(): Promise<void> {
    this.#machine.time.stop();
    await this.#processes.stop();
    this.#machine.close();
  }

  get #usage(): Usage {
    const usage = this.#processes.get(this.#node)?.usage?.();
    if (usage) return usage;
    throw new Error("only a started node in virtual time has a size");
  }

  /** The virtual time for which the node has run, without pauses and rests. */
  get #ms(): number {
    return Math.round(this.#machine.time.nowUs() / 1000) - this.#restedMs;
  }

  /**
   * Waits for the quiet period, and then sends requests at a constant rate,
   * whether or not the node replies. The loop ends when `close` stops the time.
   */
  async #repeatRequests(): Promise<void> {
    const { time } = this.#machine;
    const { repeated } = this.#options.load.leakLoad;
    await time.sleep(HALF_QUIET_MS);
    const before = this.#counts.unanswered;
    await time.sleep(HALF_QUIET_MS);
    const gapMs = chooseGap(this.#counts.unanswered - before);
    const burst = Math.min(Math.ceil(BURST.mostMs / gapMs), BURST.requests);
    for (;;) {
      for (let i = 0; i < burst && !this.#isResting; i++) {
        this.#sendRequest(inTurn(repeated, this.#counts.requests));
      }
      await time.sleep(burst * gapMs);
    }
  }

  #sendRequest(operation: Operation): void {
    const msg_id = ++this.#counts.requests;
    const body = { ...this.#options.load.request(operation), msg_id };
    this.#network.send({ src: this.#client, dest: this.#node, body });
  }

  #countMessage({ src, dest, line }: SentMessage, isToService: boolean): void {
    const isToPeer = src === this.#node && dest !== src &&
      this.#nodeIds.includes(dest);
    if (isToService) this.#counts.serviceCalls++;
    else if (isToPeer) {
      // Peers never answer.
      this.#counts.unanswered++;
      if (asksForReply(line)) this.#counts.rpcs++;
    }
  }
}

/**
 * Returns the mean time between requests, in ms.
 *
 * @param messages The number of messages that the node has sent to its peers in
 * the second half of the quiet period.
 */
function chooseGap(messages: number): number {
  if (messages === 0) return IDLE_GAP_MS;
  const gapMs = MESSAGES_PER_REQUEST * HALF_QUIET_MS / messages;
  return Math.min(Math.max(gapMs, GAP_MS.least), GAP_MS.most);
}
