/** Runs one test: starts the nodes, sends requests, causes faults, and checks the history. */
import { join } from "node:path";
import { tmpdir } from "node:os";
import { LineProcess, type ProcessExit } from "../process/line_process.ts";
import { RealTime } from "../process/real_time.ts";
import type { Finding } from "../checkers/history.ts";
import type { Message } from "../rpc/message.ts";
import { Random } from "../util/random.ts";
import { maelstromServices } from "../maelstrom/services.ts";
import type { TraceEvent } from "../sim/trace/event.ts";
import { SetUp } from "../sim/cluster/set_up.ts";
import { topology } from "../maelstrom/topology.ts";
import { conclude, findHints, outcomeOf } from "./conclusion.ts";
import { findError, firstError } from "./first_error.ts";
import { measureIdleTraffic } from "./idle_traffic.ts";
import { Load } from "./load.ts";
import { type Fault, TestNetwork } from "./network.ts";
import { MessageLog } from "./message_log.ts";
import { Nemesis } from "./nemesis.ts";
import type { TestOptions } from "./options.ts";
import type { TestResult } from "./result.ts";
import { SetUpClient } from "./set_up_client.ts";
import type { TestWorkload } from "../maelstrom/test_workload.ts";
import { createWorkload } from "../maelstrom/workloads.ts";
import { checkSamples } from "./samples.ts";

/** How long nodes may take to answer `init` and `topology`, in ms, as in Maelstrom. */
const SET_UP_MS = 10_000;
/** After that, a silent node gets this long before its input is closed, and as long again afterwards, in ms. */
const OVERTIME_MS = 3500;
/** How often it is checked whether nodes are ready, in ms. */
const POLL_MS = 5;

/** A line of a log that may explain a missing reply. */
const WARNING = /\b(warn|warning|error|no reply)\b/i;

/** A test can't go on; the message says why. */
class TestFailure extends Error {
  /** The node that did not answer a request of the set-up. */
  unready: string | undefined;
}

/** How far a test is. */
export interface TestProgress {
  /** The time since the first request, in ms. */
  nowMs: number;
  /** The number of requests so far. */
  requests: number;
}

/** Where a test writes its files, and what it prints. */
export interface TestOutput {
  /** The directory of the nodes' logs. */
  logDirectory: string;
  /** Prints a line while the test runs. */
  print(line: string): void;
}

/** A test with real processes, in real time. */
export class TestRun {
  readonly #options: TestOptions;
  readonly #output: TestOutput;
  readonly #time = new RealTime();
  readonly #workload: TestWorkload;
  readonly #network: TestNetwork;
  readonly #load: Load;
  readonly #processes: Map<string, LineProcess> = new Map();
  readonly #starts: Map<string, number> = new Map();
  readonly #messages = new MessageLog();
  readonly #faults: Fault[] = [];
  readonly #pipeEvents: TraceEvent[] = [];
  readonly #setUp: SetUp;
  readonly #nemesis: Nemesis;
  /** Nodes that the nemesis has killed. */
  readonly #killed: Set<string> = new Set();
  #fail: (failure: TestFailure) => void = () => {};
  /** Rejects when the test can't go on. */
  readonly #failed: Promise<never> = new Promise((_, reject) => {
    this.#fail = reject;
  });
  #onAllIgnored: () => void = () => {};
  /** Resolves when the output of all nodes is ignored: no reply can come any more. */
  readonly #allIgnored: Promise<void> = new Promise((resolve) => {
    this.#onAllIgnored = resolve;
  });
  /** When the first request was sent. */
  #startUs = 0;
  #isOver = false;

  /**
   * Prepares a test.
   *
   * @param options Its options.
   * @param output Where its files and its lines go.
   */
  constructor(options: TestOptions, output: TestOutput) {
    this.#options = options;
    this.#output = output;
    this.#failed.catch(() => {}); // it may happen while nothing awaits it
    const { seed, nodeIds } = options;
    this.#workload = createWorkload(options.workload, options);
    this.#network = new TestNetwork(nodeIds, {
      time: this.#time,
      random: new Random(seed, "latency"),
      latency: options.latency,
      services: maelstromServices(new Random(seed, "services")),
      onSend: (message) => {
        this.#messages.add(message);
        if (options.logNetSend) output.print(`sent ${message.line}`);
      },
      onArrive: ({ line }) => {
        if (options.logNetRecv) output.print(`received ${line}`);
      },
      onFault: (fault) => {
        this.#faults.push(fault);
        const { ignored } = this.#network;
        if (nodeIds.every((id) => ignored.has(id))) this.#onAllIgnored();
      },
      isReady: (node) => this.#setUp.isReady(node),
    });
    const { peer } = this.#workload;
    if (peer) {
      const send = (reply: Message) => this.#network.send(reply);
      this.#network.clients.set(
        peer.id,
        (message) => peer.receive(message, this.#time, send),
      );
    }
    const setUpClient = new SetUpClient(
      this.#network,
      (reply) => this.#setUp.receive(reply),
    );
    this.#setUp = new SetUp(
      {
        request: (message) => setUpClient.send(message),
        ready: () => {},
        failed: (text) => this.#fail(new TestFailure(text)),
      },
      nodeIds,
      this.#workload.prepare?.(topology(options.topology, nodeIds)),
      peer ? [...nodeIds, peer.id] : nodeIds,
    );
    this.#load = new Load(options, {
      time: this.#time,
      random: new Random(seed, "requests"),
      network: this.#network,
      workload: this.#workload,
      incarnation: (node) => this.#starts.get(node) ?? 0,
      violated: (_, text, node, facts) => {
        const line = this.#network.delivering?.line ?? "";
        this.#faults.push({ ...facts, nodes: [node], text, line });
      },
      isReady: (node) =>
        this.#network.nodes.has(node) && this.#setUp.isReady(node),
    });
    this.#nemesis = this.#createNemesis();
  }

  #createNemesis(): Nemesis {
    const random = new Random(this.#options.seed, "nemesis");
    return new Nemesis(this.#options, this.#time, random, {
      partition: (drops) => this.#network.drops = drops,
      pause: (node) => this.#processes.get(node)!.signal("SIGSTOP"),
      resume: (node) => this.#processes.get(node)!.signal("SIGCONT"),
      kill: (node) => {
        this.#killed.add(node);
        this.#network.nodes.delete(node);
        this.#processes.get(node)!.signal("SIGKILL");
        this.#load.killed(node);
      },
      restart: (node) =>
        this.#restart(node).catch((error) => this.#fail(error)),
    });
  }

  async #restart(node: string): Promise<void> {
    await this.#processes.get(node)!.exited;
    this.#killed.delete(node);
    await this.#start(node);
    await this.#untilReady();
    this.#load.resume();
  }

  /** How far it is. */
  get progress(): TestProgress {
    return {
      nowMs: (this.#time.nowUs() - this.#startUs) / 1000,
      requests: this.#load.history.length,
    };
  }

  /**
   * Ends the test early.
   *
   * @param reason Why.
   */
  cancel(reason: string): void {
    this.#fail(new TestFailure(reason));
  }

  /** Runs the test. No process outlives it. */
  async run(): Promise<TestResult> {
    try {
      return await this.#run();
    } finally {
      await this.#stop();
    }
  }

  async #run(): Promise<TestResult> {
    const { timeLimitMs } = this.#options;
    let failure: string | undefined;
    let findings: Finding[] = [];
    let loadMs = 0;
    let messagesBetweenNodes = 0;
    let idleTraffic = 0;
    try {
      const { samples = [] } = this.#workload;
      const ofSamples = await checkSamples(
        samples,
        this.#options,
        this.#output.logDirectory,
      );
      await this.#orFailed(this.#prepare());
      this.#messages.clear();
      this.#startUs = this.#time.nowUs();
      this.#load.start();
      this.#nemesis.start();
      await this.#orFailed(
        Promise.race([this.#time.sleep(timeLimitMs), this.#allIgnored]),
      );
      loadMs = this.progress.nowMs;
      await this.#orFailed(
        Promise.all([this.#nemesis.stop(), this.#load.stop()]),
      );
      messagesBetweenNodes = this.#messages.betweenNodes;
      idleTraffic = await this.#orFailed(
        measureIdleTraffic(
          this.#time,
          this.#messages,
          this.#options.latency.meanMs,
          this.#nemesis.faults.some(({ kind, untilUs }) =>
            kind === "partition" && untilUs >= this.#startUs + loadMs * 1000
          ),
        ),
      );
      findings = await this.#orFailed(conclude({
        time: this.#time,
        load: this.#load,
        workload: this.#workload,
        messages: this.#messages,
        availability: this.#options.availability,
      }));
      findings.push(...ofSamples);
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      failure = error.message;
      if (error.unready !== undefined) {
        findings = [{
          check: "set-up",
          outcome: "fail",
          text: failure,
          kind: "no-set-up",
          nodes: [error.unready],
        }];
      }
    }
    this.#countFrom(this.#startUs);
    return {
      outcome: failure === undefined ? outcomeOf(findings) : "failed",
      failure,
      findings,
      hints: outcomeOf(findings) === "valid"
        ? findHints(this.#workload, this.#load.history)
        : [],
      faults: this.#faults,
      causedFaults: this.#nemesis.faults,
      warnings: this.#warnings(),
      pipeEvents: [...this.#pipeEvents, ...this.#unfinished(loadMs)],
      history: this.#load.history,
      messages: this.#messages.kept,
      messageCount: this.#messages.count,
      messagesBetweenNodes,
      idleTraffic,
      loadMs,
    };
  }

  #warnings(): Record<string, string> {
    const warnings: Record<string, string> = {};
    for (const [node, { log }] of this.#processes) {
      const line = findError(log) ??
        log.findLast((line) => WARNING.test(line))?.trim();
      if (line !== undefined) warnings[node] = line;
    }
    return warnings;
  }

  #unfinished(t: number): TraceEvent[] {
    return [...this.#processes].flatMap(([node, { unfinished: text }]) =>
      text === "" ? [] : { t, e: "unfinished", node, text }
    );
  }

  /** Makes all times of the result count from the first request. */
  #countFrom(startUs: number): void {
    for (const entry of this.#load.history) {
      entry.invokedAt -= startUs / 1000;
      entry.completedAt -= startUs / 1000;
    }
    for (const message of this.#messages.kept) {
      message.sentUs -= startUs;
      if (message.arrivedUs !== undefined) message.arrivedUs -= startUs;
    }
    for (const fault of this.#nemesis.faults) {
      fault.fromUs -= startUs;
      fault.untilUs -= startUs;
    }
  }

  async #stop(): Promise<void> {
    this.#isOver = true;
    this.#time.stop();
    await Promise.all([...this.#processes.values()].map((one) => one.stop()));
  }

  #orFailed<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.#failed]);
  }

  /** Starts all nodes, and waits until they have answered `init` and the workload's first request. */
  async #prepare(): Promise<void> {
    await Promise.all(this.#options.nodeIds.map((id) => this.#start(id)));
    await this.#untilReady();
  }

  /** Waits until all running nodes have answered all requests of the set-up. */
  async #untilReady(): Promise<void> {
    const deadlineUs = this.#time.nowUs() + SET_UP_MS * 1000;
    for (;;) {
      const node = this.#options.nodeIds.find((id) =>
        !this.#killed.has(id) && this.#setUp.missing(id) !== undefined
      );
      if (node === undefined) return;
      const isIgnored = this.#network.ignored.has(node); // the verdict says why
      if (isIgnored || this.#time.nowUs() > deadlineUs) {
        const limit = isIgnored ? "" : ` within ${SET_UP_MS / 1000} s`;
        const failure = new TestFailure(
          `${node} ${this.#setUp.missing(node)}${limit}`,
        );
        failure.unready = node;
        if (this.#startUs === 0) await this.#watchSilence(node);
        return this.#fail(failure);
      }
      await this.#time.sleep(POLL_MS);
    }
  }

  /**
   * Gathers evidence on a node that has printed nothing: a slow program replies
   * later, and one that doesn't flush replies when its input ends.
   */
  async #watchSilence(node: string): Promise<void> {
    const process = this.#processes.get(node)!;
    const isSilent = () =>
      process.unfinished === "" && !this.#network.ignored.has(node) &&
      !this.#messages.kept.some(({ src }) => src === node);
    const wait = async () => {
      const untilUs = this.#time.nowUs() + OVERTIME_MS * 1000;
      while (isSilent() && this.#time.nowUs() < untilUs) {
        await this.#time.sleep(POLL_MS);
      }
    };
    await wait();
    if (!isSilent()) return;
    this.#killed.add(node); // its end is no crash
    this.#pipeEvents.push({ t: this.#time.nowUs() / 1000, e: "eof", node });
    process.endInput();
    await wait();
  }

  async #start(id: string): Promise<void> {
    const { bin, args, logStderr } = this.#options;
    const { logDirectory, print } = this.#output;
    if (this.#isOver) return;
    const process = await LineProcess.start({
      file: bin,
      args,
      cwd: tmpdir(), // as in Maelstrom
      logFile: join(logDirectory, `${id}.log`),
      onLine: (line) => {
        if (!this.#isOver) this.#network.fromNode(id, line);
      },
      onExit: (exit) => this.#exited(id, exit),
      ...logStderr ? { onLog: (line) => print(`${id}: ${line}`) } : {},
    }).catch((error) => {
      throw new TestFailure(`${bin} can't be started: ${error.message}`);
    });
    this.#processes.set(id, process);
    this.#network.ignored.delete(id);
    if (this.#isOver) return void process.stop();
    this.#starts.set(id, 1 + (this.#starts.get(id) ?? 0));
    this.#network.nodes.set(id, (line) => process.send(line));
    this.#setUp.started(id);
  }

  #exited(id: string, { code, signal }: ProcessExit): void {
    if (this.#isOver || this.#killed.has(id)) return;
    const how = signal === null ? `exited with code ${code}` : `got ${signal}`;
    const error = firstError(this.#processes.get(id)!.log);
    const text = error === undefined ? "it wrote nothing to stderr" : error;
    this.#fail(new TestFailure(`${id} crashed: it ${how}: ${text}`));
  }
}
