/** Plays the plan of an election run with a test's network and clients. */
import type { Message } from "../../core/rpc/message.ts";
import { Chase } from "../../testing/elections/chase.ts";
import type { Leadership } from "../../testing/elections/leader_watch.ts";
import type {
  ElectionPlan,
  RequestStep,
} from "../../testing/elections/plan.ts";
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import type { WriteOnceOperations } from "../../testing/maelstrom/test_workload.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type { Load } from "./load.ts";
import type { CausedFault, NemesisTarget } from "./nemesis.ts";
import { dropsOf } from "./scripted_nemesis.ts";

/** The parts of a test that {@linkcode ForcedElections} needs. */
export interface ElectionContext extends Pick<NemesisTarget, "partition"> {
  time: Scheduler;
  nodeIds: readonly string[];
  operations: WriteOnceOperations;
  /** The test's faults so far, to which this adds its own. */
  faults: CausedFault[];
  send: Load["sendTo"];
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
    const { time, nodeIds, operations } = context;
    this.#context = context;
    this.#chase = new Chase(plan, {
      time,
      nodeIds,
      begin: (fault) => this.#begin(fault),
      end: (kind) => this.#end(kind),
      request: (step, node, onEnded) => {
        const operation = operations[step.kind](step.key);
        const index = context.send(node, operation, onEnded);
        if (index !== undefined) this.origins.set(index, step);
      },
    });
  }

  get leadership(): Leadership {
    return this.#chase.leadership;
  }

  /** Plays the plan. Its faults have ended when this resolves. */
  play(): Promise<void> {
    return new Promise((resolve) => this.#chase.start(resolve));
  }

  /** Calls `deliver` when a message is to arrive. Only those between two nodes wait. */
  route({ src, dest, body }: Message, deliver: () => void): void {
    this.#chase.route({ src, dest, type: typeLabelOf(body) }, deliver);
  }

  #begin(fault: Fault): void {
    const { time, faults, partition } = this.#context;
    const caused: CausedFault = {
      kind: fault.kind,
      fromUs: time.nowUs(),
      untilUs: Infinity,
      nodes: [],
      drops: dropsOf(fault),
      scripted: fault,
    };
    faults.push(caused);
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
