/**
 * Runs one test: starts the nodes, sends requests, causes faults, and checks
 * the history.
 */
import { findCheckedKind } from "../../testing/checkers/checked_kind.ts";
import type { Finding } from "../../testing/checkers/history.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import {
  createWorkload,
  findWorkload,
} from "../../testing/maelstrom/workloads.ts";
import { Random } from "../../util/random.ts";
import { registerSecrets } from "../../testing/util/shorten.ts";
import type { Coverage } from "../languages/runtime.ts";
import {
  type Machine,
  MachineError,
  type TestTime,
} from "../process/machine.ts";
import { type NodeFiles, readNodeFiles } from "../process/node_files.ts";
import { watchCallbacks } from "./callback_watch.ts";
import { combineOutcomes, findHints } from "./conclusion.ts";
import { CutShort, NoVerdict, TestFailure } from "./early_end.ts";
import {
  createEarlyChecks,
  type EarlyChecks,
} from "./fail_fast/early_checks.ts";
import { ForcedElections } from "./forced_elections.ts";
import {
  checkTest,
  failsAnyway,
  findProvenFailures,
  findWrongOutput,
  type TestRecord,
} from "./judge.ts";
import { type Lag, watchLag } from "./lag.ts";
import { Load } from "./load.ts";
import type { TimedError } from "./log_errors.ts";
import { type CausedFault, Nemesis } from "./nemesis.ts";
import type { Rejection, TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import { Processes, type ProcessesContext } from "./processes.ts";
import { probeNodes } from "./probes.ts";
import {
  findPatienceMs,
  type Hang,
  isNeverAnswered,
  Resender,
} from "./resend.ts";
import type { TestResult } from "./result.ts";
import type { SampleResult } from "./samples/check.ts";
import {
  runWorkloadSamples,
  sampleFindings,
} from "./samples/workload_samples.ts";
import type { AnyRequest } from "./script.ts";
import { ScriptedNemesis, type ScriptTarget } from "./scripted_nemesis.ts";
import {
  sendInit,
  type SetUpContext,
  SetUpFailure,
  setUpNodes,
} from "./set_up.ts";
import { blameThreads } from "./threads/collisions.ts";
import { shiftTimes } from "./shift_times.ts";
import { Traffic } from "./traffic.ts";
import { findSuspectNodes } from "./unanswered.ts";

/**
 * A test goes on for this long after its failure is certain, in ms, because a
 * crash or an error may follow that explains it.
 */
const AFTERMATH_MS = 500;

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
  readonly #workload: Workload;
  readonly #traffic: Traffic;
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  readonly #load: Load;
  readonly #nemesis: Nemesis | ScriptedNemesis;
  readonly #elections: ForcedElections | undefined;
  /**
   * The nodes that run, and have answered the set-up. Only they get requests.
   */
  readonly #ready = new Set<string>();
  /** Rejects when the test can't go on. */
  readonly #earlyEnd = Promise.withResolvers<never>();
  /** The time of the first request; 0 before it. */
  #startUs = 0;
  /**
   * Whether a node did something that can't be simulated. An endless loop
   * counts, too.
   */
  #isUnsupported = false;
  /** The duration of the load, which is the phase in which clients send requests. */
  #loadMs = 0;
  /** Gyre's own delays during the load. They are measured only in real time. */
  #loadLag: Lag | undefined;
  /** Ends the measurement of Gyre's own delays in all phases. */
  #endTotalLag: (() => Lag) | undefined;
  /** The time at which the recovery ends, once it has begun. */
  #recoveredUs: number | undefined;
  /** Resolves when the test may stop, because it will fail anyway. */
  readonly #failureIsCertain = Promise.withResolvers<true>();
  #earlyChecks: EarlyChecks | undefined;
  /** Set if a phase was ended early, because a failure was certain. */
  #stoppedEarly: true | undefined;
  #samples: SampleResult[] = [];
  /** The failure of the node that has not completed the workload's probe, if there is one. */
  #probeFailures: Finding[] = [];
  readonly #stopController = new AbortController();

  /**
   * Prepares a test without starting any process.
   *
   * @param machine Runs the program. The test closes it.
   */
  constructor(options: TestOptions, machine: Machine, output: TestOutput) {
    // A search runs its tests in other threads.
    registerSecrets((options.named ?? options).env);
    this.#options = options;
    this.#machine = machine;
    this.#time = machine.time;
    this.#output = output;
    this.#earlyEnd.promise.catch(() => {}); // it may reject while nothing awaits it
    const callbacks = watchCallbacks(options, machine);
    this.#workload = createWorkload(options.workload, {
      ...options,
      callbackEvents: callbacks?.read,
    });
    this.#nemesis = this.#createNemesis();
    this.#elections = this.#createElections();
    this.#traffic = this.#createTraffic();
    this.#network = this.#traffic.network;
    this.#processes = new Processes(options, {
      ...output,
      machine,
      network: this.#network,
      probeOf: () => callbacks?.probe,
      stopsAtOutput: () => this.#elections?.isAboutToRestart ?? false,
      onLog(node, line, isDump) {
        callbacks?.onLog(node, line);
        output.onLog?.(node, line, isDump);
      },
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
        this.#traffic.rejections.push({ ...facts, nodes: [node], text, line });
      },
      isReady: (node) => this.#ready.has(node),
      failed: this.#earlyEnd.reject,
    });
  }

  #createElections(): ForcedElections | undefined {
    const { script, workload, nodeIds } = this.#options;
    const operations = findWorkload(workload)?.keyOperations;
    const nemesis = this.#nemesis;
    const isScripted = nemesis instanceof ScriptedNemesis;
    if (!isScripted || !script?.elections || !operations) return undefined;
    return new ForcedElections(script.elections, {
      time: this.#time,
      nodeIds,
      operations,
      nemesis,
      hasFiles: () => this.#readFiles() !== undefined,
      partition: (drops) => this.#network.drops = drops,
      send: (...request) => this.#load.sendTo(...request),
    });
  }

  #createTraffic(): Traffic {
    const nemesis = this.#nemesis;
    return new Traffic(this.#options, {
      time: this.#time,
      peer: this.#workload.peer,
      faults: nemesis.faults,
      delaysUs: nemesis instanceof ScriptedNemesis
        ? ({ src, dest }) => nemesis.delaysUs(src, dest)
        : undefined,
      route: this.#elections?.route.bind(this.#elections),
      history: () => this.#load.history,
      nowMs: () => this.progress.nowMs,
      print: this.#output.print,
      cutShort: (reason) => this.cutShort(reason),
    });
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
      restart: (node) => this.#restart(node).catch(this.#earlyEnd.reject),
      setClock: (node, fault) => this.#processes.setClock(node, fault),
    };
    const { script, latency } = this.#options;
    return script
      ? new ScriptedNemesis({ script, latency }, this.#time, random, target)
      : new Nemesis(this.#options, this.#time, random, target);
  }

  get #record(): TestRecord {
    return {
      options: this.#options,
      workload: this.#workload,
      history: this.#load.history,
      rejections: this.#traffic.rejections,
      hasStoppedEarly: this.#stoppedEarly === true,
    };
  }

  get #setUpContext(): SetUpContext {
    return {
      options: this.#options,
      workload: this.#workload,
      network: this.#network,
      time: this.#time,
    };
  }

  get progress(): TestProgress {
    const nowUs = this.#time.nowUs();
    const leftUs = (this.#recoveredUs ?? 0) - nowUs;
    const [rejection] = this.#traffic.rejections;
    return {
      malformed: rejection?.kind === "malformed-reply" ? rejection : undefined,
      nowMs: this.#startUs === 0 ? 0 : (nowUs - this.#startUs) / 1000,
      requests: this.#load.history.length,
      messages: this.#traffic.messages.betweenNodes,
      faults: this.#nemesis.faults.filter(({ untilUs }) => untilUs === Infinity)
        .map(({ kind }) => kind),
      recoveryLeftMs: leftUs > 0 ? leftUs / 1000 : undefined,
    };
  }

  /** Returns the request of the script that an operation stems from. */
  originOf(index: number): AnyRequest | undefined {
    return (this.#elections ?? this.#load).origins.get(index);
  }

  /** Tells the workload's own node that a thread has paused, so that it can disturb it. */
  notePause(): void {
    this.#workload.peer?.replyDuringPause?.();
  }

  /** Ends the test early, as failed. */
  cancel(reason: string): void {
    this.#earlyEnd.reject(new TestFailure(reason));
  }

  /** Ends the test early, without a verdict. */
  abandon(reason: string): void {
    this.#earlyEnd.reject(new NoVerdict(reason));
  }

  /** Ends the test early, and checks the history so far. */
  cutShort(reason: string): void {
    this.#earlyEnd.reject(new CutShort(reason));
  }

  /** Runs the test. No process outlives it. */
  async run(): Promise<TestResult> {
    try {
      const result = await this.#runNodes();
      const files = this.#readFiles();
      return { ...result, rejections: blameThreads(result), files };
    } finally {
      this.#machine.close();
    }
  }

  #readFiles(): NodeFiles | undefined {
    const { cwd } = this.#machine;
    return cwd ? readNodeFiles(cwd) : undefined;
  }

  async #runNodes(): Promise<TestResult> {
    if (this.#options.failFast) this.#earlyChecks = this.#createEarlyChecks();
    if (!this.#options.pace) this.#endTotalLag = watchLag(this.#time);
    try {
      await Promise.race([this.#play(), this.#earlyEnd.promise]);
      // From here on, ending the test would only hide a request that hangs.
      this.#traffic.allowLoops();
      const coverage = this.#listCoverage();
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
      return this.#finalizeResult(
        await this.#examineSetUpFailure(error),
        error.message,
      );
    } finally {
      await this.#stop();
    }
  }

  /**
   * Checks a test that was played to its end. A request that hangs joins the
   * history afterwards.
   */
  #judge(hang: Resent["hang"]): TestResult {
    const findings = [
      ...checkTest(this.#record),
      ...this.#probeFailures,
      ...this.#elections?.checkRecovery(this.#load.history) ?? [],
      ...sampleFindings(this.#samples),
    ];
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
    const proven = reason instanceof CutShort
      ? findProvenFailures(this.#record)
      : [];
    const result = this.#finalizeResult(proven, failure);
    const outcome = result.findings.length > 0 ? "invalid" : "unknown";
    return { ...result, outcome, failure };
  }

  /**
   * Returns the kinds of bugs that each node could show. In real time, finding
   * that out reads the nodes' programs, so it is done only for a search.
   */
  #listCoverage(): (Coverage | undefined)[] {
    const { nodeIds, script, pace } = this.#options;
    if (!script && !pace) return [];
    return nodeIds.map((node) => this.#processes.get(node)?.coverage?.());
  }

  /** Plays the phases in order: samples, set-up, load, probes, recovery and final requests. */
  async #play(): Promise<void> {
    const { nodeIds, waitMs } = this.#options;
    await this.#runSamples();
    await this.#setUp();
    if (waitMs) await this.#time.sleep(waitMs);
    this.#traffic.messages.endSetUp();
    this.#startUs = this.#time.nowUs();
    this.#nemesis.start();
    this.#load.start();
    const endLoadLag = this.#options.pace ? undefined : watchLag(this.#time);
    this.#earlyChecks?.untilCertain()
      .then(() => this.#time.sleep(AFTERMATH_MS))
      .then(() => this.#failureIsCertain.resolve(true), this.#earlyEnd.reject);
    // Once the output of every node is ignored, further requests are pointless.
    const allIgnored = nodeIds.map((node) => this.#network.whenIgnored(node));
    await this.#waitOrStopEarly(
      Promise.race([this.#playLoad(), Promise.all(allIgnored)]),
    );
    this.#loadMs = this.progress.nowMs;
    this.#loadLag = endLoadLag?.();
    if (this.#elections) this.#load.giveUp();
    // A partition lasts while clients wait for their last replies.
    await Promise.all([this.#nemesis.stop(), this.#load.stop()]);
    this.#nemesis.heal();
    await this.#sendProbes();
    if (this.#workload.final !== undefined) await this.#sendFinalRequests();
  }

  async #sendProbes(): Promise<void> {
    const { probe, endsLikeMaelstrom } = this.#workload;
    const { nodeIds, patienceMs } = this.#options;
    // Wrong output fails the test anyway, and its node may be ignored.
    const isDecided = this.#stoppedEarly || findWrongOutput(this.#record);
    if (!probe || endsLikeMaelstrom || isDecided) return;
    this.#probeFailures = await probeNodes(probe, {
      time: this.#time,
      load: this.#load,
      nodeIds,
      patienceMs: findPatienceMs({ patienceMs, loadMs: this.#loadMs }),
    });
  }

  /** Resolves when the clients have no further requests to send. */
  #playLoad(): Promise<void> {
    return this.#elections?.play() ??
      this.#time.sleep(this.#options.timeLimitMs);
  }

  async #runSamples(): Promise<void> {
    this.#samples = await runWorkloadSamples(
      this.#workload.samples ?? [],
      this.#options,
      { ...this.#output, machine: this.#machine },
      this.#stopController.signal,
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

  #createEarlyChecks(): EarlyChecks | undefined {
    return createEarlyChecks(this.#options, {
      time: this.#time,
      workload: this.#workload,
      history: this.#load.history,
      rejections: this.#traffic.rejections,
      messageCount: () => this.#traffic.messages.count,
    });
  }

  /**
   * Waits for the end of a phase, or until a failure is certain, which sets
   * `#stoppedEarly`.
   */
  async #waitOrStopEarly(phase: Promise<unknown>): Promise<void> {
    this.#stoppedEarly ??= await Promise.race([
      this.#failureIsCertain.promise,
      phase.then(() => undefined),
    ]);
  }

  async #setUp(): Promise<void> {
    const launchUs = this.#time.nowUs();
    await setUpNodes(
      this.#setUpContext,
      (node) => this.#processes.start(node, launchUs),
    );
    for (const node of this.#options.nodeIds) this.#ready.add(node);
  }

  async #restart(node: string): Promise<void> {
    await this.#processes.start(node);
    await sendInit(this.#setUpContext, node);
    this.#ready.add(node);
    this.#load.resume();
  }

  /** Lets the nodes recover, and then sends the final requests, once. */
  async #sendFinalRequests(): Promise<void> {
    const { nodeIds } = this.#options;
    // If the output of all nodes is ignored, no recovery can help.
    const isHopeless = nodeIds.every((node) => this.#network.isIgnored(node));
    const recoveryMs = this.#workload.recoveryMs ?? this.#options.recoveryMs;
    const ms = isHopeless ? 0 : recoveryMs;
    this.#recoveredUs = this.#time.nowUs() + ms * 1000;
    await this.#waitOrStopEarly(this.#time.sleep(ms));
    if (this.#stoppedEarly) return;
    await this.#load.finish();
    await this.#load.seekEvidence();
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
    const lacksProgress = this.#probeFailures.length > 0;
    if (hasIgnoredNode() || lacksProgress || failsAnyway(this.#record)) {
      return {};
    }
    const resender = new Resender({
      time: this.#time,
      network: this.#network,
      workload: this.#workload,
      loadMs: this.#loadMs,
      patienceMs: this.#options.patienceMs,
    });
    const { rejections } = this.#traffic;
    const rejectionCount = rejections.length;
    // The run is complete, so a failure during these extra requests only ends
    // them.
    const hang = await Promise.race([
      resender.findHang(history),
      this.#earlyEnd.promise.catch(() => undefined),
    ]);
    rejections.splice(rejectionCount); // later rejections don't count
    const answeredAgain = [...resender.answered];
    return hasIgnoredNode() ? { answeredAgain } : { hang, answeredAgain };
  }

  /** Returns the nodes whose stacks may show why a request got no reply. */
  #listSuspectNodes({ hang, answeredAgain }: Resent): string[] {
    if (findWrongOutput(this.#record)) return [];
    if (this.#elections) {
      // Missing replies are normal there, unless the cluster has stopped serving.
      const [failure] = this.#elections.checkRecovery(this.#load.history);
      return failure?.nodes?.slice(0, 1) ?? [];
    }
    if (hang) return [hang.entry.node];
    const run = { ...this.#traffic.faultRecord, answeredAgain };
    return findSuspectNodes(run, this.#options.availability === 1);
  }

  /**
   * Returns the finding of a node that has not replied, after gathering
   * evidence on it.
   */
  async #examineSetUpFailure(
    { silent, message: text }: SetUpFailure,
  ): Promise<Finding[]> {
    if (silent === undefined) return [];
    const { kept } = this.#traffic.messages;
    const asked = kept.findLastIndex(({ dest }) => dest === silent);
    const hasSent = () => kept.slice(asked).some(({ src }) => src === silent);
    const isFirstSetUp = this.#startUs === 0; // and not that of a restart
    if (isFirstSetUp) {
      const watching = this.#processes.watchSilence(silent, hasSent);
      // The set-up has already failed. A further failure only ends the search
      // for evidence.
      await Promise.race([watching, this.#earlyEnd.promise]).catch(() => {});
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
    const { messages, rejections, slowedLoop, endlessLoop } = this.#traffic;
    const { threads } = this.#processes;
    const outcome = failure === undefined
      ? combineOutcomes(findings)
      : "failed";
    const activity = {
      history,
      nodes: this.#options.nodeIds,
      messages: messages.kept,
      messageCount: messages.count,
    };
    const { threadError, otherThreadErrors, crash } = this.#processes
      .errors(activity);
    const shifted = <Error extends TimedError>(error: Error): Error => ({
      ...error,
      atMs: error.atMs - this.#startUs / 1000,
    });
    const refusal = outcome === "valid" ? undefined : this.#processes.refusal();
    const verdict: Pick<TestResult, "outcome" | "failure" | "findings"> =
      refusal
        ? { outcome: "unknown", failure: refusal, findings: [] }
        : { outcome, failure, findings };
    const isLooping = threads.looping !== undefined;
    const result: TestResult = {
      ...verdict,
      needsRealTime: refusal !== undefined ||
        (this.#isUnsupported && !isLooping),
      stoppedEarly: this.#stoppedEarly,
      hints: [],
      samples: this.#samples,
      heldBack: this.#processes.heldBack,
      rejections,
      causedFaults: this.#nemesis.faults,
      leadership: this.#elections?.leadership,
      finalReads: this.#elections?.finalReads,
      warnings: this.#processes.warnings(activity),
      mistakes: this.#processes.mistakes.first,
      threadError: threadError && shifted(threadError),
      otherThreadErrors: otherThreadErrors?.map(shifted),
      crash: crash && shifted(crash),
      pipeEvents: this.#processes.pipeEvents(this.#loadMs),
      races: threads.races,
      stacks: threads.stacks,
      looping: threads.looping,
      slowedLoop,
      endlessLoop,
      ...activity,
      unkeptSightings: this.#load.unkeptReads.sightings,
      dataKind: this.#workload.dataKind ?? findCheckedKind(findings, history),
      setUp: messages.setUp,
      startUs: this.#startUs,
      messagesBetweenNodes: messages.betweenNodes,
      loadMs: this.#loadMs,
      lag: this.#loadLag,
      longestLagMs: this.#endTotalLag?.().longestMs,
      elapsedMs: this.#time.nowUs() / 1000,
    };
    shiftTimes(result, this.#startUs);
    if (outcome === "valid") result.hints = findHints(this.#workload, history);
    return result;
  }

  #dumpStacks(nodes: readonly string[]): Promise<void> {
    this.#time.stop();
    return this.#processes.dumpStacks(this.#options.skipsStacks ? [] : nodes);
  }

  async #stop(): Promise<void> {
    this.#stopController.abort();
    this.#earlyChecks?.end();
    this.#time.stop();
    await this.#processes.stop();
  }
}
