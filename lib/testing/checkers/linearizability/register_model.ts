/** Sequential models of a register. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { HistoryEntry } from "../history.ts";
import type { SequentialModel } from "./model.ts";

/**
 * A register with `read`, `write` and `cas`; the value of `cas` is `[from, to]`.
 * The initial value `null` means that the key does not exist. Only then is the
 * error `keyDoesNotExist` possible, and `preconditionFailed` only if a `cas` does
 * not match.
 */
export const registerModel: SequentialModel<unknown> = {
  initial: null,
  constrainsState: ({ code }) =>
    code === ErrorCode.keyDoesNotExist || code === ErrorCode.preconditionFailed,
  isReadOnly: ({ f, status }) => f === "read" || status === "fail",
  step(state, entry) {
    const { f, value, result, status } = entry;
    if (status === "fail") {
      return isRefusalRight(state, entry) ? state : undefined;
    }
    switch (f) {
      case "read":
        return status !== "ok" || isEqual(result, state) ? state : undefined;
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

// The deprecated names. They are not enumerable: `{ ...registerModel, isReadOnly }`
// must not copy them, as they take precedence.
Object.defineProperties(registerModel, {
  tells: { value: registerModel.constrainsState },
  looks: { value: registerModel.isReadOnly },
});

/**
 * The register of Knossos, the checker that Maelstrom uses. Refusals, and reads that
 * return `null`, are compatible with every state.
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
export function casArguments(cas: HistoryEntry): [from: unknown, to: unknown] {
  return cas.value as [unknown, unknown];
}

function isRefusalRight(state: unknown, entry: HistoryEntry): boolean {
  if (entry.code === ErrorCode.keyDoesNotExist) {
    return entry.f !== "write" && state === null;
  }
  if (entry.f !== "cas") return false;
  const [from] = casArguments(entry);
  return !isEqual(from, state);
}

function isEqual(a: unknown, b: unknown): boolean {
  return canonical(a) === canonical(b);
}
