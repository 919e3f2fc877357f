/**
 * Winds a simulation down: drains RPCs, stops the processes and runs the final
 * checks.
 */
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import type { Finding, OperationStatus } from "../../checkers/history.ts";
import { toEnvelope } from "../cluster/envelope.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { SetUp } from "../cluster/set_up.ts";
import type { SimulationCounts } from "../result.ts";
import type { Clients } from "./clients.ts";
import type { SharedParts } from "./parts.ts";
import type { UserChecks } from "./user_checks.ts";

/**
 * The maximum number of times that the run is extended for pending RPCs.
 * Without a limit, a handler that always sends another RPC would keep it going
 * forever.
 */
const MAX_DRAIN_ROUNDS = 20;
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

type Phase = "requests" | "draining" | "stopping" | "over";

/** The parts of a simulation that {@linkcode Phases} needs. */
export interface PhaseParts extends SharedParts {
  readonly clients: Clients;
  readonly setUp: SetUp;
  readonly userChecks: UserChecks;
  /** Runs the workload's checker on the clients' operations. */
  checkHistory(): Finding[];
}

/**
 * The phases of a simulation:
 *
 * 1. "requests": clients send requests.
 * 2. "draining": periodic work has stopped, and pending RPCs end.
 * 3. "stopping": processes exit. This phase requires the option `bytes`.
 * 4. "over": the history has been checked, unless a violation cut it short.
 *
 * A phase lasts until the scheduler's `endUs`, or until a violation.
 */
export class Phases {
  readonly #parts: PhaseParts;
  #phase: Phase = "requests";
  #drainRounds = 0;
  #isHistoryCutShort = false;
  #findings: Finding[] = [];

  constructor(parts: PhaseParts) {
    this.#parts = parts;
  }

  get isOver(): boolean {
    return this.#phase === "over";
  }

  /**
   * The findings of the history checkers. Empty until the last phase, and if a
   * violation has cut the history short.
   */
  get findings(): Finding[] {
    return this.#findings;
  }

  /**
   * Extends the current phase, or starts the next. Call this when the event
   * loop returns "end".
   */
  advance(): void {
    switch (this.#phase) {
      case "requests":
        this.#startDraining();
        break;
      case "draining":
        this.#extendOrFinishDraining();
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

  #startDraining(): void {
    for (const process of this.#processes) process.isWindingDown = true;
    this.#phase = "draining";
    this.#extendOrFinishDraining();
  }

  /**
   * Postpones the end, up to `MAX_DRAIN_ROUNDS` times, while nodes wait for RPCs
   * or timers.
   */
  #extendOrFinishDraining(): void {
    const { scheduler } = this.#parts;
    const drainMs = Math.max(
      ...this.#processes.map(({ drainsInMs }) => drainsInMs),
    );
    if (drainMs > 0 && this.#drainRounds < MAX_DRAIN_ROUNDS) {
      this.#drainRounds++;
      scheduler.endUs += Math.ceil(drainMs * 1000);
    } else {
      this.#finishDraining();
    }
  }

  #finishDraining(): void {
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
    const { recorder, counts, setUp, userChecks, clients } = this.#parts;
    for (const process of this.#processes) {
      const { id } = process;
      const missingReply = setUp.describeMissingReply(id);
      if (missingReply !== undefined) {
        recorder.recordViolation("set-up", missingReply, id, {
          kind: "no-set-up",
        });
      }
      const unfinished = process.checkDrained();
      if (unfinished !== undefined) {
        recorder.recordViolation("unfinished", unfinished, id);
      }
      counts.late += process.node?.stats().late ?? 0;
    }
    userChecks.runAtEnd();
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
   * Enters the last phase, and checks the history unless a violation has cut it
   * short.
   */
  #end(): void {
    const { recorder, counts, clients, checkHistory } = this.#parts;
    this.#phase = "over";
    if (this.#isHistoryCutShort) return;
    for (const { status } of clients.history) {
      counts[COUNTER_BY_STATUS[status]]++;
    }
    this.#findings = checkHistory();
    for (const { check, outcome, text, ...facts } of this.#findings) {
      if (outcome === "fail") {
        recorder.recordViolation(check, text, undefined, facts);
      }
    }
  }
}
