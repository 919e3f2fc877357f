/** A cluster with probes that plays equal rounds. Maelstrom's services always answer. */
import type { Operation } from "../../checkers/history.ts";
import { maelstromServices } from "../../maelstrom/services.ts";
import { topology } from "../../maelstrom/topology.ts";
import type { Machine, NodeProcess } from "../../process/machine.ts";
import type { Message } from "../../rpc/message.ts";
import { type SentMessage, TestNetwork } from "../../runner/network.ts";
import { Processes } from "../../runner/processes.ts";
import { askOnce } from "../../runner/set_up.ts";
import { PROBE_POLL_MS } from "../../runtimes/shared/probe.ts";
import { Random } from "../../util/random.ts";
import { asksForReply, type LeakOptions, noCounts } from "../sample.ts";
import { failureOf, type NoVerdict } from "../verdict.ts";
import { Probes } from "./probes.ts";
import type { LineSample } from "./rule.ts";

/** A round has two halves. */
export interface Round {
  /** Whether all messages between nodes get lost, in each half. */
  loses: readonly [boolean, boolean];
  /** Whether the first half brings new data. */
  writes: boolean;
  /** The number of requests for each node that add nothing to remember. */
  reads: number;
  /** The nodes stop this long between the halves, so that their deadlines expire. */
  pauseMs: number;
}

export type Measurement = Omit<LineSample, "question" | "rounds" | "isQuiet">;

/** The length of half a round. In real time, the rounds must also outlast deadlines. */
const HALF_MS = { virtual: 2000, real: 3000 };
/** A round ends the run if each node sends more messages than this. */
const STORM = 10_000;
/** The new data of a round, and the time between its requests. */
const WRITES = 12;
const WRITE_GAP_MS = 20;
/** Requests that arrive together cost less real time. */
const READS_AT_ONCE = 4;
/** The longest wait for the probes, and the interval of checks for them. */
const REPORT_MS = 10_000;
const CHECK_MS = PROBE_POLL_MS + 100;
/** A thread or an open file counts as this many bytes. */
const HANDLE_BYTES = 256;

export class Cluster {
  readonly #options: LeakOptions;
  readonly #machine: Machine;
  readonly #probes: Probes;
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  /** The nodes, and the peer that the workload plays. */
  readonly #allIds: readonly string[];
  readonly #clients = new Map<string, string>();
  readonly #counts = { ...noCounts(), delivered: 0 };
  readonly #halfMs: number;
  readonly #ended: (verdict: NoVerdict) => void;
  /** The number of messages in this round. */
  #sent = 0;
  #loses = false;
  #written = 0;
  #pausedMs = 0;
  #release: (() => void) | undefined;

  /** @param ended Called if a node crashes, prints a wrong line, or can't be simulated. */
  constructor(
    options: LeakOptions,
    machine: Machine,
    ended: (verdict: NoVerdict) => void,
  ) {
    const failed = (failure: string) => ended(failureOf(failure));
    this.#ended = ended;
    this.#halfMs = HALF_MS[options.pace ? "virtual" : "real"];
    const { nodeIds, load: { peer }, seed, latency, bin, source } = options;
    const program = { bin, source };
    const services = maelstromServices(new Random(seed, "services"));
    this.#options = options;
    this.#machine = machine;
    this.#probes = new Probes(program);
    this.#allIds = peer ? [...nodeIds, peer.id] : nodeIds;
    const network = this.#network = new TestNetwork(nodeIds, {
      time: machine.time,
      random: new Random(seed, "latency"),
      latency,
      services,
      onSend: (message) => this.#count(message, message.dest in services),
      keepsClients: true,
      onArrive() {},
      onFault: ({ kind, text }) => kind === "invalid-output" && failed(text),
    });
    if (peer) {
      network.connect((message) => this.#answerAsPeer(message), peer.id);
    }
    this.#processes = new Processes({ ...options, bin: program.bin }, {
      machine,
      network,
      failed,
      unsupported: (failure) =>
        ended({ ...failureOf(failure), needsRealTime: true }),
      probeOf: (node) => this.#probes.of(node),
    });
  }

  /** The last lines of the first node's log. */
  get log(): readonly string[] {
    return this.#processes.get(this.#options.nodeIds[0]!)?.log ?? [];
  }

  /**
   * Runs steps of this cluster. Its virtual time stands still between two calls, while
   * another cluster runs.
   */
  async use<T>(steps: (cluster: Cluster) => Promise<T>): Promise<T> {
    this.#release?.();
    const result = await steps(this);
    this.#release = this.#machine.time.hold?.();
    return result;
  }

  /** @throws {SetUpFailure} */
  async start(): Promise<void> {
    const { nodeIds, load, topology: shape } = this.#options;
    const { time } = this.#machine;
    const each = (call: (node: string) => Promise<void>) =>
      Promise.all(nodeIds.map(call));
    await each((node) => this.#processes.start(node));
    await each((node_id) =>
      askOnce(this.#network, time, node_id, {
        type: "init",
        node_id,
        node_ids: this.#allIds,
      })
    );
    const request = load.prepare?.(topology(shape, nodeIds));
    if (request) {
      await each((node) => askOnce(this.#network, time, node, request));
    }
    for (const node of nodeIds) {
      this.#clients.set(
        node,
        this.#network.connect(() => this.#counts.replies++),
      );
    }
  }

  async play({ loses, writes, reads, pauseMs }: Round): Promise<void> {
    const { nodeIds, load: { leakLoad } } = this.#options;
    const { time } = this.#machine;
    const news = Array.from(
      { length: writes ? WRITES : 0 },
      () => leakLoad.first(this.#written++),
    );
    this.#sent = 0;
    this.#setLoss(loses[0]);
    await Promise.all([
      time.sleep(this.#halfMs),
      this.#write(news),
      this.#read(reads),
    ]);
    await this.pause(pauseMs);
    this.#setLoss(loses[1]);
    // With all data on all nodes, a run with loss differs from one without only in its leaks.
    for (const operation of leakLoad.isIdempotent ? news : []) {
      for (const node of nodeIds) this.#ask(node, operation);
    }
    await time.sleep(this.#halfMs);
  }

  /** Returns `undefined` if a node has no probe, or that doesn't answer. */
  async measure(): Promise<Measurement | undefined> {
    const { time } = this.#machine;
    const probes = this.#probes;
    const nodes = this.#options.nodeIds
      .map((node): [string, NodeProcess] => [node, this.#processes.get(node)!]);
    // The probe of a wrapper says nothing of the program that it starts.
    const hasReported = ([node, process]: [string, NodeProcess]) => {
      const coverage = process.coverage?.();
      return probes.reported.get(node)
        ?.some((runtime) => !coverage || runtime === coverage.runtime);
    };
    probes.ask();
    for (const [, process] of nodes) process.askProbe?.();
    let waitedMs = 0;
    do {
      if ((waitedMs += CHECK_MS) > REPORT_MS) return undefined;
      await time.sleep(CHECK_MS);
    } while (!nodes.every(hasReported));
    const usages = nodes.flatMap(([, process]) => process.usage?.() ?? []);
    const sum = (name: "threads" | "files") =>
      usages.reduce((sum, usage) => sum + usage[name], 0);
    const [threads, files] = [sum("threads"), sum("files")];
    const bytes = Object.values(probes.live).reduce(
      (sum, [, one]) => sum + one,
      0,
    );
    probes.add({ unit: "thread" }, threads, threads * HANDLE_BYTES);
    probes.add({ unit: "open file" }, files, files * HANDLE_BYTES);
    const ms = Math.round(time.nowUs() / 1000) - this.#pausedMs;
    return {
      ms,
      bytes,
      threads,
      files,
      ...this.#counts,
      live: structuredClone(probes.live),
    };
  }

  async close(): Promise<void> {
    this.#machine.time.stop();
    this.#release?.();
    await this.#processes.stop();
    this.#machine.close();
    this.#probes.close();
  }

  async #write(operations: readonly Operation[]): Promise<void> {
    const { nodeIds } = this.#options;
    for (const [i, operation] of operations.entries()) {
      this.#ask(nodeIds[i % nodeIds.length]!, operation);
      await this.#machine.time.sleep(WRITE_GAP_MS);
    }
  }

  async #read(count: number): Promise<void> {
    const { nodeIds, load: { leakLoad: { repeated } } } = this.#options;
    const gapMs = this.#halfMs / (1 + Math.ceil(count / READS_AT_ONCE));
    for (let i = 0; i < count; i++) {
      if (i % READS_AT_ONCE === 0) await this.#machine.time.sleep(gapMs);
      for (const node of nodeIds) {
        this.#ask(node, repeated[i % repeated.length]!);
      }
    }
  }

  /** Stops the nodes while time passes. */
  async pause(ms: number): Promise<void> {
    if (ms === 0) return;
    const { nodeIds } = this.#options;
    for (const node of nodeIds) this.#processes.signal(node, "SIGSTOP");
    await this.#machine.time.sleep(ms);
    for (const node of nodeIds) this.#processes.signal(node, "SIGCONT");
    this.#pausedMs += ms;
  }

  #setLoss(loses: boolean): void {
    const { nodeIds } = this.#options;
    this.#loses = loses;
    this.#network.drops = Object.fromEntries(
      nodeIds.map((
        id,
      ) => [id, nodeIds.filter((other) => loses && other !== id)]),
    );
  }

  #ask(dest: string, operation: Operation): void {
    const msg_id = ++this.#counts.requests;
    const body = { ...this.#options.load.request(operation), msg_id };
    this.#network.send({ src: this.#clients.get(dest)!, dest, body });
  }

  #answerAsPeer({ src, dest, body: { msg_id, ...body } }: Message): void {
    if (this.#loses || msg_id === undefined) return;
    const reply = { ...body, type: `${body.type}_ok`, in_reply_to: msg_id };
    this.#network.send({ src: dest, dest: src, body: reply });
  }

  #count({ src, dest, line }: SentMessage, isToService: boolean): void {
    const counts = this.#counts;
    if (++this.#sent === STORM * this.#options.nodeIds.length) {
      this.#ended(
        failureOf(
          `the nodes sent ${this.#sent} messages within ${
            2 * this.#halfMs / 1000
          } s, too many to measure. Look for a retry without a pause`,
        ),
      );
    }
    if (isToService) counts.serviceCalls++;
    if (src === dest || ![src, dest].every((id) => this.#allIds.includes(id))) {
      return;
    }
    if (!this.#loses) return void counts.delivered++;
    counts.unanswered++;
    if (asksForReply(line)) counts.rpcs++;
  }
}
