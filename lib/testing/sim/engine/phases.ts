/**
 * Winds a simulation down: drains RPCs, stops the processes and runs the final
 * checks.
 */
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import type {
  Finding,
  Hint,
  HistoryEntry,
  OperationStatus,
} from "../../checkers/history.ts";
import {
  checkSnapshots,
  type SnapshotVerdict,
} from "../../checkers/snapshots/check_snapshots.ts";
import { OrderJudge } from "../../checkers/snapshots/order_judge.ts";
import { toEnvelope } from "../cluster/envelope.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { AllowedTimers } from "../cluster/process_observer.ts";
import type { SetUp } from "../cluster/set_up.ts";
import { spareNodeFactory } from "../cluster/spare_nodes.ts";
import type { SimulationCounts } from "../result.ts";
import type { Clients } from "./clients.ts";
import type { SharedParts } from "./parts.ts";
import type { UserChecks } from "./user_checks.ts";

/**
 * The maximum number of times that a phase is extended for pending RPCs.
 * Without a limit, a handler that always sends another RPC would keep it going
 * forever.
 */
const MAX_DRAIN_ROUNDS = 20;
/** Overtime is granted in steps of this length, up to `MAX_OVERTIME_ROUNDS` times. */
const OVERTIME_STEP_MS = 1000;
const MAX_OVERTIME_ROUNDS = 60;
/**
 * The time limit for processes to exit. It allows for the handlers' one-second
 * grace period and for a stalled reader of stdout.
 */
const STOP_TIMEOUT_MS = 10_000;

const COUNTER_BY_STATUS: Record<OperationStatus, keyof SimulationCounts> = {
  ok: "ok",
  fail: "failed",
  info: "unknown",
};

type Phase =
  | "requests"
  | "draining"
  | "overtime"
  | "settling"
  | "stopping"
  | "over";

/** The parts of a simulation that {@linkcode Phases} needs. */
export interface PhaseParts extends SharedParts {
  readonly clients: Clients;
  readonly setUp: SetUp;
  readonly userChecks: UserChecks;
  /** Runs the workload's checker on a history. */
  checkHistory(history: readonly HistoryEntry[]): Finding[];
}

/**
 * The phases of a simulation:
 *
 * 1. "requests": clients send requests.
 * 2. "draining": periodic work has stopped, and pending RPCs end.
 * 3. "overtime": all timers run again while work that must end is unfinished. It
 *    may be waiting for periodic work, or just take long.
 * 4. "settling": all timers have stopped, so that the last RPCs end even if the
 *    node has an endless loop in the background.
 * 5. "stopping": processes exit. This phase requires the option `bytes`.
 * 6. "over": the history has been checked, unless a violation cut it short.
 *
 * A phase lasts until the scheduler's `endUs`, or until a violation. Most runs
 * need no time for phases 3 and 4.
 */
export class Phases {
  readonly #parts: PhaseParts;
  #phase: Phase = "requests";
  /** The number of times that the current phase has been extended. */
  #rounds = 0;
  #isHistoryCutShort = false;
  #findings: Finding[] = [];
  #hints: Hint[] = [];

  constructor(parts: PhaseParts) {
    this.#parts = parts;
  }

  get isOver(): boolean {
    return this.#phase === "over";
  }

  /** The findings of the last phase's checks. */
  get findings(): Finding[] {
    return this.#findings;
  }

  /** The hints of the last phase's checks. */
  get hints(): Hint[] {
    return this.#hints;
  }

  /**
   * Extends the current phase, or starts the next. Call this when the event
   * loop returns "end".
   */
  advance(): void {
    switch (this.#phase) {
      case "requests":
        this.#begin("draining", "awaited");
        break;
      case "draining":
        if (this.#extendForPendingWork()) break;
        this.#requireEndOfWork();
        this.#begin("overtime", "all");
        break;
      case "overtime":
        if (!this.#extendOvertime()) this.#begin("settling", "none");
        break;
      case "settling":
        if (!this.#extendForPendingWork()) this.#finishSettling();
        break;
      case "stopping":
        this.#checkProcessesEnded();
        this.#end();
        break;
    }
  }

  get #processes(): NodeProcess[] {
    return [...this.#parts.processes.values()];
  }

  /** In an election run, a deposed leader's handlers may wait forever. */
  #requireEndOfWork(): void {
    if (this.#parts.options.elections) return;
    for (const process of this.#processes) process.requireEndOfWork();
  }

  /** Enters a phase, and leaves it at once if it has nothing to wait for. */
  #begin(phase: Phase, allowedTimers: AllowedTimers): void {
    this.#phase = phase;
    this.#rounds = 0;
    for (const process of this.#processes) {
      process.allowedTimers = allowedTimers;
    }
    this.advance();
  }

  /** Extends the phase if nodes wait for RPCs or timers. Returns whether it did. */
  #extendForPendingWork(): boolean {
    const drainMs = Math.max(
      ...this.#processes.map(({ drainsInMs }) => drainsInMs),
    );
    return drainMs > 0 && this.#extend(drainMs, MAX_DRAIN_ROUNDS);
  }

  /**
   * Extends the phase if work that must end is unfinished, including the set-up of
   * a node that has just restarted. Returns whether it did.
   */
  #extendOvertime(): boolean {
    const isNeeded = this.#processes.some((process) =>
      process.describeUnfinishedWork() !== undefined ||
      this.#parts.setUp.describeMissingReply(process.id) !== undefined
    );
    return isNeeded && this.#extend(OVERTIME_STEP_MS, MAX_OVERTIME_ROUNDS);
  }

  /** Extends the phase unless it has had all its rounds. Returns whether it did. */
  #extend(ms: number, maxRounds: number): boolean {
    if (this.#rounds === maxRounds) return false;
    this.#rounds++;
    this.#parts.scheduler.endUs += Math.ceil(ms * 1000);
    return true;
  }

  #finishSettling(): void {
    const { recorder, options } = this.#parts;
    // Decide this before the final checks, whose violations leave the history
    // complete.
    this.#isHistoryCutShort = recorder.hasViolations;
    if (!this.#isHistoryCutShort) this.#checkNodes();
    const usesPipes = options.bytes !== undefined;
    if (usesPipes) this.#stopProcesses();
    else this.#end();
  }

  /** Runs the final checks of the nodes, and adds up their late replies. */
  #checkNodes(): void {
    const { recorder, counts, setUp, userChecks, clients, replicas } =
      this.#parts;
    for (const process of this.#processes) {
      const { id } = process;
      const missingReply = setUp.describeMissingReply(id);
      if (missingReply !== undefined) {
        recorder.recordViolation("set-up", missingReply, id, {
          kind: "no-set-up",
        });
      }
      process.checkDrained();
      const unfinished = process.describeUnfinishedWork();
      if (unfinished !== undefined) {
        recorder.recordViolation("unfinished", unfinished, id);
      }
      counts.late += process.node?.stats().late ?? 0;
    }
    userChecks.runAtEnd();
    replicas.compareAtEnd(this.#processes.flatMap(({ node }) => node ?? []));
    // Report a lack of progress last, because the other problems may explain
    // it.
    for (const { node, problem } of clients.endRecovery()) {
      const { text, ...facts } = problem;
      recorder.recordViolation("progress", text, node, facts);
    }
  }

  #stopProcesses(): void {
    this.#phase = "stopping";
    for (const process of this.#processes) {
      // The reply to this request lets a process notice a broken pipe.
      const body = { type: "last", msg_id: 0 };
      process.stop(toEnvelope({ src: SET_UP_CLIENT, dest: process.id, body }));
    }
    this.#parts.scheduler.endUs += STOP_TIMEOUT_MS * 1000;
  }

  #checkProcessesEnded(): void {
    if (this.#parts.recorder.hasViolations) return;
    for (const process of this.#processes) process.checkEnded();
  }

  /**
   * Enters the last phase. Checks the history unless a violation has cut it short,
   * and then the replicas' snapshots.
   */
  #end(): void {
    this.#phase = "over";
    const { replicas } = this.#parts;
    const ofHistory = this.#isHistoryCutShort ? [] : this.#checkHistory();
    const findings = addCause(ofHistory, replicas.describeFinalFailure());
    const { finding, hint } = this.#checkSnapshots(findings);
    this.#findings = addCause(findings, finding);
    this.#hints = [replicas.describeHint(), hint, this.#findWorkloadHint()]
      .filter((hint) => hint !== undefined);
    for (const { check, outcome, text, ...facts } of this.#findings) {
      if (outcome === "fail") {
        this.#parts.recorder.recordViolation(check, text, undefined, facts);
      }
    }
  }

  /** Counts the operations by status, and checks them. */
  #checkHistory(): Finding[] {
    const { recorder, counts, clients, replicas, checkHistory } = this.#parts;
    for (const { status } of clients.history) {
      counts[COUNTER_BY_STATUS[status]]++;
    }
    const gaps = recorder.hasViolations ? [] : replicas.describeGaps();
    return [...checkHistory(clients.history), ...gaps];
  }

  #findWorkloadHint(): Hint | undefined {
    const { workload, clients } = this.#parts;
    if (this.#isHistoryCutShort || this.#findings.some(isFailure)) {
      return undefined;
    }
    const found = workload?.checkForHints?.(clients.history).find(isFailure);
    return found &&
      { check: found.check, text: `${found.check}: ${found.text}` };
  }

  #checkSnapshots(otherFindings: readonly Finding[]): SnapshotVerdict {
    const { options, nodeIds, recorder, clients, replicas, checkHistory } =
      this.#parts;
    if (!options.checksSnapshots) return {};
    return checkSnapshots(replicas.record, {
      createNode: spareNodeFactory(options, nodeIds),
      orderJudge: new OrderJudge(clients.history, checkHistory),
      hasFailed: recorder.hasViolations || otherFindings.some(isFailure),
    });
  }
}

/**
 * Adds a finding about the state machine. A failure replaces the other findings: it
 * may have caused them, and their usual explanations would then mislead.
 */
function addCause(findings: Finding[], cause: Finding | undefined): Finding[] {
  if (cause === undefined) return findings;
  return isFailure(cause) ? [cause] : [...findings, cause];
}

function isFailure({ outcome }: Finding): boolean {
  return outcome === "fail";
}
