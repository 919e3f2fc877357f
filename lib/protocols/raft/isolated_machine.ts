/** Keeps a user's state machine apart from Raft's log and from the sessions. */
import type { AnyNode } from "../../core/node/node.ts";
import { copyJson } from "../../util/copy_json.ts";
import { describeError } from "../../util/describe_error.ts";
import { ErrorCode, isRpcError, type RpcError } from "../../util/errors.ts";
import { parseJson, stringifyJson } from "../../util/json.ts";
import { requireSync } from "../../util/require_sync.ts";
import { toJson } from "../../util/to_json.ts";
import { warnIfAsync } from "../../util/warn_if_async.ts";
import { logFailure } from "./errors.ts";
import {
  createMachineObserver,
  type LoggedCommand,
  type MachineObserver,
} from "./inspection.ts";
import type { Result, SavedSessions } from "./sessions.ts";
import type { StateMachine } from "./state_machine.ts";

/** The data of a snapshot, as JSON. */
interface SavedState {
  state: unknown;
  sessions: SavedSessions;
}

/**
 * Calls a state machine. The machine gets copies, and its results are copied, so
 * it shares no object with the replica.
 */
export class IsolatedMachine {
  readonly #node: AnyNode;
  readonly #machine: StateMachine<unknown, unknown>;
  readonly #observer: MachineObserver;
  /**
   * Set while the state is unknown, because the last `restore` has failed. The
   * machine then gives no answers and no snapshots, which could be wrong.
   */
  #restoreFailure: string | undefined;

  constructor(
    node: AnyNode,
    machine: StateMachine<unknown, unknown>,
    compactAfter: number,
  ) {
    this.#node = node;
    this.#machine = machine;
    this.#observer = createMachineObserver(
      node,
      () => this.#saveState(),
      compactAfter,
    );
  }

  /** Applies a command of the log, and returns the machine's result or error. */
  apply(logged: LoggedCommand): Result {
    return this.#observer.observeApply(
      logged,
      () => this.#captureResult("apply", logged.command),
    );
  }

  /** Answers a query with the machine's result or error. */
  read(query: unknown): Result {
    this.#observer.onRead(query);
    return this.#captureResult("read", query);
  }

  /**
   * Returns the data of a snapshot: a {@linkcode SavedState} as JSON. If the
   * machine's `save` fails, logs that and returns `undefined`.
   */
  save(sessions: SavedSessions): string | undefined {
    if (this.#restoreFailure !== undefined) return undefined;
    try {
      const state = this.#saveState();
      const stateField = state === undefined ? "" : `"state":${state},`;
      return `{${stateField}"sessions":${stringifyJson(sessions)}}`;
    } catch (error) {
      logFailure(this.#node, error);
      this.#observer.onFailure("save", error);
      return undefined;
    }
  }

  /** Restores the state in a snapshot's data, and returns the snapshot's sessions. */
  restore(data: string): SavedSessions {
    const { state, sessions }: SavedState = parseJson(data);
    const restore = () =>
      warnIfAsync(this.#machine.restore(state), "restore", this.#node);
    try {
      this.#observer.observeRestore(restore);
      this.#restoreFailure = undefined;
    } catch (error) {
      logFailure(this.#node, error);
      this.#observer.onFailure("restore", error);
      this.#restoreFailure = describeError(error);
    }
    return sessions;
  }

  #saveState(): string | undefined {
    const state = requireSync(this.#machine.save(), "save");
    return toJson(state, "save()");
  }

  /** Any error other than an `RpcError` is a bug in the machine, and is logged. */
  #captureResult(method: "apply" | "read", input: unknown): Result {
    if (this.#restoreFailure !== undefined) {
      const text = `'restore' has failed on this node: ${this.#restoreFailure}`;
      return { code: ErrorCode.crash, text };
    }
    try {
      const value = requireSync(this.#machine[method](copyJson(input)), method);
      if (method === "apply") checkIsNoCollection(value);
      return { value: copyJson(value, `${method}()`) };
    } catch (error) {
      if (isRpcError(error)) return this.#toRefusal(error);
      logFailure(this.#node, error);
      return { code: ErrorCode.crash, text: describeError(error) };
    }
  }

  /** The error's code and text reach the caller even if its details are not JSON. */
  #toRefusal({ code, message: text, details }: RpcError): Result {
    if (Object.keys(details).length === 0) return { code, text };
    try {
      return { code, text, details: copyJson(details, "details") };
    } catch (error) {
      logFailure(this.#node, error);
      return { code, text };
    }
  }
}

/** `(command) => map.set(key, value)` returns the whole map, which is rarely meant. */
function checkIsNoCollection(result: unknown): void {
  if (!(result instanceof Map || result instanceof Set)) return;
  throw new TypeError(
    `'apply' has returned a ${result.constructor.name}, which JSON turns into {}: to return nothing, put braces around its body; to return the contents, use [...value]`,
  );
}
