/**
 * Runs a cluster of nodes for a leak check, and measures its memory. A probe is
 * code inside each node that reports the live memory of every site (usually a
 * source line). The cluster runs in rounds, each of which is a fixed sequence
 * of phases with given requests and network faults. Those are the only faults:
 * the nodes are never suspended, and their clocks never jump.
 */
import type { Message } from "../../../core/rpc/message.ts";
import type { Operation } from "../../../testing/checkers/history.ts";
import { maelstromServices } from "../../../testing/maelstrom/services.ts";
import { topology } from "../../../testing/maelstrom/topology.ts";
import { isGyreOnlyWorkload } from "../../../testing/maelstrom/workloads.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { Random } from "../../../util/random.ts";
import { PROBE_POLL_MS } from "../../languages/shared/probe.ts";
import type { Machine } from "../../process/machine.ts";
import { inTurn } from "../../runner/in_turn.ts";
import { type SentMessage, TestNetwork } from "../../runner/network.ts";
import { Processes } from "../../runner/processes.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { askOnce } from "../../runner/set_up.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import { isTooLarge, type LeakOptions } from "../sample.ts";
import { failureOf, type NoVerdict } from "../verdict.ts";
import { HeldReplies } from "./held_replies.ts";
import type { Activity, Meter } from "./meter.ts";
import { NetworkFaults } from "./network_faults.ts";
import { Probes } from "./probes.ts";
import { lengthOf, type Phase, PHASE_MS, type Round } from "./rounds.ts";
import type { LineSample } from "./samples.ts";
import { delayOf, THRESHOLDS } from "./thresholds.ts";
import { Traffic } from "./traffic.ts";

/** The memory and the message counters of a cluster at one moment. */
export type Measurement = Omit<
  LineSample,
  "question" | "nodes" | "rounds" | "isQuiet"
>;

/**
 * Reads are sent in batches of this size, which takes less real time than
 * sending them one by one.
 */
const READS_AT_ONCE = 4;
/** The longest wait for the probes' reports. */
const REPORT_TIMEOUT_MS = 10_000;
/** The interval between checks for reports, a little above the probes' own. */
const REPORT_CHECK_MS = PROBE_POLL_MS + 100;

interface Connection {
  node: string;
  client: string;
}

/** The nodes of one run, with their network, clients and probes. */
export class Cluster {
  /** The replies that are waiting to be delivered late or a second time. */
  readonly held: HeldReplies;
  readonly #options: LeakOptions;
  readonly #machine: Machine;
  readonly #probes: Probes;
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  /**
   * The ids of the nodes, plus that of the workload's simulated peer, if it has
   * one.
   */
  readonly #allIds: readonly string[];
  readonly #faults: NetworkFaults;
  /** Each node has a client of its own. */
  readonly #connections: Connection[] = [];
  readonly #traffic: Traffic;
  readonly #meter: Meter;
  #activity: Activity = "start";
  /** The node that has caused a storm: too many messages in one round. */
  #floodingNode: string | undefined;
  #lastLossUs = 0;
  /** The number of new values so far. */
  #valuesWritten = 0;
  /** Lets the frozen time advance again. */
  #unfreezeTime: (() => void) | undefined;

  /**
   * Sets up the network and the probes. The nodes don't run until `start` is
   * called.
   *
   * @param ended Called if a node crashes, prints a wrong line, or can't be
   * simulated.
   */
  constructor(
    options: LeakOptions,
    machine: Machine,
    meter: Meter,
    ended: (verdict: NoVerdict) => void,
  ) {
    const failed = (failure: string) => ended(failureOf(failure));
    const { nodeIds, load: { peer }, seed, latency } = options;
    const services = maelstromServices(new Random(seed, "services"));
    this.#options = options;
    this.#machine = machine;
    this.#meter = meter;
    this.#probes = new Probes(options);
    this.#allIds = peer ? [...nodeIds, peer.id] : nodeIds;
    this.#faults = new NetworkFaults({
      peerIds: this.#allIds,
      serviceIds: Object.keys(services),
      silencesServices: options.silencesServices,
      onAnswer: () => this.#traffic.counts.answers++,
      hold: (reply) => this.held.add(reply),
    });
    this.#traffic = this.#createTraffic(ended);
    const network = new TestNetwork(nodeIds, {
      time: machine.time,
      random: new Random(seed, "latency"),
      latency,
      isGyreOnlyWorkload: isGyreOnlyWorkload(options.workload),
      services,
      delaysUs: (message) => this.#faults.apply(message),
      onSend: (message) => this.#count(message),
      keepsClients: true,
      onRejection({ kind, text }) {
        if (kind === "invalid-output") failed(text);
      },
    });
    this.#network = network;
    // Held replies bypass the network, so that no fault hits them again.
    this.held = new HeldReplies(machine.time, delayOf(options), (reply) => {
      const write = network.nodes.get(reply.dest);
      write?.(stringifyExact(reply), reply.src);
    });
    if (peer) {
      network.connect((message) => this.#answerAsPeer(message), peer.id);
    }
    const { bin, args } = this.#probes.command;
    this.#processes = new Processes(
      { ...options, bin, args },
      {
        machine,
        network,
        failed,
        unsupported: (failure) =>
          ended({ ...failureOf(failure), needsRealTime: true }),
        onRun: (ms, hadInput) =>
          meter.addRealTime(this.#activity, ms, hadInput),
        probeOf: (node) => this.#probes.optionsFor(node),
      },
    );
  }

  /**
   * Creates the counter of messages, which ends the run if they become a storm.
   */
  #createTraffic(ended: (verdict: NoVerdict) => void): Traffic {
    const { nodeIds } = this.#options;
    return new Traffic(nodeIds.length, (storm) => {
      this.#floodingNode = nodeIds.find((id) => id === storm.cause?.node);
      ended({
        verdict: "unknown",
        reason: "storm",
        storm: { ...storm, loses: this.#faults.loses },
      });
    });
  }

  /** The last lines of the first node's log. */
  get log(): readonly string[] {
    const [first] = this.#options.nodeIds;
    if (first === undefined) return [];
    return this.#processes.get(first)?.log ?? [];
  }

  /** The time since the last lost message. */
  get sinceLossMs(): number {
    return (this.#machine.time.nowUs() - this.#lastLossUs) / 1000;
  }

  get errors(): NodeErrors {
    return this.#processes.errors();
  }

  /** The error of a probe that has not completed its report. */
  get probeFailure(): string | undefined {
    return this.#probes.failure;
  }

  /**
   * Lets this cluster's virtual time advance while `steps` runs. Between calls,
   * the time is frozen, so that the cluster doesn't run on while another one is
   * in use.
   */
  async use<T>(steps: () => Promise<T>): Promise<T> {
    this.#unfreezeTime?.();
    const result = await steps();
    this.#unfreezeTime = this.#machine.time.hold?.();
    return result;
  }

  /**
   * Starts and initializes the nodes, and connects a client to each.
   *
   * @throws {SetUpFailure}
   */
  async start(): Promise<void> {
    const { nodeIds, load, topology: shape } = this.#options;
    const { time } = this.#machine;
    const onAllNodes = (call: (node: string) => Promise<void>) =>
      Promise.all(nodeIds.map(call));
    await onAllNodes((node) => this.#processes.start(node));
    await onAllNodes((node_id) =>
      askOnce(this.#network, time, node_id, {
        type: "init",
        node_id,
        node_ids: this.#allIds,
      })
    );
    const request = load.prepare?.(topology(shape, nodeIds));
    if (request) {
      await onAllNodes((node) => askOnce(this.#network, time, node, request));
    }
    for (const node of nodeIds) {
      const client = this.#network.connect(() =>
        this.#traffic.counts.replies++
      );
      this.#connections.push({ node, client });
    }
  }

  /** Sends the requests of one round, and applies the round's faults. */
  async play(round: Round): Promise<void> {
    const { time } = this.#machine;
    const { nodeIds } = this.#options;
    this.#activity = "rounds";
    this.#traffic.startRound();
    for (const phase of round) {
      this.#faults.startPhase(phase);
      await Promise.all([
        time.sleep(PHASE_MS.busy),
        this.#write(phase),
        this.#read(phase),
      ]);
      if (phase.releases) await this.held.release(phase.releases);
      await time.sleep(PHASE_MS.idle);
      this.#meter.addVirtualTime(nodeIds.length, lengthOf([phase]));
    }
  }

  /**
   * Plays rounds, and then measures the memory. Stops playing early if
   * the nodes have too many threads or files.
   */
  async measureAfter(
    rounds: readonly Round[],
  ): Promise<Measurement | undefined> {
    for (const round of rounds) {
      await this.play(round);
      if (isTooLarge({ bytes: 0, ...this.#countHandles() })) break;
    }
    return await this.measure();
  }

  /**
   * Asks all probes for a report. Returns `undefined` if a node has no probe,
   * or its probe doesn't answer.
   */
  async measure(): Promise<Measurement | undefined> {
    const { time } = this.#machine;
    const { nodeIds } = this.#options;
    this.#activity = "reports";
    this.#probes.requestReports();
    for (const node of nodeIds) this.#processes.get(node)?.askProbe?.();
    let waitedMs = 0;
    do {
      waitedMs += REPORT_CHECK_MS;
      if (waitedMs > REPORT_TIMEOUT_MS) return undefined;
      await time.sleep(REPORT_CHECK_MS);
    } while (!nodeIds.every((node) => this.#hasReported(node)));
    return this.#collectMeasurement();
  }

  /** Combines the probes' latest reports with the handles and the message counters. */
  #collectMeasurement(): Measurement {
    const { time } = this.#machine;
    const probes = this.#probes;
    const { threads, files } = this.#countHandles();
    const bytes = Object.values(probes.live)
      .reduce((sum, held) => sum + held.bytes, 0);
    // Threads and files become sites too, but don't count towards `bytes`.
    const { handleBytes } = THRESHOLDS;
    probes.add({ unit: "thread" }, threads, threads * handleBytes);
    probes.add({ unit: "open file" }, files, files * handleBytes);
    return {
      ms: Math.round(time.nowUs() / 1000),
      bytes,
      threads,
      files,
      ...this.#traffic.counts,
      released: this.held.released,
      live: structuredClone(probes.live),
    };
  }

  /**
   * Whether a node's report has arrived. A node may be a wrapper script that
   * starts the real program, and the wrapper's probe can't see that program's
   * memory. So the report must come from the program's runtime. If Gyre doesn't
   * know the runtime, any probe will do.
   */
  #hasReported(node: string): boolean {
    const runtimes = this.#probes.reported.get(node) ?? [];
    // A program that Gyre built from source can't be a wrapper.
    const wanted = this.#options.source
      ? undefined
      : this.#processes.get(node)?.coverage?.()?.runtime;
    return wanted === undefined
      ? runtimes.length > 0
      : runtimes.includes(wanted);
  }

  /**
   * Stops the cluster for good, and returns the stacks of a node that is in an
   * endless loop or has caused a storm.
   */
  async stopAndTakeStacks(): Promise<Stacks | undefined> {
    this.#machine.time.stop();
    if (this.#floodingNode) {
      await this.#processes.dumpStacks([this.#floodingNode]);
    }
    const { stacks, looping } = this.#processes.threads;
    return stacks.find(({ node }) => node === (this.#floodingNode ?? looping));
  }

  async close(): Promise<void> {
    this.#machine.time.stop();
    this.#unfreezeTime?.();
    await this.#processes.stop();
    this.#machine.close();
    this.#probes.close();
  }

  /** Spreads a phase's writes over its busy time. Each goes to the next node, or to all nodes. */
  async #write({ writes = 0, writesToAll }: Phase): Promise<void> {
    const { nodeIds, load: { leakLoad } } = this.#options;
    const values = writesToAll ? Math.ceil(writes / nodeIds.length) : writes;
    for (let i = 0; i < values; i++) {
      const operation = leakLoad.createUpdate(this.#valuesWritten++);
      const targets = writesToAll
        ? this.#connections
        : [inTurn(this.#connections, i)];
      for (const connection of targets) {
        this.#sendRequest(connection, operation);
      }
      this.#traffic.counts.writes += targets.length;
      await this.#machine.time.sleep(PHASE_MS.busy / (values + 1));
    }
  }

  /** Spreads a phase's reads over its busy time, with an equal share for each node. */
  async #read({ reads = 0 }: Phase): Promise<void> {
    const { nodeIds, load: { leakLoad: { repeated } } } = this.#options;
    const count = Math.ceil(reads / nodeIds.length);
    const gapMs = PHASE_MS.busy / Math.ceil(count / READS_AT_ONCE);
    for (let i = 0; i < count; i++) {
      if (i > 0 && i % READS_AT_ONCE === 0) {
        await this.#machine.time.sleep(gapMs);
      }
      for (const connection of this.#connections) {
        this.#sendRequest(connection, inTurn(repeated, i));
      }
    }
  }

  #countHandles(): { threads: number; files: number } {
    const usages = this.#options.nodeIds
      .flatMap((node) => this.#processes.get(node)?.usage?.() ?? []);
    const total = (name: "threads" | "files") =>
      usages.reduce((sum, usage) => sum + usage[name], 0);
    return { threads: total("threads"), files: total("files") };
  }

  #sendRequest({ node, client }: Connection, operation: Operation): void {
    const msg_id = ++this.#traffic.counts.requests;
    const body = { ...this.#options.load.request(operation), msg_id };
    this.#network.send({ src: client, dest: node, body });
  }

  /** Acknowledges a call to the workload's simulated peer. */
  #answerAsPeer({ src, dest, body: { msg_id, ...body } }: Message): void {
    if (this.#faults.isLost(src, dest) || msg_id === undefined) return;
    const reply = { ...body, type: `${body.type}_ok`, in_reply_to: msg_id };
    this.#network.send({ src: dest, dest: src, body: reply });
  }

  #count(message: SentMessage): void {
    const kind = this.#faults.classify(message);
    if (kind === "lost") this.#lastLossUs = message.sentUs;
    this.#meter.addMessage(message.line.length);
    this.#traffic.count(message, kind);
  }
}
