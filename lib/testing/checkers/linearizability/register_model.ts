/** Sequential models of a register. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { HistoryEntry } from "../history.ts";
import type { SequentialModel } from "./model.ts";

/**
 * A register with `read`, `write` and `cas`; the value of `cas` is `[from, to]`.
 *
 * The initial state, `null`, means that the key does not exist. The error
 * `keyDoesNotExist` is valid only in that state, and never for a `write`. The error
 * `preconditionFailed` is valid only for a `cas` whose `from` differs from the current
 * value. Operations that failed with any other error are ignored.
 */
export const registerModel: SequentialModel<unknown> = {
  initial: null,
  constrainsState: ({ code }) =>
    code === ErrorCode.keyDoesNotExist || code === ErrorCode.preconditionFailed,
  isReadOnly: ({ f, status }) => f === "read" || status === "fail",
  // Returns the next state, or `undefined` if the operation is impossible in `state`.
  step(state, entry) {
    const { f, value, result, status } = entry;
    if (status === "fail") {
      return isErrorConsistent(state, entry) ? state : undefined;
    }
    switch (f) {
      case "read":
        // A read with an unknown outcome has no result that could contradict the state.
        if (status !== "ok") return state;
        return isEqual(result, state) ? state : undefined;
      case "write":
        return value;
      case "cas": {
        const [from, to] = casArguments(entry);
        return isEqual(from, state) ? to : undefined;
      }
      default:
        throw new Error(`Cannot do '${f}' to a register: read, write or cas`);
    }
  },
};

/**
 * The register model of Knossos, Maelstrom's linearizability checker. Reads that
 * return `null` are compatible with every state. The model has no `constrainsState`,
 * so the checker drops all failed operations before it calls `step`.
 */
export const lenientRegisterModel: SequentialModel<unknown> = {
  initial: registerModel.initial,
  isReadOnly: ({ f }) => f === "read",
  step(state, entry) {
    const isEmptyRead = entry.f === "read" &&
      (entry.result === null || entry.result === undefined);
    return isEmptyRead ? state : registerModel.step(state, entry);
  },
};

/** Returns the arguments of a compare-and-set. */
function casArguments(cas: HistoryEntry): [from: unknown, to: unknown] {
  return cas.value as [unknown, unknown];
}

/**
 * Returns a read's result, or the `from` value of a `cas`. Returns `null` if the
 * node reported that the key does not exist, or if there is no such value.
 */
export function valueBefore(entry: HistoryEntry): unknown {
  if (entry.code === ErrorCode.keyDoesNotExist) return null;
  if (entry.f !== "cas") return entry.result ?? null;
  const [from = null] = casArguments(entry);
  return from;
}

/** Returns the register's value after an operation, assuming that it succeeded. */
export function valueAfter(entry: HistoryEntry): unknown {
  if (entry.f === "read") return entry.result ?? null;
  if (entry.f !== "cas") return entry.value ?? null;
  const [, to = null] = casArguments(entry);
  return to;
}

/** Whether a register in `state` could have returned a failed operation's error. */
function isErrorConsistent(state: unknown, entry: HistoryEntry): boolean {
  if (entry.code === ErrorCode.keyDoesNotExist) {
    return entry.f !== "write" && state === null;
  }
  // `constrainsState` admits only one other error, `preconditionFailed`.
  if (entry.f !== "cas") return false;
  const [from] = casArguments(entry);
  return !isEqual(from, state);
}

function isEqual(a: unknown, b: unknown): boolean {
  return canonical(a) === canonical(b);
}
