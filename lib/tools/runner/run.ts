/**
 * Runs one test: starts the nodes, sends requests, causes faults, and checks
 * the history.
 */
import type { Finding } from "../../testing/checkers/history.ts";
import { isClient } from "../../testing/explain/messages/message.ts";
import type { RetryLoop } from "../../testing/explain/messages/retry_loop.ts";
import { maelstromServices } from "../../testing/maelstrom/services.ts";
import type { TestWorkload } from "../../testing/maelstrom/test_workload.ts";
import { topology } from "../../testing/maelstrom/topology.ts";
import {
  createWorkload,
  isGyreOnlyWorkload,
} from "../../testing/maelstrom/workloads.ts";
import { deferred } from "../../util/deferred.ts";
import { Random } from "../../util/random.ts";
import { registerSecrets } from "../../util/shorten.ts";
import type { Coverage } from "../languages/runtime.ts";
import {
  type Machine,
  MachineError,
  type TestTime,
} from "../process/machine.ts";
import { readNodeFiles } from "../process/node_files.ts";
import {
  checkHistory,
  combineOutcomes,
  findHints,
  OUTPUT_CHECK,
  provenFailures,
} from "./conclusion.ts";
import type { FaultRecord } from "./disruptions.ts";
import {
  createEarlyChecks,
  type EarlyChecks,
} from "./fail_fast/early_checks.ts";
import { findAlwaysMalformed } from "./fail_fast/malformed.ts";
import { describeFlood, findFlood, findKnownFlood } from "./flood.ts";
import { type Lag, watchLag } from "./lag.ts";
import { Load } from "./load.ts";
import { MessageLog } from "./message_log.ts";
import { type CausedFault, Nemesis } from "./nemesis.ts";
import { type Rejection, TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import { Processes, type ProcessesContext } from "./processes.ts";
import { type Hang, isNeverAnswered, Resender } from "./resend.ts";
import type { TestResult } from "./result.ts";
import { describeEndlessLoop, isEndless, RetryLoops } from "./retry_loops.ts";
import type { SampleResult } from "./samples/check.ts";
import {
  runWorkloadSamples,
  sampleFindings,
} from "./samples/workload_samples.ts";
import type { ScriptedRequest } from "./script.ts";
import { ScriptedNemesis, type ScriptTarget } from "./scripted_nemesis.ts";
import { askOnce, SetUpFailure, startNodes } from "./set_up.ts";
import { findSilentNodes, findUnanswered } from "./unanswered.ts";

/**
 * A test goes on for this long after its failure is certain, in ms, because a
 * crash or an error may follow that explains it.
 */
const AFTERMATH_MS = 500;

/** A test can't go on; the message says why. */
class TestFailure extends Error {}

/**
 * A test ends through no fault of a node: it can't be simulated, or isn't
 * needed.
 */
class NoVerdict extends TestFailure {}

/**
 * A test ends after Ctrl-C or a flood. It has a verdict only if its history
 * already proves a failure.
 */
class CutShort extends NoVerdict {}

/** The result of sending unanswered requests again. */
interface Resent {
  hang?: Hang | undefined;
  answeredAgain?: number[];
}

/** The state of a running test. */
export interface TestProgress {
  /** The time since the first request, in ms. */
  nowMs: number;
  /** The number of requests so far. */
  requests: number;
  /** The number of messages between nodes, and with services, so far. */
  messages: number;
  /** The kinds of the faults that are active. */
  faults: readonly CausedFault["kind"][];
  /** The time left until the final requests, in ms, while the nodes recover. */
  recoveryLeftMs: number | undefined;
  /** The first wrong output, if it is a malformed reply. */
  malformed?: Pick<Rejection, "type" | "detail"> | undefined;
}

/** The destinations of a test's logs and lines. */
export interface TestOutput {
  /** The directory of the nodes' logs, if they are written to files. */
  logDirectory?: string;
  onLog?: ProcessesContext["onLog"];
  onLogError?: ProcessesContext["onLogError"];
  checkForStall?: ProcessesContext["checkForStall"];
  /** Prints a line while the test runs. */
  print(line: string): void;
}

/** A test of a program, in real or virtual time, on Maelstrom's schedule. */
export class TestRun {
  readonly #options: TestOptions;
  readonly #output: TestOutput;
  readonly #machine: Machine;
  readonly #time: TestTime;
  readonly #workload: TestWorkload;
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  readonly #load: Load;
  readonly #nemesis: Nemesis | ScriptedNemesis;
  readonly #messages = new MessageLog();
  readonly #rejections: Rejection[] = [];
  /**
   * The nodes that run, and have answered the set-up. Only they get requests.
   */
  readonly #ready = new Set<string>();
  /** Rejects when the test can't go on. */
  readonly #failure = deferred<never>();
  /** The time of the first request; 0 before it. */
  #startUs = 0;
  /**
   * Whether messages are no longer recorded. The record ends at the message
   * that proves a flood or a loop, although the nodes take a moment to stop.
   */
  #isRecordClosed = false;
  readonly #loops = new RetryLoops((loop) => this.#checkLoop(loop));
  #endlessLoop: RetryLoop | undefined;
  /** Whether all phases have ended. */
  #isPlayed = false;
  /**
   * Whether a node did something that can't be simulated. An endless loop
   * counts, too.
   */
  #isUnsupported = false;
  #loadMs = 0;
  #lag: Lag | undefined;
  /** Ends the measurement of Gyre's own delays in all phases. */
  #endLag: (() => Lag) | undefined;
  #recoveredUs: number | undefined;
  /** Resolves when the test may stop, because it will fail anyway. */
  readonly #certain = deferred<true>();
  #earlyChecks: EarlyChecks | undefined;
  #stoppedEarly: true | undefined;
  #samples: SampleResult[] = [];
  readonly #stopped = new AbortController();

  /**
   * Prepares a test without starting any process.
   *
   * @param machine Runs the program. The test closes it.
   */
  constructor(options: TestOptions, machine: Machine, output: TestOutput) {
    registerSecrets(options.env); // a search runs its tests in other threads
    this.#options = options;
    this.#machine = machine;
    this.#time = machine.time;
    this.#output = output;
    this.#failure.promise.catch(() => {}); // it may reject while nothing awaits it
    this.#workload = createWorkload(options.workload, options);
    this.#nemesis = this.#createNemesis();
    this.#network = this.#createNetwork();
    this.#processes = new Processes(options, {
      ...output,
      machine,
      network: this.#network,
      failed: (text) => this.cancel(text),
      unsupported: (text) => {
        this.#isUnsupported = true;
        this.abandon(text);
      },
    });
    this.#load = new Load(options, {
      time: this.#time,
      random: new Random(options.seed, "requests"),
      network: this.#network,
      workload: this.#workload,
      incarnation: (node) => this.#processes.starts(node),
      violated: (_, text, node, facts) => {
        const line = this.#network.delivering?.line ?? "";
        this.#rejections.push({ ...facts, nodes: [node], text, line });
      },
      isReady: (node) => this.#ready.has(node),
    });
  }

  #createNetwork(): TestNetwork {
    const { seed, nodeIds, latency, logNetSend, logNetRecv } = this.#options;
    const { print } = this.#output;
    const nemesis = this.#nemesis;
    const network = new TestNetwork(nodeIds, {
      time: this.#time,
      random: new Random(seed, "latency"),
      latency,
      isGyreOnlyWorkload: isGyreOnlyWorkload(this.#options.workload),
      services: maelstromServices(new Random(seed, "services")),
      delaysUs: nemesis instanceof ScriptedNemesis
        ? ({ src, dest }) => nemesis.delaysUs(src, dest)
        : undefined,
      holdsUs: this.#options.pace
        ? (request, reply) =>
          this.#loops.delayReply(request, reply, this.#time.nowUs())
        : undefined,
      onSend: (message) => {
        if (this.#isRecordClosed) return;
        if (isClient(message.src)) this.#loops.countRequest(message.dest);
        const isKept = this.#messages.add(message);
        if (isKept) this.#checkFlood();
        if (logNetSend) print(`sent ${message.line}`);
      },
      onArrive: ({ line }) => {
        if (logNetRecv) print(`received ${line}`);
      },
      onRejection: (rejection) => this.#rejections.push(rejection),
    });
    this.#connectPeer(network);
    return network;
  }

  /** Connects the node that the workload plays itself, if it has one. */
  #connectPeer(network: TestNetwork): void {
    const { peer } = this.#workload;
    if (!peer) return;
    network.connect(
      (message) =>
        peer.receive(message, this.#time, (reply) => network.send(reply)),
      peer.id,
    );
  }

  #createNemesis(): Nemesis | ScriptedNemesis {
    const random = new Random(this.#options.seed, "nemesis");
    const target: ScriptTarget = {
      partition: (drops) => this.#network.drops = drops,
      pause: (node) => this.#processes.signal(node, "SIGSTOP"),
      resume: (node) => this.#processes.signal(node, "SIGCONT"),
      kill: (node) => {
        this.#ready.delete(node);
        this.#network.killed(node);
        this.#processes.kill(node);
        this.#load.killed(node);
      },
      restart: (node) => this.#restart(node).catch(this.#failure.reject),
      setClock: (node, fault) => this.#processes.setClock(node, fault),
    };
    const { script, latency } = this.#options;
    return script
      ? new ScriptedNemesis({ script, latency }, this.#time, random, target)
      : new Nemesis(this.#options, this.#time, random, target);
  }

  /**
   * Ends a test that the nodes' own messages would keep from ending in virtual
   * time.
   */
  #checkFlood(): void {
    const { kept, betweenNodes } = this.#messages;
    const { pace, expectsFlood } = this.#options;
    if (!pace && !expectsFlood) return;
    const find = pace ? findFlood : findKnownFlood;
    const flood = find(kept, this.#load.history.length);
    if (!flood) return;
    this.#isRecordClosed = true;
    this.cutShort(describeFlood(betweenNodes, this.progress.nowMs, flood));
  }

  /**
   * Ends the test if a loop of retries is endless. After the last phase, ending
   * the test would only hide a request that hangs.
   */
  #checkLoop(loop: RetryLoop): void {
    if (this.#isRecordClosed || this.#isPlayed) return;
    if (!isEndless(loop, this.#faultRecord())) return;
    this.#isRecordClosed = true;
    this.#endlessLoop = loop;
    this.cutShort(describeEndlessLoop(loop));
  }

  #faultRecord(): FaultRecord {
    return {
      history: this.#load.history,
      causedFaults: this.#nemesis.faults,
      messages: this.#messages.kept,
      messageCount: this.#messages.count,
    };
  }

  get progress(): TestProgress {
    const nowUs = this.#time.nowUs();
    const leftUs = (this.#recoveredUs ?? 0) - nowUs;
    const [rejection] = this.#rejections;
    return {
      malformed: rejection?.kind === "malformed-reply" ? rejection : undefined,
      nowMs: this.#startUs === 0 ? 0 : (nowUs - this.#startUs) / 1000,
      requests: this.#load.history.length,
      messages: this.#messages.betweenNodes,
      faults: this.#nemesis.faults.filter(({ untilUs }) => untilUs === Infinity)
        .map(({ kind }) => kind),
      recoveryLeftMs: leftUs > 0 ? leftUs / 1000 : undefined,
    };
  }

  /** Returns the request of the script that an operation stems from. */
  originOf(index: number): ScriptedRequest | undefined {
    return this.#load.origins.get(index);
  }

  /** Ends the test early, as failed. */
  cancel(reason: string): void {
    this.#failure.reject(new TestFailure(reason));
  }

  /** Ends the test early, without a verdict. */
  abandon(reason: string): void {
    this.#failure.reject(new NoVerdict(reason));
  }

  /** Ends the test early, and checks the history so far. */
  cutShort(reason: string): void {
    this.#failure.reject(new CutShort(reason));
  }

  /** Runs the test. No process outlives it. */
  async run(): Promise<TestResult> {
    try {
      const result = await this.#runNodes();
      const { cwd } = this.#machine;
      return { ...result, files: cwd ? readNodeFiles(cwd) : undefined };
    } finally {
      this.#machine.close();
    }
  }

  async #runNodes(): Promise<TestResult> {
    if (this.#options.failFast) this.#earlyChecks = this.#createChecks();
    if (!this.#options.pace) this.#endLag = watchLag(this.#time);
    try {
      await Promise.race([this.#play(), this.#failure.promise]);
      this.#isPlayed = true;
      const coverage = this.#coverage();
      const resent = await this.#resend();
      await this.#dumpStacks(this.#listSuspectNodes(resent));
      await this.#stop(); // checks take time, in which no node may crash or send
      const { hang, answeredAgain } = resent;
      return { ...this.#judge(hang), coverage, answeredAgain };
    } catch (error) {
      if (error instanceof NoVerdict) return this.#resultWithoutEnd(error);
      if (error instanceof TestFailure) {
        return this.#finalizeResult([], error.message);
      }
      if (!(error instanceof SetUpFailure)) throw error;
      return this.#finalizeResult(await this.#examine(error), error.message);
    } finally {
      await this.#stop();
    }
  }

  /**
   * Checks a test that was played to its end. A request that hangs joins the
   * history afterwards.
   */
  #judge(hang: Resent["hang"]): TestResult {
    const findings = [...this.#check(), ...sampleFindings(this.#samples)];
    if (hang) {
      findings.push(hang.finding);
      this.#load.history.push(hang.entry);
    }
    return this.#finalizeResult(findings);
  }

  /**
   * Returns the result of a test that has ended early through no fault of a
   * node.
   */
  #resultWithoutEnd(reason: NoVerdict): TestResult {
    const failure = reason.message;
    const proven = reason instanceof CutShort ? this.#findProvenFailures() : [];
    const result = this.#finalizeResult(proven, failure);
    const outcome = result.findings.length > 0 ? "invalid" : "unknown";
    return { ...result, outcome, failure };
  }

  /**
   * Returns the kinds of bugs that each node could show. In real time, finding
   * that out reads the nodes' programs, so it is done only for a search.
   */
  #coverage(): (Coverage | undefined)[] {
    const { nodeIds, script, pace } = this.#options;
    if (!script && !pace) return [];
    return nodeIds.map((node) => this.#processes.get(node)?.coverage?.());
  }

  /**
   * Checks the history. After an early stop, only proven failures count.
   *
   * @throws {NoVerdict} The test has stopped early, but no failure is proven.
   */
  #check(): Finding[] {
    const { history } = this.#load;
    if (!this.#stoppedEarly) {
      return this.#findWrongOutput() ??
        checkHistory(this.#workload, history, this.#options.availability);
    }
    const proven = this.#findProvenFailures();
    if (proven.length > 0) return proven;
    const malformed = findAlwaysMalformed(
      this.#workload,
      history,
      this.#rejections,
    );
    if (malformed) return [malformed];
    // A search for a linearization may reach its limit in the longer history.
    throw new NoVerdict(
      "the test was stopped for a failure that its final check can't confirm: add --no-fail-fast",
    );
  }

  #findProvenFailures(): Finding[] {
    const { history } = this.#load;
    return this.#findWrongOutput() ??
      provenFailures(this.#workload, history, this.#options.availability);
  }

  /**
   * Returns the first wrong output as a failure, in a workload of Gyre's own.
   * The history then lacks replies, so it isn't checked.
   */
  #findWrongOutput(): Finding[] | undefined {
    const [rejection] = this.#rejections;
    if (!rejection || !isGyreOnlyWorkload(this.#options.workload)) {
      return undefined;
    }
    return [{ ...rejection, check: OUTPUT_CHECK, outcome: "fail" }];
  }

  /** Plays all phases of the test. */
  async #play(): Promise<void> {
    const { nodeIds, timeLimitMs, waitMs } = this.#options;
    await this.#runSamples();
    await this.#setUp();
    if (waitMs) await this.#time.sleep(waitMs);
    this.#messages.endSetUp();
    this.#startUs = this.#time.nowUs();
    this.#nemesis.start();
    this.#load.start();
    const endLag = this.#options.pace ? undefined : watchLag(this.#time);
    this.#earlyChecks?.untilCertain()
      .then(() => this.#time.sleep(AFTERMATH_MS))
      .then(() => this.#certain.resolve(true), this.#failure.reject);
    const allIgnored = nodeIds.map((node) => this.#network.whenIgnored(node));
    await this.#waitOrStopEarly(
      Promise.race([this.#time.sleep(timeLimitMs), Promise.all(allIgnored)]),
    );
    this.#loadMs = this.progress.nowMs;
    this.#lag = endLag?.();
    // A partition lasts while clients wait for their last replies.
    await Promise.all([this.#nemesis.stop(), this.#load.stop()]);
    this.#nemesis.heal();
    if (this.#workload.final !== undefined) await this.#finish();
  }

  async #runSamples(): Promise<void> {
    this.#samples = await runWorkloadSamples(
      this.#workload.samples ?? [],
      this.#options,
      { ...this.#output, machine: this.#machine },
      this.#stopped.signal,
    ).catch((error) => {
      throw error instanceof MachineError
        ? new TestFailure(error.message)
        : error;
    });
    const action = this.#samples.find((sample) => sample.unsupported)
      ?.unsupported;
    if (action === undefined) return;
    this.#isUnsupported = true;
    throw new NoVerdict(`the program ${action}`);
  }

  #createChecks(): EarlyChecks | undefined {
    return createEarlyChecks(this.#options, {
      time: this.#time,
      workload: this.#workload,
      history: this.#load.history,
      rejections: this.#rejections,
      messageCount: () => this.#messages.count,
    });
  }

  /**
   * Waits for the end of a phase, or until a failure is certain, which sets
   * `#stoppedEarly`.
   */
  async #waitOrStopEarly(phase: Promise<unknown>): Promise<void> {
    this.#stoppedEarly ??= await Promise.race([
      this.#certain.promise,
      phase.then(() => undefined),
    ]);
  }

  /**
   * Starts all nodes. Once all have answered `init`, each gets the workload's
   * own request.
   */
  async #setUp(): Promise<void> {
    const { nodeIds, topology: shape } = this.#options;
    const { prepare, replies } = this.#workload;
    const random = new Random(this.#options.seed, "start");
    await startNodes(nodeIds, this.#time, random, {
      start: (node) => this.#processes.start(node),
      init: (node) => this.#init(node),
    });
    const request = prepare?.(topology(shape, nodeIds));
    const prepareNode = (node: string) => {
      // Maelstrom opens a client even if it has nothing to ask.
      if (!request) return this.#network.connect(() => {});
      const schema = replies?.[request.type];
      return askOnce(this.#network, this.#time, node, request, schema);
    };
    await Promise.all(nodeIds.map(prepareNode));
    for (const node of nodeIds) this.#ready.add(node);
  }

  #init(node_id: string): Promise<void> {
    const { nodeIds } = this.#options;
    const { peer } = this.#workload;
    const node_ids = peer ? [...nodeIds, peer.id] : nodeIds;
    const request = { type: "init", node_id, node_ids };
    return askOnce(this.#network, this.#time, node_id, request);
  }

  async #restart(node: string): Promise<void> {
    await this.#processes.start(node);
    await this.#init(node);
    this.#ready.add(node);
    this.#load.resume();
  }

  /** Lets the nodes recover, and then sends the final requests, once. */
  async #finish(): Promise<void> {
    const { nodeIds } = this.#options;
    // If the output of all nodes is ignored, no recovery can help.
    const isHopeless = nodeIds.every((node) => this.#network.isIgnored(node));
    const recoveryMs = this.#workload.recoveryMs ?? this.#options.recoveryMs;
    const ms = isHopeless ? 0 : recoveryMs;
    this.#recoveredUs = this.#time.nowUs() + ms * 1000;
    await this.#waitOrStopEarly(this.#time.sleep(ms));
    if (!this.#stoppedEarly) await this.#load.finish();
  }

  /**
   * Sends the requests without a reply again, unless the run fails anyway. The
   * history is complete by then, so nothing else that happens counts, such as a
   * crash or a wrong line.
   */
  async #resend(): Promise<Resent> {
    const { resends, nodeIds } = this.#options;
    const { history } = this.#load;
    const hasIgnoredNode = () =>
      nodeIds.some((id) => this.#network.isIgnored(id));
    if (!resends || !history.some(isNeverAnswered)) return {};
    if (hasIgnoredNode() || this.#failsAnyway()) return {};
    const resender = new Resender({
      time: this.#time,
      network: this.#network,
      workload: this.#workload,
      loadMs: this.#loadMs,
      patienceMs: this.#options.patienceMs,
    });
    const rejectionCount = this.#rejections.length;
    // The run is complete, so a failure during these extra requests only ends
    // them.
    const hang = await Promise.race([
      resender.findHang(history),
      this.#failure.promise.catch(() => undefined),
    ]);
    this.#rejections.splice(rejectionCount); // later rejections don't count
    const answeredAgain = [...resender.answered];
    return hasIgnoredNode() ? { answeredAgain } : { hang, answeredAgain };
  }

  /** Whether the test fails whatever becomes of its unanswered requests. */
  #failsAnyway(): boolean {
    const { history } = this.#load;
    const isStuck = history.some(({ final, unanswered }) =>
      final && unanswered
    );
    // In a short run, a type of request without a success is no failure.
    const isFailure = ({ outcome, kind }: Finding) =>
      outcome === "fail" && kind !== "none-succeeded";
    return isStuck || this.#check().some(isFailure);
  }

  /** Returns the nodes whose stacks may show why a request got no reply. */
  #listSuspectNodes({ hang, answeredAgain }: Resent): string[] {
    if (this.#findWrongOutput()) return [];
    if (hang) return [hang.entry.node];
    const { history } = this.#load;
    const unanswered = findUnanswered({
      ...this.#faultRecord(),
      answeredAgain,
    });
    const open = history.filter(({ index }) => !answeredAgain?.includes(index));
    const silent = findSilentNodes(open, this.#options.availability === 1);
    const dropping = unanswered.map(({ entries: [first] }) => first.node);
    return [...new Set([...silent, ...dropping])];
  }

  /**
   * Returns the finding of a node that has not replied, after gathering
   * evidence on it.
   */
  async #examine({ silent, message: text }: SetUpFailure): Promise<Finding[]> {
    if (silent === undefined) return [];
    const { kept } = this.#messages;
    const asked = kept.findLastIndex(({ dest }) => dest === silent);
    const hasSent = () => kept.slice(asked).some(({ src }) => src === silent);
    const isFirstSetUp = this.#startUs === 0; // and not that of a restart
    if (isFirstSetUp) {
      const watching = this.#processes.watchSilence(silent, hasSent);
      // The set-up has already failed. A further failure only ends the search
      // for evidence.
      await Promise.race([watching, this.#failure.promise]).catch(() => {});
    }
    await this.#dumpStacks([silent]);
    const kind = "no-set-up";
    return [{ check: "set-up", outcome: "fail", text, kind, nodes: [silent] }];
  }

  /**
   * Builds the result. Call this only once, because it shifts the recorded
   * times in place.
   */
  #finalizeResult(findings: Finding[], failure?: string): TestResult {
    const { history } = this.#load;
    const outcome = failure === undefined
      ? combineOutcomes(findings)
      : "failed";
    this.#shiftTimes(this.#startUs);
    const { threadError, crash } = this.#processes.errors();
    const startMs = this.#startUs / 1000;
    const refusal = outcome === "valid" ? undefined : this.#processes.refusal();
    const verdict: Pick<TestResult, "outcome" | "failure" | "findings"> =
      refusal
        ? { outcome: "unknown", failure: refusal, findings: [] }
        : { outcome, failure, findings };
    const isLooping = this.#processes.threads.looping !== undefined;
    return {
      ...verdict,
      needsRealTime: refusal !== undefined ||
        (this.#isUnsupported && !isLooping),
      stoppedEarly: this.#stoppedEarly,
      hints: outcome === "valid" ? findHints(this.#workload, history) : [],
      samples: this.#samples,
      heldBack: this.#processes.heldBack,
      rejections: this.#rejections,
      causedFaults: this.#nemesis.faults,
      warnings: this.#processes.warnings(),
      mistakes: this.#processes.mistakes.first,
      threadError: threadError &&
        { ...threadError, atMs: threadError.atMs - startMs },
      crash: crash && { ...crash, atMs: crash.atMs - startMs },
      pipeEvents: this.#processes.pipeEvents(this.#loadMs),
      races: this.#processes.threads.races,
      stacks: this.#processes.threads.stacks,
      looping: this.#processes.threads.looping,
      slowedLoop: this.#loops.slowed,
      endlessLoop: this.#endlessLoop,
      history,
      nodes: this.#options.nodeIds,
      setUp: this.#messages.setUp,
      startUs: this.#startUs,
      messages: this.#messages.kept,
      messageCount: this.#messages.count,
      messagesBetweenNodes: this.#messages.betweenNodes,
      loadMs: this.#loadMs,
      lag: this.#lag,
      longestLagMs: this.#endLag?.().longestMs,
      elapsedMs: this.#time.nowUs() / 1000,
    };
  }

  /** Makes all times of the result count from the first request. */
  #shiftTimes(startUs: number): void {
    for (const entry of this.#load.history) {
      entry.invokedAt -= startUs / 1000;
      entry.completedAt -= startUs / 1000;
    }
    for (const message of this.#messages.setUp.concat(this.#messages.kept)) {
      message.sentUs -= startUs;
      if (message.arrivedUs !== undefined) message.arrivedUs -= startUs;
      if (message.againUs !== undefined) message.againUs -= startUs;
    }
    for (const rejection of this.#rejections) {
      if (rejection.atUs !== undefined) rejection.atUs -= startUs;
    }
    for (const fault of this.#nemesis.faults) {
      fault.fromUs -= startUs;
      fault.untilUs -= startUs;
    }
  }

  #dumpStacks(nodes: readonly string[]): Promise<void> {
    this.#time.stop();
    return this.#processes.dumpStacks(this.#options.skipsStacks ? [] : nodes);
  }

  async #stop(): Promise<void> {
    this.#stopped.abort();
    this.#earlyChecks?.end();
    this.#time.stop();
    await this.#processes.stop();
  }
}
