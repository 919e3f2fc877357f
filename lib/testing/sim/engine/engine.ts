/** Runs a simulation from the start of its nodes to its result. */
import { describeError } from "../../../util/describe_error.ts";
import { Random } from "../../../util/random.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { collectLatencies, computeMetrics } from "../../checkers/metrics.ts";
import type { SometimesCounts } from "../../checkers/sometimes.ts";
import { topology } from "../../maelstrom/topology.ts";
import type { Fault } from "../../trace/fault.ts";
import { nextEventLoopTurn, nextMacrotask } from "../../unit/macrotask.ts";
import { checkIntervention } from "../check_intervention.ts";
import { checkOptions, checkSelections } from "../check_options.ts";
import { connectElections } from "../forced_elections.ts";
import { toEnvelope } from "../cluster/envelope.ts";
import { hasWipes, planAllFaults } from "../cluster/fault_plan.ts";
import type { InFlightMessages } from "../cluster/in_flight_messages.ts";
import type {
  Intervention,
  InterventionAction,
  InterventionOutcome,
} from "../cluster/intervention.ts";
import { InterventionRunner } from "../cluster/intervention_runner.ts";
import { SetUp } from "../cluster/set_up.ts";
import {
  copyOptions,
  type SimulationOptions,
  withDefaults,
} from "../options.ts";
import type {
  SimulationCounts,
  SimulationResult,
  Violation,
} from "../result.ts";
import { ActiveFaults } from "./active_faults.ts";
import { Clients } from "./clients.ts";
import { Delivery } from "./delivery.ts";
import type { Elections } from "./elections.ts";
import { EventLoop, type StepLimit } from "./event_loop.ts";
import { createSharedParts, type SharedParts } from "./parts.ts";
import { Phases } from "./phases.ts";
import { addProcesses } from "./processes.ts";
import {
  rejectionLogEntries,
  Rejections,
  rejectionText,
  runExclusively,
  UNHANDLED_CHECK,
} from "./rejections.ts";
import { UserChecks } from "./user_checks.ts";
import { decideOutcome, judgeHistory } from "./verdict.ts";

/** Each node starts at a random time between 0 and this limit. */
const LATEST_START_MS = 50;

/**
 * The engine of a simulation. It connects the parts, plans the run, and
 * collects the result. `Simulation` is its public interface.
 */
export class Engine {
  readonly parts: SharedParts;
  readonly clients: Clients;
  readonly faults: ActiveFaults;
  readonly loop: EventLoop;
  readonly #setUp: SetUp;
  readonly #delivery: Delivery;
  readonly #elections: Elections | undefined;
  readonly #phases: Phases;
  readonly #plannedFaults: Fault[];
  readonly #rejections = new Rejections();
  readonly #clusterReadyCallbacks: (() => void)[] = [];
  #isClusterReady = false;
  #hasBegunRunning = false;
  #isPlanned = false;
  /**
   * Whether an intervention sent a message that the workload's checker doesn't
   * know about.
   */
  #hasForeignMessages = false;
  #result: SimulationResult | undefined;

  constructor(options: SimulationOptions) {
    checkOptions(options);
    const parts = createSharedParts(withDefaults(copyOptions(options)));
    this.parts = parts;
    this.#setUp = this.#createSetUp();
    const { nodeIds, recoveryMs, options: { durationMs } } = parts;
    const needs = parts.options.needs ??
      (parts.workload?.needsAllNodes ? nodeIds.length : undefined);
    const faultOptions = { ...parts.options, needs };
    const plan = planAllFaults(faultOptions, nodeIds, durationMs, recoveryMs);
    this.#plannedFaults = plan.faults;

    const userChecks = new UserChecks(parts);
    this.loop = new EventLoop({
      ...parts,
      userChecks,
      rejections: this.#rejections,
    });
    this.faults = new ActiveFaults(
      { ...parts, startNode: (node) => this.#startNode(node) },
      plan.faults.length,
    );
    this.clients = new Clients({
      ...parts,
      healthy: plan.healthy,
      // `#delivery` needs the clients, so it is created below, before any send.
      send: (envelope) => this.#delivery.send(envelope),
    });
    this.#elections = this.#createElections();
    checkSelections(
      parts.options,
      this.#elections ?? {
        faultCount: plan.faults.length,
        operationCount: parts.options.operations,
      },
    );
    const clusterParts = {
      ...parts,
      clients: this.clients,
      setUp: this.#setUp,
      elections: this.#elections,
    };
    this.#delivery = new Delivery(clusterParts);
    this.#phases = new Phases({
      ...clusterParts,
      userChecks,
      checkHistory: (history) => this.checkHistory(history),
    });
    addProcesses({
      ...clusterParts,
      loop: this.loop,
      delivery: this.#delivery,
      plannedFaults: plan.faults,
    });

    const { interventions } = parts.options;
    if (interventions) {
      for (const intervention of interventions) {
        this.checkIntervention(intervention);
      }
      this.#planWithInterventions(interventions);
    }
  }

  /**
   * The result. It is set shortly after `isOver`, once late rejections have
   * been reported.
   */
  get result(): SimulationResult | undefined {
    return this.#result;
  }

  /**
   * Whether a node has answered `init` and any other set-up request since it
   * last started.
   */
  isNodeReady(node: string): boolean {
    return this.#setUp.isReady(node);
  }

  /** Whether all nodes have been initialized and clients have started. */
  get isClusterReady(): boolean {
    return this.#isClusterReady;
  }

  /** Whether the last phase is complete, so that no more events will run. */
  get isOver(): boolean {
    return this.#phases.isOver;
  }

  /** The past and future interventions, in order. */
  get interventions(): readonly InterventionOutcome[] {
    return this.loop.interventionRunner?.outcomes ?? [];
  }

  /**
   * Returns the intervention runner. If there is none yet, plans the run and
   * creates one.
   */
  ensureInterventionRunner(): InterventionRunner {
    return this.loop.interventionRunner ?? this.#planWithInterventions([]);
  }

  /**
   * Throws an error if an intervention is invalid.
   *
   * @param intervention The intervention, with or without its time.
   */
  checkIntervention(intervention: InterventionAction): void {
    checkIntervention(intervention, {
      nodes: this.parts.nodeIds,
      services: [...this.parts.services.keys()],
      hasWorkload: this.parts.workload !== undefined,
    });
  }

  /**
   * Starts tracking the messages in flight, and plans the run so that a
   * snapshot can show its first event. Later calls return the same tracker.
   * Throws if the run has started without tracking, because earlier messages
   * would be missing.
   */
  planWithTracking(): InFlightMessages {
    if (this.#delivery.inFlight === undefined && this.#hasBegunRunning) {
      throw new Error(
        "Cannot inspect a simulation that 'run' has started: start it with 'step', 'runUntil' or 'snapshot'",
      );
    }
    const inFlight = this.#delivery.trackInFlight();
    this.#ensurePlanned();
    return inFlight;
  }

  /** Runs the simulation until the limit is reached, or to its end. */
  continue(limit: StepLimit | undefined): Promise<void> {
    this.#hasBegunRunning = true;
    return runExclusively(() =>
      this.#rejections.collectDuring(() => this.#continueExclusively(limit))
    );
  }

  /** Checks a history, which defaults to the operations recorded so far. */
  checkHistory(
    history: readonly HistoryEntry[] = this.clients.history,
  ): Finding[] {
    const findings = judgeHistory(this.parts.workload, history, {
      hasElections: this.parts.options.elections !== undefined,
      hasServiceWrites: this.#delivery.hasServiceWrites,
      hasJournals: this.#haveCrashedNodesJournals(),
      hasChecks: this.parts.checks.length > 0,
      hasForeignMessages: this.#hasForeignMessages,
    });
    return [...findings, ...this.#elections?.checkRecovery() ?? []];
  }

  /** Whether nodes have crashed, and each of them has kept a journal that it uses. */
  #haveCrashedNodesJournals(): boolean {
    const crashed = [...this.parts.processes.values()]
      .filter(({ incarnation }) => incarnation > 1);
    return crashed.length > 0 &&
      crashed.every(({ journal }) => journal.isDurable);
  }

  #createSetUp(): SetUp {
    const { options, workload, nodeIds, scheduler, recorder, processes } =
      this.parts;
    // A node that has lost its disk can't know that it has run before.
    const extraInitFields = hasWipes(options.faults)
      ? { restarted: false }
      : {};
    const workloadRequest = workload?.prepare?.(
      topology(options.topology, nodeIds),
    );
    return new SetUp(
      {
        sendRequest: (message) => this.#delivery.sendSetUp(toEnvelope(message)),
        onReady: () => this.#startClientsAndFaults(),
        onFailure: (text, node, facts) =>
          recorder.recordViolation("set-up", text, node, facts),
        scheduleAfter: (us, fn) => scheduler.schedule(scheduler.nowUs + us, fn),
        wasPaused: (node) => processes.require(node).turns.wasPaused,
      },
      nodeIds,
      workloadRequest,
      extraInitFields,
    );
  }

  #createElections(): Elections | undefined {
    return connectElections({
      ...this.parts,
      clients: this.clients,
      faults: this.faults,
      setUp: this.#setUp,
      addedFaults: this.#plannedFaults,
    });
  }

  /** Plans the run, and gives the event loop a runner for the interventions. */
  #planWithInterventions(
    interventions: readonly Intervention[],
  ): InterventionRunner {
    const inFlight = this.planWithTracking();
    const runner = this.#createInterventionRunner(interventions, inFlight);
    this.loop.interventionRunner = runner;
    return runner;
  }

  #createInterventionRunner(
    interventions: readonly Intervention[],
    inFlight: InFlightMessages,
  ): InterventionRunner {
    const { options, scheduler, recorder, processes, counts } = this.parts;
    return new InterventionRunner({
      nowUs: () => scheduler.nowUs,
      healsAtMs: options.durationMs,
      processes,
      inFlight,
      sentMessageCount: () => counts.messages,
      activeFaults: () => this.faults.faults,
      beginFault: (fault) => this.faults.begin(fault),
      endFault: (fault) => this.faults.end(fault),
      recordLoss: (envelope, why) => this.#delivery.recordLoss(envelope, why),
      recordDuplicate: (envelope) => this.#delivery.recordDuplicate(envelope),
      send: (message) => {
        this.#hasForeignMessages = true;
        this.clients.getOrCreate(message.src); // the reply needs a receiver
        this.#delivery.send(toEnvelope(message));
      },
      enqueueOperation: (clientId, nodeId, operation) =>
        this.clients.enqueueLoad(clientId, nodeId, operation),
      trace: (name, fields) => recorder.recordEvent(name, fields),
    }, interventions);
  }

  /** Schedules the node starts, faults and operations. */
  #ensurePlanned(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    const { options, workload, nodeIds, recoveryMs, scheduler } = this.parts;
    const { seed, onlyFaults, durationMs, quietMs } = options;
    const random = new Random(seed, "plan");
    for (const id of nodeIds) {
      const startUs = random.int(LATEST_START_MS * 1000);
      scheduler.at(startUs, () => this.#startNode(id));
    }
    for (const [number, fault] of this.#plannedFaults.entries()) {
      if (onlyFaults && !onlyFaults.includes(number)) continue;
      const begin = () => this.faults.begin(fault, number);
      scheduler.at(fault.at * 1000, () => this.#onceClusterReady(begin));
    }
    if (this.#elections) this.#elections.reserveOperations();
    else if (workload) this.clients.plan(workload, random);
    // One quiet period precedes the final operations, and one follows them.
    scheduler.endUs = (durationMs + recoveryMs + 2 * quietMs) * 1000;
  }

  #startClientsAndFaults(): void {
    this.#isClusterReady = true;
    for (const fn of this.#clusterReadyCallbacks) fn();
    this.clients.start();
    this.#elections?.start();
  }

  #onceClusterReady(fn: () => void): void {
    if (this.#isClusterReady) fn();
    else this.#clusterReadyCallbacks.push(fn);
  }

  #startNode(id: string): void {
    const { processes, recorder } = this.parts;
    this.loop.actingNode = id;
    processes.require(id).start();
    recorder.recordEvent("start", { node: id });
    this.#setUp.onProcessStart(id);
  }

  /**
   * Continues the run, and creates the result if the run ends. No other
   * simulation may run at the same time.
   */
  async #continueExclusively(limit: StepLimit | undefined): Promise<void> {
    if (this.#result !== undefined) return;
    await this.#simulate(limit);
    if (!this.isOver) {
      // The run has only paused at the limit, so there is no result yet.
      await nextEventLoopTurn(); // lets the runtime report unhandled rejections
      this.loop.reportRejectionIfAny();
      return;
    }

    // Copy the counters, because real timers may change them during the wait
    // below.
    const counts = { ...this.parts.counts };
    const sometimes = { ...this.parts.sometimes };
    this.parts.recorder.close();
    await nextEventLoopTurn(); // lets the runtime report unhandled rejections
    const hasRejections = this.#rejections.reasons.length > 0;
    if (hasRejections && this.#findReportedRejection() === undefined) {
      await this.#reportRejectionAtEnd();
    }
    this.#result = this.#createResult(counts, sometimes);
  }

  /** Runs the remaining phases, stopping early if the limit is reached. */
  async #simulate(limit?: StepLimit): Promise<void> {
    this.#ensurePlanned();
    // From here on, real timers and I/O can't interrupt the run.
    await nextMacrotask();
    while (!this.isOver) {
      const stopReason = await this.loop.run(limit);
      if (stopReason === "limit") return;
      this.#phases.advance();
    }
  }

  #createResult(
    counts: SimulationCounts,
    sometimes: SometimesCounts,
  ): SimulationResult {
    const { options, workload, scheduler, recorder } = this.parts;
    const { violations } = recorder;
    const hash = recorder.finishTrace();
    const { history } = this.clients;
    const { findings, hints } = this.#phases;
    return {
      ...decideOutcome(violations, findings),
      seed: options.seed,
      hash,
      events: recorder.eventCount,
      violations,
      findings,
      hints,
      history,
      faults: this.#plannedFaults,
      ...(this.#elections ? { elections: this.#elections.result } : {}),
      counts,
      sometimes,
      metrics: computeMetrics(history, this.#delivery.loadMessageCounts, {
        ...collectLatencies(history),
        ...workload?.latencies?.(history),
      }),
      simulatedMs: scheduler.nowMs,
    };
  }

  #findReportedRejection(): Violation | undefined {
    const { violations } = this.parts.recorder;
    return violations.find(({ check }) => check === UNHANDLED_CHECK);
  }

  /** Reports the first unhandled rejection when it is detected only after the run. */
  async #reportRejectionAtEnd(): Promise<void> {
    const { options, scheduler, recorder } = this.parts;
    const [reason] = this.#rejections.reasons;
    const origin = await this.#locateRejection();
    const event = origin?.event ?? recorder.eventCount;
    const atMs = origin?.atMs ?? scheduler.nowMs;
    const text = rejectionText(reason);
    recorder.prependLateViolation(UNHANDLED_CHECK, text, {
      node: origin?.node,
      event,
      atMs,
    });
    for (const entry of rejectionLogEntries(reason)) {
      options.onLog?.({ atMs, node: origin?.node ?? "a node", ...entry });
    }
  }

  /**
   * Finds the node and time of the first rejection, in a slower rerun that
   * waits for the runtime after each event in which a node ran. Returns
   * `undefined` if the rerun reports no rejection.
   */
  async #locateRejection(): Promise<Violation | undefined> {
    // Omit the listeners, so that the user doesn't see each event twice.
    const { onTrace: _onTrace, onLog: _onLog, ...options } = this.parts.options;
    const interventions = this.interventions.map((outcome) =>
      outcome.intervention
    );
    const rerun = new Engine({ ...options, interventions });
    rerun.loop.checksRejectionsPerEvent = true;
    await rerun.#rejections.collectDuring(() => rerun.#simulate());
    // The rerun may have caught rejections from code outside the simulation.
    // Raise them again, so that they aren't swallowed.
    const ownErrors = new Set(this.#rejections.reasons.map(describeError));
    for (const reason of rerun.#rejections.reasons) {
      if (!ownErrors.has(describeError(reason))) void Promise.reject(reason);
    }
    return rerun.#findReportedRejection();
  }
}
