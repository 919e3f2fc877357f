/** The linearizability checker. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** The behaviour of an object when operations happen one after the other. */
export interface SequentialModel<State> {
  /** The initial state. */
  initial: State;
  /**
   * Applies an operation.
   *
   * @param state The state before the operation.
   * @param entry The operation. Its result counts only if its status is "ok".
   * @returns The state after it, or `undefined` if the result is impossible in this state.
   */
  step(state: State, entry: HistoryEntry): State | undefined;
  /**
   * Whether a failed operation is possible only in some states, such as a read of
   * a key that does not exist. The checker then passes it to
   * {@linkcode SequentialModel.step}. By default it ignores failed operations.
   *
   * @param entry An operation with status "fail".
   */
  constrainsState?(entry: HistoryEntry): boolean;
  /**
   * Whether an operation never changes the state. This makes the search much
   * shorter. By default any operation may change it.
   */
  isReadOnly?(entry: HistoryEntry): boolean;
  /**
   * The old name of {@linkcode SequentialModel.constrainsState}.
   *
   * @deprecated Use `constrainsState`.
   * @param entry An operation with status "fail".
   */
  tells?(entry: HistoryEntry): boolean;
  /**
   * The old name of {@linkcode SequentialModel.isReadOnly}.
   *
   * @deprecated Use `isReadOnly`.
   */
  looks?(entry: HistoryEntry): boolean;
}

/** The result of a search. */
export interface LinearizabilityResult {
  /** "unknown" if the search reached its limit. */
  outcome: Finding["outcome"];
  /** The number of steps of the search. */
  steps: number;
  /** The operation that the best order could not include. */
  stuckAt: HistoryEntry | undefined;
}

/** The start or end of an operation, in a doubly linked list ordered by time. */
interface Moment {
  entry: HistoryEntry;
  /** The operation's end; `undefined` if this is the end. */
  end: Moment | undefined;
  /** The operation's number in the search. */
  number: number;
  time: number;
  previous: Moment | undefined;
  next: Moment | undefined;
}

/**
 * Checks whether operations could have happened one after the other, each between
 * its request and its reply, with the results that they had. This is the search of
 * Wing and Gong ("Testing and verifying concurrent objects", 1993) with Lowe's
 * just-in-time linearization and cache of configurations ("Testing for
 * linearizability", 2017), in the layout of Porcupine.
 *
 * Failed operations are ignored unless they constrain the state. Operations with an
 * unknown outcome may have happened at any time after the request, or never.
 * Operations that only touch in time are concurrent.
 *
 * @example
 * ```ts
 * import { isLinearizable, registerModel } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const entry = (f: string, invokedAt: number, completedAt: number, value: unknown) => ({
 *   index: 0, process: "c1", node: "n1", status: "ok" as const, final: false,
 *   f, invokedAt, completedAt, value, result: value,
 * });
 * const write = entry("write", 0, 10, 1);
 * const { outcome } = isLinearizable([write, entry("read", 5, 7, 1)], registerModel);
 * assertEquals(outcome, "pass");
 * const stale = isLinearizable([write, entry("read", 11, 12, 2)], registerModel);
 * assertEquals(stale.outcome, "fail");
 * ```
 *
 * @param history The operations on one object.
 * @param model The object's behaviour.
 * @param maxSteps The maximum number of steps; then the outcome is "unknown".
 */
export function isLinearizable<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  maxSteps = 1_000_000,
): LinearizabilityResult {
  const relevant = history.filter((entry) =>
    entry.status !== "fail" ||
    (model.tells?.(entry) ?? model.constrainsState?.(entry))
  );
  let steps = 0;
  for (let attempt = 0;; attempt++) {
    const order = ORDERS[attempt % ORDERS.length]!;
    const limit = FIRST_LIMIT * 10 ** Math.floor(attempt / ORDERS.length);
    const most = Math.min(limit, maxSteps - steps);
    const result = search(relevant, model, order, most);
    steps += result.steps;
    if (result.outcome !== "unknown" || steps >= maxSteps) {
      return { ...result, steps };
    }
  }
}

/** The order in which the search tries the possible next operations. */
type Order = (a: Moment, b: Moment) => number;

/**
 * The orders: by start, and by end. The second tries operations with an unknown
 * outcome last. One order may need millions of steps where the other needs
 * hundreds, so the search alternates between them, with increasing limits.
 */
const ORDERS: readonly Order[] = [
  () => 0,
  (a, b) => {
    const [endOfA, endOfB] = [a.end!.time, b.end!.time];
    return endOfA === endOfB ? 0 : endOfA < endOfB ? -1 : 1;
  },
];
const FIRST_LIMIT = 1000;

function search<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  order: Order,
  maxSteps: number,
): LinearizabilityResult {
  const head = momentsOf(history);
  const linearized = new Uint32Array(Math.ceil(history.length / 32));
  const seen = new Set<string>();
  const path: Choice<State>[] = [];
  let choice = choiceAt(head, model.initial, model, order);
  let furthest = -1;
  let stuckAt: HistoryEntry | undefined;
  for (let steps = 0;; steps++) {
    // Only operations with an unknown outcome are left. They need not have happened.
    if (choice.first === undefined) {
      return { outcome: "pass", steps, stuckAt: undefined };
    }
    if (steps >= maxSteps) return { outcome: "unknown", steps, stuckAt };
    const moment = choice.candidates[choice.tried++];
    if (moment !== undefined) {
      const after = model.step(choice.state, moment.entry);
      if (after === undefined) continue;
      flip(linearized, moment.number);
      const configuration = `${linearized.join()} ${canonical(after)}`;
      if (seen.has(configuration)) {
        flip(linearized, moment.number);
        continue;
      }
      seen.add(configuration);
      path.push(choice);
      lift(moment);
      choice = choiceAt(head, after, model, order);
      continue;
    }
    if (path.length > furthest) {
      furthest = path.length;
      stuckAt = choice.first;
    }
    const last = path.pop();
    if (last === undefined) return { outcome: "fail", steps, stuckAt };
    const taken = last.candidates[last.tried - 1]!;
    flip(linearized, taken.number);
    unlift(taken);
    choice = last;
  }
}

/** A point of the search, with the operations that may have happened next. */
interface Choice<State> {
  state: State;
  /** The remaining operation that ended first; `undefined` if only unknown outcomes remain. */
  first: HistoryEntry | undefined;
  /** The remaining operations that had started by then, in the order to try them. */
  candidates: Moment[];
  /** The number of candidates that were tried. */
  tried: number;
}

function choiceAt<State>(
  head: Moment,
  state: State,
  model: SequentialModel<State>,
  order: Order,
): Choice<State> {
  let candidates: Moment[] = [];
  let moment = head.next;
  for (; moment?.end !== undefined; moment = moment.next) {
    candidates.push(moment);
  }
  // If a read-only operation is possible now, it is the best choice.
  const look = candidates.find(({ entry }) =>
    (model.looks?.(entry) ?? model.isReadOnly?.(entry)) &&
    model.step(state, entry) !== undefined
  );
  candidates = look ? [look] : candidates.sort(order);
  const first = moment && moment.time < Infinity ? moment.entry : undefined;
  return { state, first, candidates, tried: 0 };
}

/** Returns the head of a list of the operations' starts and ends, ordered by time, with starts before ends at the same time. */
function momentsOf(history: readonly HistoryEntry[]): Moment {
  const moments: Moment[] = [];
  history.forEach((entry, number) => {
    const common = { entry, number, previous: undefined, next: undefined };
    const time = entry.status === "info" ? Infinity : entry.completedAt;
    const end: Moment = { ...common, end: undefined, time };
    moments.push({ ...common, end, time: entry.invokedAt }, end);
  });
  moments.sort((a, b) =>
    a.time === b.time
      ? Number(a.end === undefined) - Number(b.end === undefined)
      : a.time - b.time
  );
  const head = { time: -1, next: moments[0] } as Moment;
  moments.forEach((moment, i) => {
    moment.previous = moments[i - 1] ?? head;
    moment.next = moments[i + 1];
  });
  return head;
}

function flip(bits: Uint32Array, number: number): void {
  bits[number >>> 5]! ^= 1 << (number & 31);
}

/** Removes an operation from the list. */
function lift(moment: Moment): void {
  for (const one of [moment, moment.end!]) {
    if (one.previous) one.previous.next = one.next;
    if (one.next) one.next.previous = one.previous;
  }
}

/** Restores a removed operation. */
function unlift(moment: Moment): void {
  for (const one of [moment.end!, moment]) {
    if (one.previous) one.previous.next = one;
    if (one.next) one.next.previous = one;
  }
}

/**
 * A register with `read`, `write` and `cas`; the value of `cas` is `[from, to]`.
 * The initial value `null` means that the key does not exist. Error 20 is possible
 * only if the key does not exist, and error 22 only if a `cas` does not match.
 */
export const registerModel: SequentialModel<unknown> = {
  initial: null,
  constrainsState: ({ code }) =>
    code === ErrorCode.keyDoesNotExist || code === ErrorCode.preconditionFailed,
  isReadOnly: ({ f, status }) => f === "read" || status === "fail",
  step(state, { f, value, result, status, code }) {
    if (status === "fail") {
      const refusable = code === ErrorCode.keyDoesNotExist
        ? f !== "write" && state === null
        : f === "cas" &&
          canonical((value as [unknown, unknown])[0]) !== canonical(state);
      return refusable ? state : undefined;
    }
    switch (f) {
      case "read":
        return status !== "ok" || canonical(result) === canonical(state)
          ? state
          : undefined;
      case "write":
        return value;
      case "cas": {
        const [from, to] = value as [unknown, unknown];
        return canonical(from) === canonical(state) ? to : undefined;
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

/** Knossos' register: refusals, and reads that return `null`, are compatible with every state. */
const lenientRegisterModel: SequentialModel<unknown> = {
  initial: registerModel.initial,
  isReadOnly: ({ f }) => f === "read",
  step: (state, entry) =>
    entry.f === "read" && (entry.result ?? null) === null
      ? state
      : registerModel.step(state, entry),
};

/** Options of {@linkcode checkRegisters}. */
export interface RegistersOptions {
  /**
   * Whether refusals and reads of `null` must be correct, too: error 20 and `null`
   * only for a key that doesn't exist, error 22 only for another value. Maelstrom
   * doesn't check this.
   *
   * @default {false}
   */
  checkRefusals?: boolean;
}

/**
 * Checks that a history of registers, one for each key, is linearizable. As in
 * Maelstrom, an operation that was refused did not happen, and a read that
 * returns `null` is compatible with any value.
 *
 * @param history Operations `read`, `write` and `cas`.
 * @param maxSteps The maximum number of search steps per key. Beyond it, the outcome is "unknown".
 * @param options Whether to check more than Maelstrom does.
 */
export function checkRegisters(
  history: readonly HistoryEntry[],
  maxSteps = 1_000_000,
  options: RegistersOptions = {},
): Finding[] {
  const check = "linearizable";
  const model = options.checkRefusals ? registerModel : lenientRegisterModel;
  if (history.length === 0) {
    return [undecided(check, "no operations")];
  }
  // A read without a result constrains nothing, and would only widen the search.
  const kept = history.filter(({ f, status }) =>
    f !== "read" || status !== "info"
  );
  const keys = groupBy(kept, ({ key }) => canonical(key));
  return [...keys].map(([key, entries]) => {
    const { outcome, steps, stuckAt } = isLinearizable(
      entries,
      model,
      maxSteps,
    );
    const all = `${entries.length} operations`;
    if (outcome === "pass") {
      return { check, outcome, text: `key ${key}: ${all} in ${steps} steps` };
    }
    const facts = { keys: [entries[0]!.key] };
    if (outcome === "unknown") {
      const text =
        `key ${key}: nothing found in ${steps} steps, the limit 'maxSteps'`;
      return { ...undecided(check, text), ...facts };
    }
    const text = `key ${key}: no order explains its ${all}; none got past ${
      describe(stuckAt!)
    }`;
    const conflict = conflictOf(stuckAt!, entries);
    const values = conflict.map((one) =>
      one === stuckAt ? requiredBy(one) : leftBy(one)
    );
    return {
      check,
      outcome,
      ...problem("not-linearizable", conflict, text, { ...facts, values }),
    };
  });
}

/** Returns the value that a read or `cas` must have found in its register. */
function requiredBy({ f, value, result, code }: HistoryEntry): unknown {
  if (code === ErrorCode.keyDoesNotExist) return null;
  return (f === "cas" ? (value as unknown[])[0] : result) ?? null;
}

/** Returns the register's value after an operation that succeeded. */
function leftBy({ f, value, result }: HistoryEntry): unknown {
  return (f === "cas"
    ? (value as unknown[])[1]
    : f === "read"
    ? result
    : value) ?? null;
}

/**
 * Returns up to three operations that show a conflict: the one that no order
 * includes, the latest one that had left a contradictory value before, and the
 * latest one that may have stored the value that the first requires.
 */
function conflictOf(
  stuck: HistoryEntry,
  entries: readonly HistoryEntry[],
): HistoryEntry[] {
  const required = canonical(requiredBy(stuck));
  // This refusal claims that the register had any other value.
  const isRefusal = stuck.code === ErrorCode.preconditionFailed;
  const fits = (one: HistoryEntry) =>
    (canonical(leftBy(one)) === required) !== isRefusal;
  const sorted = entries.toSorted((a, b) => a.invokedAt - b.invokedAt);
  const before = sorted.findLast((one) =>
    one.status === "ok" && one.completedAt < stuck.invokedAt &&
    leftBy(one) !== null && !fits(one)
  );
  const source = sorted.findLast((one) =>
    one !== stuck && one.f !== "read" && one.status !== "fail" &&
    one.invokedAt <= stuck.completedAt && fits(one)
  );
  return [stuck, before, source].filter((one) => one !== undefined);
}

function describe(
  { index, f, value, result, status, error }: HistoryEntry,
): string {
  const what = f === "read" && status === "ok" ? result : value;
  return `operation ${index}, ${f}${
    what === undefined ? "" : ` ${canonical(what)}`
  }${status === "fail" ? `, refused with ${error}` : ""}`;
}
