/** Runs a simulation from the start of its nodes to its result. */
import { isSetUpClient, SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import { maelstromServices, type Service } from "../../maelstrom/services.ts";
import { topology } from "../../maelstrom/topology.ts";
import { checkServices } from "../../unit/check_options.ts";
import { nextMacrotask, nextTurn } from "../../unit/macrotask.ts";
import { describe, errorLocation, stackOf } from "../../../util/guard.ts";
import { Random } from "../../../util/random.ts";
import {
  checkIntervention,
  checkOnly,
  checkOptions,
  checkWorkload,
} from "../check_options.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { latenciesOf, metricsOf } from "../../checkers/metrics.ts";
import {
  nothingHappened,
  type SometimesCounts,
} from "../../checkers/sometimes.ts";
import { messageOf, seal } from "../cluster/envelope.ts";
import { hasWipes, planAllFaults } from "../cluster/fault_plan.ts";
import type { InFlightMessages } from "../cluster/in_flight_messages.ts";
import type {
  Intervention,
  InterventionAction,
  InterventionOutcome,
} from "../cluster/intervention.ts";
import { InterventionRunner } from "../cluster/intervention_runner.ts";
import { Network } from "../cluster/network.ts";
import type { NodeProcess, ProcessWorld } from "../cluster/node_process.ts";
import { SetUp } from "../cluster/set_up.ts";
import {
  type FullSimulationOptions,
  type LogEntry,
  type SimulationOptions,
  withDefaults,
} from "../options.ts";
import type { SimulationCounts, SimulationResult } from "../result.ts";
import type { Fault } from "../../trace/fault.ts";
import { type Workload, workloadOf } from "../../maelstrom/workload.ts";
import { ActiveFaults } from "./active_faults.ts";
import { Clients } from "./clients.ts";
import { Delivery } from "./delivery.ts";
import { EventLoop, type StepLimit } from "./event_loop.ts";
import { createProcess } from "./processes.ts";
import { Recorder } from "./recorder.ts";
import {
  Rejections,
  rejectionText,
  runAlone,
  UNHANDLED,
} from "./rejections.ts";
import { VirtualScheduler } from "./virtual_scheduler.ts";
import { UserChecks } from "./user_checks.ts";
import { findingsOf, outcomeOf } from "./verdict.ts";

/** The number of waits for pending RPCs at the end. A handler may send another RPC when one has ended. */
const DRAIN_ROUNDS = 20;
/** The time limit for processes to end, in ms: handlers get a second, and the reader of stdout may stop for a while. */
const STOP_MS = 10_000;
/** The latest start of a node, in ms. */
const START_MS = 50;
/** The phase of a simulation: clients send requests, RPCs end, processes end, and everything has ended. */
type Phase = "requests" | "draining" | "stopping" | "over";

/**
 * The engine of a simulation: its parts, and its phases from the start of the
 * nodes to the result. `Simulation` is its public interface.
 */
export class Engine {
  /** The simulation's time and events. */
  readonly scheduler: VirtualScheduler = new VirtualScheduler();
  /** The trace and the violations. */
  readonly recorder: Recorder;
  /** The nodes' processes, by id. */
  readonly processes: ReadonlyMap<string, NodeProcess>;
  /** The services by id; `null` for a removed one. */
  readonly services: ReadonlyMap<string, Service | null>;
  /** The clients. */
  readonly clients: Clients;
  /** The active faults. */
  readonly faults: ActiveFaults;
  /** Counts of messages, RPCs and operations. */
  readonly counts: SimulationCounts = {
    messages: 0,
    lost: 0,
    duplicated: 0,
    garbled: 0,
    rpcs: 0,
    replied: 0,
    reaped: 0,
    cancelled: 0,
    late: 0,
    ok: 0,
    failed: 0,
    unknown: 0,
  };
  /** Runs the events and interventions. */
  readonly loop: EventLoop;
  readonly #options: FullSimulationOptions;
  readonly #workload: Workload | undefined;
  readonly #checks: UserChecks;
  readonly #nodeIds: readonly string[];
  readonly #setUp: SetUp;
  readonly #delivery: Delivery;
  readonly #plannedFaults: Fault[];
  readonly #sometimes: SometimesCounts = nothingHappened();
  readonly #rejections = new Rejections();
  /** Called once all nodes have been initialized. */
  readonly #whenReady: (() => void)[] = [];
  #isReady = false;
  #phase: Phase = "requests";
  /** Whether `continue` was called. */
  #hasStarted = false;
  #isPlanned = false;
  #drains = 0;
  /** Whether a violation has ended the simulation early. */
  #endedEarly = false;
  /** Whether an intervention sent a message that the workload's checker doesn't know about. */
  #hasForeignMessages = false;
  #findings: Finding[] = [];
  #result: SimulationResult | undefined;

  constructor(options: SimulationOptions) {
    checkOptions(options);
    this.#options = withDefaults(options);
    const { seed, nodes, durationMs, operations, checks = [] } = this.#options;
    const workload = options.workload && workloadOf(options.workload);
    if (workload !== undefined) checkWorkload(workload);
    this.#workload = workload;
    const userChecks = typeof checks === "function" ? checks() : checks;
    const processes = new Map<string, NodeProcess>();
    this.processes = processes;
    this.recorder = new Recorder(this.scheduler, options.onTrace);
    this.loop = new EventLoop({
      scheduler: this.scheduler,
      recorder: this.recorder,
      rejections: this.#rejections,
      maxEvents: this.#options.maxEvents,
      turnEnded: (node) => this.#checks.turnEnded(node),
    });
    this.#nodeIds = Array.from({ length: nodes }, (_, i) => `n${i}`);
    const network = new Network(new Random(seed, "network"), options.network);
    const random = new Random(seed, "services");
    const added = options.services?.(random);
    checkServices(added);
    this.services = new Map(
      Object.entries({ ...maelstromServices(random), ...added }),
    );
    this.#setUp = new SetUp(
      {
        request: (message) => this.#delivery.sendSetUp(seal(message)),
        ready: () => this.#start(),
        failed: (text, node, facts) =>
          this.#violated("set-up", text, node, facts),
        after: (us, fn) => this.scheduler.schedule(this.scheduler.us + us, fn),
        wasPaused: (node) => processes.get(node)!.wasPaused,
      },
      this.#nodeIds,
      workload?.prepare?.(topology(this.#options.topology, this.#nodeIds)),
      hasWipes(options.faults) ? { restarted: false } : {},
    );
    const recoveryMs = this.#recoveryMs;
    const { faults, healthy } = planAllFaults(
      this.#options,
      this.#nodeIds,
      durationMs,
      recoveryMs,
    );
    this.#plannedFaults = faults;
    checkOnly(options.onlyFaults, faults.length, "onlyFaults", "faults");
    checkOnly(
      options.onlyOperations,
      operations,
      "onlyOperations",
      "operations",
    );
    const parts = {
      options: this.#options,
      workload,
      scheduler: this.scheduler,
      recorder: this.recorder,
      network,
      processes,
      services: this.services,
      setUp: this.#setUp,
      counts: this.counts,
      nodeIds: this.#nodeIds,
    };
    this.#checks = new UserChecks(userChecks, parts);
    this.clients = new Clients({
      ...parts,
      healthy,
      recoveryMs,
      send: (envelope) => this.#delivery.send(envelope),
    });
    this.#delivery = new Delivery({
      ...parts,
      clients: this.clients,
      replies: workload?.replies,
      initRandom: new Random(seed, "set-up"),
      recoveredUs: (durationMs + recoveryMs) * 1000,
      isMeasuring: () =>
        this.#isReady &&
        (this.scheduler.us < durationMs * 1000 || this.clients.isBusy),
    });
    this.faults = new ActiveFaults(
      { ...parts, start: (node) => this.#startNode(node) },
      faults.length,
    );
    const mayRestart = faults.some(({ kind }) => kind === "crash");
    const world = this.#processWorld(network);
    for (const id of this.#nodeIds) {
      processes.set(id, createProcess(id, this.#options, mayRestart, world));
    }
    if (options.interventions) {
      for (const one of options.interventions) this.checkIntervention(one);
      this.loop.interventions = this.#newInterventions(options.interventions);
    }
  }

  /** The result; `undefined` until the simulation has ended. */
  get result(): SimulationResult | undefined {
    return this.#result;
  }

  /** Whether a node has answered its first requests since it last started. */
  hasAnswered(node: string): boolean {
    return this.#setUp.isReady(node);
  }

  /** Whether all nodes have been initialized and clients have started. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Whether the simulation has ended. */
  get isOver(): boolean {
    return this.#phase === "over";
  }

  /** Whether a check has failed. The simulation ends then. */
  get hasViolations(): boolean {
    return this.recorder.violations.length > 0;
  }

  /** The past and future interventions, in order. */
  get interventions(): readonly InterventionOutcome[] {
    return this.loop.interventions?.outcomes ?? [];
  }

  /** Returns the object that applies interventions. It is created at the first call. */
  interventionRunner(): InterventionRunner {
    return this.loop.interventions ??= this.#newInterventions([]);
  }

  /**
   * Throws an error if an intervention is invalid.
   *
   * @param intervention The intervention, with or without its time.
   */
  checkIntervention(intervention: InterventionAction): void {
    checkIntervention(intervention, {
      nodes: this.#nodeIds,
      services: [...this.services.keys()],
      asks: this.#workload !== undefined,
    });
  }

  /** Returns the messages in flight. They are recorded from the beginning or not at all. */
  recordInFlight(): InFlightMessages {
    const { inFlight } = this.#delivery;
    if (inFlight === undefined && this.#hasStarted) {
      throw new Error(
        "Cannot inspect a simulation that 'run' has started: start it with 'step', 'runUntil' or 'snapshot'",
      );
    }
    const recorded = inFlight ?? this.#delivery.recordInFlight();
    this.#plan();
    return recorded;
  }

  /** Runs the simulation until the limit is reached, or to its end. */
  continue(limit: StepLimit | undefined): Promise<void> {
    this.#hasStarted = true;
    return runAlone(() =>
      this.#rejections.during(() => this.#continueAlone(limit))
    );
  }

  async #continueAlone(limit: StepLimit | undefined): Promise<void> {
    if (this.#result !== undefined) return;
    const isOver = await this.#simulate(limit);
    // From here on real events may happen. They must not change the result.
    const counts = { ...this.counts };
    const sometimes = { ...this.#sometimes };
    this.recorder.isClosed = isOver;
    await nextTurn();
    const { reasons } = this.#rejections;
    if (isOver) {
      const isReported = this.recorder.violations.some(({ check }) =>
        check === UNHANDLED
      );
      if (reasons.length > 0 && !isReported) await this.#reportRejection();
      this.#result = this.#conclude(counts, sometimes);
    } else if (reasons.length > 0) {
      this.#violated(UNHANDLED, rejectionText(reasons[0]), this.loop.acting);
    }
  }

  /** Checks a history, by default the one so far. */
  checkHistory(
    history: readonly HistoryEntry[] = this.clients.history,
  ): Finding[] {
    return findingsOf(this.#workload, history, {
      hasStored: this.#delivery.hasStored,
      hasChecks: this.#checks.size > 0,
      hasForeignMessages: this.#hasForeignMessages,
    });
  }

  #newInterventions(
    interventions: readonly Intervention[],
  ): InterventionRunner {
    return new InterventionRunner({
      nowUs: () => this.scheduler.us,
      healsAtMs: this.#options.durationMs,
      processes: this.processes,
      inFlight: this.recordInFlight(),
      messages: () => this.counts.messages,
      activeFaults: () => this.faults.faults,
      begin: (fault) => this.faults.begin(fault),
      end: (fault) => this.faults.end(fault),
      lose: (envelope, why) => this.#delivery.lose(envelope, why),
      doubled: (envelope) => {
        this.counts.duplicated++;
        const { body } = messageOf(envelope);
        this.clients.get(envelope.src)?.doubled(body.msg_id!);
      },
      send: (message) => {
        this.#hasForeignMessages = true;
        this.clients.getOrCreate(message.src);
        this.#delivery.send(seal(message));
      },
      ask: (client, node, operation) =>
        this.clients.ask(client, node, operation),
      trace: (name, fields) => this.recorder.event(name, fields),
    }, interventions);
  }

  /** The length of the recovery period, in ms; 0 if the workload has no probes. */
  get #recoveryMs(): number {
    return this.#workload?.probe === undefined ? 0 : this.#options.recoveryMs;
  }

  /** Schedules the nodes' starts, the faults and the operations. */
  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    const scheduler = this.scheduler;
    const { seed, onlyFaults, durationMs, quietMs } = this.#options;
    const random = new Random(seed, "plan");
    for (const id of this.#nodeIds) {
      scheduler.at(random.int(START_MS * 1000), () => this.#startNode(id));
    }
    this.#plannedFaults.forEach((fault, number) => {
      if (onlyFaults && !onlyFaults.includes(number)) return;
      scheduler.at(
        fault.at * 1000,
        () => this.#onceReady(() => this.faults.begin(fault, number)),
      );
    });
    if (this.#workload) this.clients.plan(this.#workload, random);
    scheduler.endUs = (durationMs + this.#recoveryMs + 2 * quietMs) * 1000;
  }

  /** Starts clients and faults, once all nodes have been initialized. */
  #start(): void {
    this.#isReady = true;
    for (const fn of this.#whenReady) fn();
    this.clients.start();
  }

  #onceReady(fn: () => void): void {
    if (this.#isReady) fn();
    else this.#whenReady.push(fn);
  }

  #startNode(id: string): void {
    const process = this.processes.get(id)!;
    if (process.node !== undefined) return;
    this.loop.acting = id;
    process.start();
    this.recorder.event("start", `"node":"${id}"`);
    this.#setUp.started(id);
  }

  #processWorld(network: Network): ProcessWorld {
    const { onLog } = this.#options;
    const scheduler = this.scheduler;
    return {
      nowUs: () => scheduler.us,
      schedule: (us, fn) => scheduler.schedule(us, fn),
      turn: (process) => this.loop.startTurn(process),
      continues: () => this.loop.continueTurn(),
      messages: () => this.counts.messages,
      refuses: () => network.happens("refusal"),
      send: (envelope) => {
        if (!this.loop.isInTurn) this.loop.continueTurn(); // sent from a promise
        this.#delivery.send(envelope);
      },
      trace: (name, fields) => this.recorder.event(name, fields),
      registered: () => this.counts.rpcs++,
      ended: (how) => {
        this.counts[how]++;
        return this.#delivery.inFlight !== undefined;
      },
      happened: (what) => this.#sometimes[what]++,
      handled: (node, request, replies) => {
        this.clients.get(request.src)?.handled(request, replies);
        if (isSetUpClient(request.src)) {
          this.#setUp.handled(node, request, replies);
        }
      },
      logged: onLog &&
        ((node, level, text, facts) =>
          onLog({ atMs: scheduler.nowMs, node, level, text, ...facts })),
      violated: (invariant, text, node) =>
        this.#violated(invariant, text, node),
    };
  }

  /** Runs all phases until the limit is reached. Returns whether the simulation has ended. */
  async #simulate(limit?: StepLimit): Promise<boolean> {
    this.#plan();
    await nextMacrotask(); // no real event can happen from here on
    while (this.#phase !== "over") {
      if (!await this.loop.run(limit)) return false;
      this.#endPhase();
    }
    return true;
  }

  /** Starts the next phase. */
  #endPhase(): void {
    const processes = [...this.processes.values()];
    switch (this.#phase) {
      case "requests":
        for (const process of processes) process.ending = true;
        this.#phase = "draining";
        return this.#drain();
      case "draining":
        return this.#drain();
      default:
        if (!this.hasViolations) {
          for (const process of processes) process.checkEnded(true);
        }
        return this.#end();
    }
  }

  /** Waits until pending RPCs must have ended. Periodic work has stopped. */
  #drain(): void {
    const processes = [...this.processes.values()];
    const ms = Math.max(...processes.map(({ drainsInMs }) => drainsInMs));
    if (ms > 0 && this.#drains++ < DRAIN_ROUNDS) {
      this.scheduler.endUs += Math.ceil(ms * 1000);
      return;
    }
    this.#endedEarly = this.hasViolations;
    if (!this.#endedEarly) this.#checkNodes();
    if (this.#options.bytes === undefined) return this.#end();
    this.#phase = "stopping";
    for (const process of processes) {
      const body = { type: "last", msg_id: 0 };
      process.stop(seal({ src: SET_UP_CLIENT, dest: process.id, body }));
    }
    this.scheduler.endUs += STOP_MS * 1000;
  }

  /** Ends the simulation, and checks the history unless it is incomplete. */
  #end(): void {
    this.#phase = "over";
    if (this.#endedEarly) return;
    for (const { status } of this.clients.history) {
      this.counts[
        status === "ok" ? "ok" : status === "fail" ? "failed" : "unknown"
      ]++;
    }
    this.#findings = this.checkHistory();
    for (const { check, outcome, text, ...facts } of this.#findings) {
      if (outcome === "fail") this.#violated(check, text, undefined, facts);
    }
  }

  #conclude(
    counts: SimulationCounts,
    sometimes: SometimesCounts,
  ): SimulationResult {
    const { violations, hash, events } = this.recorder;
    const history = this.clients.history;
    return {
      ...outcomeOf(violations, this.#findings),
      seed: this.#options.seed,
      hash,
      events,
      violations,
      findings: this.#findings,
      history,
      faults: this.#plannedFaults,
      counts,
      sometimes,
      metrics: metricsOf(history, this.#delivery.measured, {
        ...latenciesOf(history),
        ...this.#workload?.latencies?.(history),
      }),
      simulatedMs: this.scheduler.nowMs,
    };
  }

  /**
   * Reports the first unhandled rejection. The runtime reports it only after the
   * simulation. To find its node and time, the simulation runs again, and waits
   * for the runtime after each event.
   */
  async #reportRejection(): Promise<void> {
    const [reason] = this.#rejections.reasons;
    const { onTrace: _, onLog: __, ...options } = this.#options;
    const interventions = this.interventions.map(({ intervention }) =>
      intervention
    );
    const again = new Engine({ ...options, interventions });
    again.loop.attributesRejections = true;
    await again.#rejections.during(() => again.#simulate());
    // Rejections of code outside the simulation may have come in between.
    const texts = new Set(this.#rejections.reasons.map(describe));
    for (const other of again.#rejections.reasons) {
      if (!texts.has(describe(other))) void Promise.reject(other);
    }
    const recorder = this.recorder;
    const { event = recorder.events, atMs = this.scheduler.nowMs, node } =
      again.recorder.violations.find(({ check }) => check === UNHANDLED) ?? {};
    recorder.isClosed = false;
    this.#violated(UNHANDLED, rejectionText(reason), node);
    // It comes first, as other violations may follow from it.
    const violation = recorder.violations.pop()!;
    recorder.violations.unshift({ ...violation, event, atMs });
    const log = (entry: Omit<LogEntry, "atMs" | "node">) =>
      this.#options.onLog?.({ atMs, node: node ?? "a node", ...entry });
    const text = `a promise that nobody handles failed: ${describe(reason)}`;
    const [place] = errorLocation(reason);
    log({ level: "error", kind: "rejection", text, ...place && { place } });
    const stack = stackOf(reason);
    if (stack !== undefined) log({ level: "debug", text: stack });
  }

  /** Checks the nodes at the end. */
  #checkNodes(): void {
    for (const process of this.processes.values()) {
      const { id } = process;
      const missing = this.#setUp.missing(id);
      if (missing !== undefined) {
        this.#violated("set-up", `${id} ${missing}`, id, { kind: "no-set-up" });
      }
      const unfinished = process.checkDrained();
      if (unfinished !== undefined) {
        this.#violated("unfinished", unfinished, id);
      }
      this.counts.late += process.node?.stats().late ?? 0;
    }
    this.#checks.atEnd();
    // Last, because it may follow from the others.
    for (const { text, ...facts } of this.clients.endRecovery()) {
      this.#violated("progress", text, facts.nodes![0], facts);
    }
  }

  #violated(check: string, text: string, node?: string, facts?: Facts): void {
    this.recorder.violated(check, text, node, facts);
  }
}
