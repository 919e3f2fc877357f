/** Plays the plan of an election run with a simulation's network and clients. */
import {
  Chase,
  type ChosenFault,
  type ChosenRequest,
} from "../../elections/chase.ts";
import { drawElectionPlan } from "../../elections/draw_plan.ts";
import { toOperation } from "../../elections/key_request.ts";
import {
  type ElectionPlan,
  listFaultSteps,
  listRequestSteps,
  type RequestStep,
  type Step,
} from "../../elections/plan.ts";
import type { OnEnded } from "../../elections/probe.ts";
import { checkRecovery } from "../../elections/stall.ts";
import type { Finding } from "../../checkers/history.ts";
import type { Fault } from "../../trace/fault.ts";
import { typeLabelOf } from "../../causes/messages/message.ts";
import { copyData } from "../../../util/copy_data.ts";
import { requireSync } from "../../../util/require_sync.ts";
import type { Client } from "../cluster/client.ts";
import { type Envelope, messageOf } from "../cluster/envelope.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import type { SetUp } from "../cluster/set_up.ts";
import type { ElectionOptions } from "../options.ts";
import type { ElectionResult } from "../result.ts";
import type { ActiveFaults } from "./active_faults.ts";
import type { Clients } from "./clients.ts";
import type { SharedParts } from "./parts.ts";

/** A restart takes this long, and the run checks this often whether the node is ready, in ms. */
const RESTART_MS = 1;

/** The parts of a simulation that {@linkcode Elections} needs. */
export interface ElectionParts extends SharedParts {
  readonly clients: Clients;
  readonly faults: ActiveFaults;
  readonly setUp: SetUp;
  /** The faults from the option `faults`. The plan's are numbered after them. */
  readonly addedFaults: readonly Fault[];
}

/** Connects a {@linkcode Chase} to a simulation, and records the faults that it chooses. */
export class Elections {
  /** The number of indexes from which `onlyFaults` can select. */
  readonly faultCount: number;
  readonly #options: ElectionOptions;
  readonly #parts: ElectionParts;
  /** The requests of the whole plan. Their positions are their indexes in the history. */
  readonly #requests: readonly RequestStep[];
  /** The plan, without the steps that `onlyFaults` and `onlyOperations` omit. */
  readonly #plan: ElectionPlan;
  readonly #chase: Chase;
  /** The steps that have sent a request. */
  readonly #begunSteps = new Set<RequestStep>();
  readonly #chosenFaults: Fault[] = [];
  /** The active partition, and the active delays. */
  readonly #activeFaults = new Map<ChosenFault["kind"], ChosenFault>();

  constructor(options: ElectionOptions, parts: ElectionParts) {
    const { scheduler, nodeIds, addedFaults } = parts;
    const wholePlan = drawElectionPlan(parts.options.seed, options);
    this.#options = options;
    this.#parts = parts;
    this.faultCount = addedFaults.length + listFaultSteps(wholePlan).length;
    this.#requests = listRequestSteps(wholePlan);
    this.#plan = selectSteps(wholePlan, parts);
    this.#chase = new Chase(this.#plan, {
      time: {
        nowUs: () => scheduler.nowUs,
        schedule: (atUs, fn) => scheduler.schedule(atUs, fn),
      },
      nodeIds,
      begin: (fault) => this.#begin(fault),
      end: (kind) => this.#end(kind),
      request: (chosen, onEnded) => this.#request(chosen, onEnded),
      restart: (node, onReady) => this.#restart(node, onReady),
      calmFromMs: () =>
        Math.max(0, ...this.#keptFaults.map(({ until }) => until)),
      mustRecover: () => this.#mustRecover(),
    });
  }

  /** The number of indexes from which `onlyOperations` can select. */
  get operationCount(): number {
    return this.#requests.length;
  }

  /** The leaders and the chosen faults so far. */
  get result(): ElectionResult {
    return {
      leadership: this.#chase.leadership,
      chosenFaults: this.#chosenFaults,
      finalReads: this.#chase.finalReads,
      faultCount: this.faultCount,
      operationCount: this.operationCount,
    };
  }

  /** Plays the plan. The clients stop waiting, and the run winds down, when it ends. */
  start(): void {
    const { scheduler, clients } = this.#parts;
    // The final checks must not find a node that an added fault has stopped.
    const earliestEndUs = this.#keptFaults.length > 0 ? scheduler.endUs : 0;
    scheduler.endUs = Infinity;
    this.#chase.start(() => {
      for (const client of clients.all) client.timeoutEvent();
      scheduler.endUs = Math.max(scheduler.nowUs, earliestEndUs);
    });
  }

  /** Reserves the indexes of the plan's requests, so that no other operation gets one. */
  reserveOperations(): void {
    const keptCount =
      this.#plan.steps.filter(({ kind }) => kind === "request").length;
    this.#parts.clients.reserveLoad(this.operationCount, keptCount);
  }

  /** Calls `depart` when a message may go on. Only those between two nodes wait. */
  route(envelope: Envelope, depart: () => void): void {
    const { src, dest, body } = messageOf(envelope);
    this.#chase.route({ src, dest, type: typeLabelOf(body) }, depart);
  }

  /** Returns a failure if the cluster has not served again after the faults. */
  checkRecovery(): Finding[] {
    return checkRecovery(this.#chase.stall, this.#parts.clients.history);
  }

  /** The added faults that `onlyFaults` selects. */
  get #keptFaults(): Fault[] {
    const { addedFaults, options: { onlyFaults } } = this.#parts;
    return addedFaults.filter((_, i) => onlyFaults?.includes(i) ?? true);
  }

  #mustRecover(): boolean {
    const { options, processes } = this.#parts;
    const hasKeptState = ({ id, incarnation, journal }: NodeProcess) =>
      journal.isDurable || (incarnation === 1 && this.#isUp(id));
    return options.recoveryMs > 0 &&
      [...processes.values()].every(hasKeptState);
  }

  #isUp(node: string): boolean {
    const { processes, setUp } = this.#parts;
    return processes.require(node).isListening && setUp.isReady(node);
  }

  #restart(node: string, onReady: () => void): void {
    const { faults, scheduler } = this.#parts;
    if (!this.#isUp(node)) return onReady();
    const at = scheduler.nowMs;
    const crash: Fault = { kind: "crash", at, until: at + RESTART_MS, node };
    this.#chosenFaults.push(crash);
    faults.begin(crash);
    const checkLater = () =>
      scheduler.at(scheduler.nowUs + RESTART_MS * 1000, () => {
        if (this.#isUp(node)) onReady();
        else checkLater();
      });
    checkLater();
  }

  #begin(fault: ChosenFault): void {
    const { faults } = this.#parts;
    this.#chosenFaults.push(fault);
    this.#activeFaults.set(fault.kind, fault);
    if (fault.kind === "partition") faults.begin(fault);
    else faults.record(fault); // `route` delays the messages
  }

  #end(kind: ChosenFault["kind"]): void {
    const { faults, scheduler } = this.#parts;
    const fault = this.#activeFaults.get(kind);
    if (fault === undefined) return;
    this.#activeFaults.delete(kind);
    fault.until = scheduler.nowMs;
    faults.end(fault);
  }

  #request({ request, node, step }: ChosenRequest, onEnded: OnEnded): void {
    const { clients } = this.#parts;
    const created = toOperation(request, this.#options);
    if (created === undefined || !this.#isUp(node)) return onEnded(undefined);
    const operation = copyData(
      requireSync(created, `elections.${request.kind}`),
    );
    // Only a probe's first request has the index of its step, which shrinking selects.
    const index = this.#begunSteps.has(step)
      ? clients.allocateIndex()
      : this.#requests.indexOf(step);
    this.#begunSteps.add(step);
    const probe = step.kind === "probe";
    clients.onceEnded(index, onEnded);
    this.#findIdleClient().enqueue({
      index,
      operation,
      node,
      final: false,
      probe,
    });
  }

  /** Returns the first client that waits for no reply. It may be a new one. */
  #findIdleClient(): Client {
    for (let number = 1;; number++) {
      const client = this.#parts.clients.getOrCreate(`c${number}`);
      if (!client.isBusy) return client;
    }
  }
}

/** Returns a plan with only the steps that `onlyFaults` and `onlyOperations` select. */
function selectSteps(
  plan: ElectionPlan,
  { options: { onlyFaults, onlyOperations }, addedFaults }: ElectionParts,
): ElectionPlan {
  const faults = listFaultSteps(plan)
    .filter((_, i) => onlyFaults?.includes(addedFaults.length + i) ?? true);
  const requests = listRequestSteps(plan)
    .filter((_, i) => onlyOperations?.includes(i) ?? true);
  const kept = new Set<Step>([...faults, ...requests]);
  return { ...plan, steps: plan.steps.filter((step) => kept.has(step)) };
}
