/**
 * Runs a single node whose peers never answer, and samples its size.
 * Maelstrom's services do answer.
 */
import { maelstromServices } from "../../../testing/maelstrom/services.ts";
import { isGyreOnlyWorkload } from "../../../testing/maelstrom/workloads.ts";
import { topology } from "../../../testing/maelstrom/topology.ts";
import type { Operation } from "../../../testing/checkers/history.ts";
import type { Machine, NodeProcess } from "../../process/machine.ts";
import { type SentMessage, TestNetwork } from "../../runner/network.ts";
import { Processes } from "../../runner/processes.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { askOnce } from "../../runner/set_up.ts";
import { Random } from "../../../util/random.ts";
import {
  asksForReply,
  type Counts,
  type LeakOptions,
  noCounts,
  type Sample,
} from "../sample.ts";

const FIRST_REQUESTS = 8;
/**
 * After its first requests, the node gets none for this long. The number of
 * messages that it sends in the second half of this period sets the rate of
 * later requests.
 */
const QUIET_MS = 30_000;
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
 * by one.
 */
const BURST = { requests: 20, mostMs: 2000 };
/**
 * The time between samples, as a fraction of the run so far. It is at least
 * `MIN_STEP_MS`.
 */
const STEP = 1 / 64;
const MIN_STEP_MS = 100;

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
  #pausedMs = 0;
  #isPaused = false;

  /** @param failed Called if the node crashes, prints a wrong line, or can't be simulated. */
  constructor(
    options: LeakOptions,
    machine: Machine,
    failed: (text: string) => void,
  ) {
    const { nodeIds, load: { peer }, seed, latency } = options;
    this.#options = options;
    this.#machine = machine;
    this.#node = nodeIds[0]!;
    this.#nodeIds = peer ? [...nodeIds, peer.id] : nodeIds;
    const services = maelstromServices(new Random(seed, "services"));
    const network = this.#network = new TestNetwork(this.#nodeIds, {
      time: machine.time,
      random: new Random(seed, "latency"),
      latency,
      isGyreOnlyWorkload: isGyreOnlyWorkload(options.workload),
      services,
      onSend: (message) => this.#count(message, message.dest in services),
      onRejection: ({ kind, text }) =>
        kind === "invalid-output" && failed(text),
    });
    const context = { machine, network, failed, unsupported: failed };
    this.#processes = new Processes(options, context);
    this.#client = network.connect(() => this.#counts.replies++, "c9");
  }

  get errors(): NodeErrors {
    return this.#processes.errors();
  }

  get process(): NodeProcess | undefined {
    return this.#processes.get(this.#node);
  }

  /**
   * Starts the node, and sends its first requests.
   *
   * @param repeats Whether further requests follow.
   * @throws {SetUpFailure}
   */
  async start(repeats: boolean): Promise<void> {
    const { load, topology: shape } = this.#options;
    const { time } = this.#machine;
    const [node_id, node_ids] = [this.#node, this.#nodeIds];
    await this.#processes.start(node_id);
    const init = { type: "init", node_id, node_ids };
    for (const body of [init, load.prepare?.(topology(shape, node_ids))]) {
      if (body) await askOnce(this.#network, time, node_id, body);
    }
    for (let i = 0; i < FIRST_REQUESTS; i++) {
      this.#ask(load.leakLoad.createUpdate(i));
    }
    load.leakLoad.repeated.forEach((operation) => this.#ask(operation));
    if (repeats) this.#repeat();
  }

  /** Lets the node run for a moment, and measures it. */
  async step(ms = Math.max(MIN_STEP_MS, this.#ms * STEP)): Promise<Sample> {
    await this.#machine.time.sleep(ms);
    const sample = { ms: this.#ms, ...this.process!.usage!(), ...this.#counts };
    this.samples.push(sample);
    return sample;
  }

  /**
   * Suspends the node so that its timeouts expire. The samples' times don't
   * include the pause.
   */
  async pause(ms: number): Promise<void> {
    this.#isPaused = true;
    this.process!.signal("SIGSTOP");
    await this.#machine.time.sleep(ms);
    this.process!.signal("SIGCONT");
    this.#isPaused = false;
    this.#pausedMs += ms;
  }

  async close(): Promise<void> {
    this.#machine.time.stop();
    await this.#processes.stop();
    this.#machine.close();
  }

  get #ms(): number {
    return Math.round(this.#machine.time.nowUs() / 1000) - this.#pausedMs;
  }

  /** Sends requests at a constant rate, whether or not the node replies. */
  async #repeat(): Promise<void> {
    const { time } = this.#machine;
    const { repeated } = this.#options.load.leakLoad;
    await time.sleep(QUIET_MS / 2);
    const before = this.#counts.unanswered;
    await time.sleep(QUIET_MS / 2);
    const sent = this.#counts.unanswered - before;
    const evenMs = MESSAGES_PER_REQUEST * QUIET_MS / 2 / sent;
    const gapMs = sent === 0
      ? IDLE_GAP_MS
      : Math.min(Math.max(evenMs, GAP_MS.least), GAP_MS.most);
    const burst = Math.min(Math.ceil(BURST.mostMs / gapMs), BURST.requests);
    for (;;) {
      for (let i = 0; i < burst && !this.#isPaused; i++) {
        this.#ask(repeated[this.#counts.requests % repeated.length]!);
      }
      await time.sleep(burst * gapMs);
    }
  }

  #ask(operation: Operation): void {
    const msg_id = ++this.#counts.requests;
    const body = { ...this.#options.load.request(operation), msg_id };
    this.#network.send({ src: this.#client, dest: this.#node, body });
  }

  #count({ src, dest, line }: SentMessage, isToService: boolean): void {
    if (isToService) this.#counts.serviceCalls++;
    else if (
      src === this.#node && dest !== src && this.#nodeIds.includes(dest)
    ) {
      this.#counts.unanswered++;
      if (asksForReply(line)) this.#counts.rpcs++;
    }
  }
}
