/** Plays the plan of an election run with a test's network and clients. */
import type { Message } from "../../core/rpc/message.ts";
import type { Finding, HistoryEntry } from "../../testing/checkers/history.ts";
import { Chase, type ChosenRequest } from "../../testing/elections/chase.ts";
import { toOperation } from "../../testing/elections/key_request.ts";
import type { Leadership } from "../../testing/elections/leader_watch.ts";
import type {
  ElectionPlan,
  RequestStep,
} from "../../testing/elections/plan.ts";
import type { OnEnded } from "../../testing/elections/probe.ts";
import { checkRecovery } from "../../testing/elections/stall.ts";
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import type { KeyOperations } from "../../testing/maelstrom/built_in.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { Load } from "./load.ts";
import type { CausedFault, NemesisTarget } from "./nemesis.ts";
import { dropsOf, type ScriptedNemesis } from "./scripted_nemesis.ts";

/** The parts of a test that {@linkcode ForcedElections} needs. */
export interface ElectionContext extends Pick<NemesisTarget, "partition"> {
  time: Scheduler;
  nodeIds: readonly string[];
  operations: KeyOperations;
  /** Causes the script's other faults. This adds its own to the list. */
  nemesis: ScriptedNemesis;
  send: Load["sendTo"];
  /** Whether the nodes have written any file. */
  hasFiles(): boolean;
}

/** Connects a {@linkcode Chase} to a test, and records the faults that it chooses. */
export class ForcedElections {
  /** The step behind each operation, by the operation's index. */
  readonly origins: Map<number, RequestStep> = new Map();
  readonly #context: ElectionContext;
  readonly #chase: Chase;
  /** The active partition, and the active delays. */
  readonly #active = new Map<Fault["kind"], CausedFault>();

  constructor(plan: ElectionPlan, context: ElectionContext) {
    const { time, nodeIds, nemesis } = context;
    this.#context = context;
    this.#chase = new Chase(plan, {
      time,
      nodeIds,
      begin: (fault) => this.#begin(fault),
      end: (kind) => this.#end(kind),
      request: (chosen, onEnded) => this.#request(chosen, onEnded),
      restart: (node, onReady) => void nemesis.restart(node).then(onReady),
      calmFromMs: () => nemesis.endMs,
      mustRecover: () =>
        !nemesis.faults.some(({ kind }) => kind === "kill") ||
        context.hasFiles(),
    });
  }

  get leadership(): Leadership {
    return this.#chase.leadership;
  }

  /** Whether a node's next message may get it killed. */
  get isAboutToRestart(): boolean {
    return this.#chase.nextStep?.kind === "restart";
  }

  get finalReads(): readonly HistoryEntry[] {
    return this.#chase.finalReads;
  }

  /** Returns a failure if the cluster has not served again after the faults. */
  checkRecovery(history: readonly HistoryEntry[]): Finding[] {
    return checkRecovery(this.#chase.stall, history);
  }

  /** Plays the plan. Its faults have ended when this resolves. */
  play(): Promise<void> {
    return new Promise((resolve) => this.#chase.start(resolve));
  }

  /** Calls `deliver` when a message is to arrive. Only those between two nodes wait. */
  route({ src, dest, body }: Message, deliver: () => void): void {
    this.#chase.route({ src, dest, type: typeLabelOf(body) }, deliver);
  }

  #request({ request, node, step }: ChosenRequest, onEnded: OnEnded): void {
    const { operations, send } = this.#context;
    const operation = toOperation(request, operations);
    if (operation === undefined) return onEnded(undefined);
    const probe = step.kind === "probe";
    const index = send({ node, operation, probe }, onEnded);
    if (index !== undefined) this.origins.set(index, step);
  }

  #begin(fault: Fault): void {
    const { time, nemesis, partition } = this.#context;
    const caused: CausedFault = {
      kind: fault.kind,
      fromUs: time.nowUs(),
      untilUs: Infinity,
      nodes: [],
      drops: dropsOf(fault),
      scripted: fault,
    };
    nemesis.faults.push(caused);
    this.#active.set(fault.kind, caused);
    if (fault.kind === "partition") partition(caused.drops);
  }

  #end(kind: Fault["kind"]): void {
    const caused = this.#active.get(kind);
    if (caused === undefined) return;
    this.#active.delete(kind);
    caused.untilUs = this.#context.time.nowUs();
    if (kind === "partition") this.#context.partition({});
  }
}
