/** A state machine for experiments, which belongs to no cluster. */
import type { AnyNode } from "../../../core/node/node.ts";
import {
  type InspectedMachine,
  machineOf,
  observeMachine,
} from "../../../protocols/raft/inspection.ts";
import type { Result } from "../../../protocols/raft/sessions.ts";
import { describeError } from "../../../util/describe_error.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { parseJson } from "../../../util/json.ts";
import type { Call } from "./machine_record.ts";

/** Creates and initializes a node. Calls `prepare` before the user's `setUp`. */
export type CreateSpareNode = (prepare: (node: AnyNode) => void) => AnyNode;

/** An error in a machine's `save` or `restore`. */
export class MethodFailure extends Error {
  readonly method: "save" | "restore";

  constructor(method: "save" | "restore", cause: unknown) {
    super(describeError(cause));
    this.method = method;
  }
}

/** A new node has no state machine. The message says why. */
export class NoMachine extends Error {}

/** The state machine of a new node whose replica never runs. */
export class SpareMachine {
  readonly #machine: InspectedMachine;

  /** @throws {NoMachine} The node has no replica after `init`. */
  constructor(createNode: CreateSpareNode) {
    const machine = machineOf(createNode(throwFailures));
    if (machine === undefined) {
      throw new NoMachine("'setUp' and 'init' alone don't create the replica");
    }
    this.#machine = machine;
  }

  /** Makes the calls in order, and returns their results or errors. */
  perform(calls: readonly Call[]): Result[] {
    return calls.map((call) => {
      if (call.method === "apply") return this.#machine.apply(call.logged);
      if (call.method === "read") return this.#machine.read(call.query);
      return this.readState();
    });
  }

  /** Returns the result or the error of `save`. */
  readState(): Result {
    try {
      return { value: stateIn(this.save()) };
    } catch (error) {
      if (!(error instanceof MethodFailure)) throw error;
      return { code: ErrorCode.crash, text: error.message };
    }
  }

  /**
   * Returns the data of a snapshot.
   *
   * @throws {MethodFailure} The machine's `save` fails.
   */
  save(): string {
    return this.#machine.save([]) ?? "{}";
  }

  /** @throws {MethodFailure} The machine's `restore` fails. */
  restore(snapshot: string): void {
    this.#machine.restore(snapshot);
  }
}

/** Returns the machine's state in the data of a snapshot. */
export function stateIn(snapshot: string): unknown {
  return parseJson(snapshot).state;
}

function throwFailures(node: AnyNode): void {
  observeMachine(node, () => ({
    observeApply: (_logged, apply) => apply(),
    observeRestore: (restore) => restore(),
    onRead() {},
    onFailure(method, error) {
      throw new MethodFailure(method, error);
    },
  }));
}
