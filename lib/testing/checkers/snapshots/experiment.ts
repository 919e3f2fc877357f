/** Finds a call whose result depends on how a machine has reached its state. */
import type { Result } from "../../../protocols/raft/sessions.ts";
import { isReordering, isSameResult } from "../replicas/results.ts";
import type { Call } from "./machine_record.ts";
import type { OrderJudge } from "./order_judge.ts";
import type { SpareMachine } from "./spare_machine.ts";

/**
 * A difference must recur this often. If a result is a coin toss instead, it does
 * so less than once in a million times.
 */
const REPEATS = 10;

/** Creates a new machine, and brings it to some point of the log. */
export type Preparation = () => SpareMachine;

/** A call with different results on two machines. */
export interface Difference {
  call: Call;
  expected: Result;
  actual: Result;
  /** Whether the results differ only in an order that the workload cares about. */
  isInOrder: boolean;
}

/** The results of the same calls on differently prepared machines. */
export class Experiment {
  readonly #calls: readonly Call[];
  readonly #control: Preparation;
  readonly #expected: readonly Result[];
  readonly #orderJudge: OrderJudge;

  /** @param control Prepares the machine whose results count as right. */
  constructor(
    calls: readonly Call[],
    control: Preparation,
    orderJudge: OrderJudge,
  ) {
    this.#calls = calls;
    this.#control = control;
    this.#expected = control().perform(calls);
    this.#orderJudge = orderJudge;
  }

  /**
   * Returns the first call for which a suspect always has another result than the
   * control. A result that varies by itself proves nothing, so it doesn't count.
   *
   * @param secondControl Must have the control's result in every repetition.
   */
  findDifference(
    suspect: Preparation,
    secondControl: Preparation = this.#control,
  ): Difference | undefined {
    const actual = suspect().perform(this.#calls);
    let candidates = this.#listDifferences(actual);
    for (let i = 0; i < REPEATS && candidates.size > 0; i++) {
      const expectedAgain = secondControl().perform(this.#calls);
      const actualAgain = suspect().perform(this.#calls);
      candidates = new Map(
        [...candidates].filter(([index, { expected, actual }]) =>
          isSame(expected, expectedAgain[index]) &&
          isSame(actual, actualAgain[index])
        ),
      );
    }
    const [first] = candidates.values();
    return first;
  }

  /** Returns the differences that matter, by the index of their call. */
  #listDifferences(results: readonly Result[]): Map<number, Difference> {
    const differences = new Map<number, Difference>();
    const reorderings = new Map<number, Difference>();
    for (const [index, call] of this.#calls.entries()) {
      const expected = this.#expected[index];
      const actual = results[index];
      if (!expected || !actual || isSame(expected, actual)) continue;
      const isInOrder = isReordering(expected, actual);
      const found = isInOrder ? reorderings : differences;
      found.set(index, { call, expected, actual, isInOrder });
    }
    if (differences.size > 0) return differences;
    // The last answers have the longest lists.
    for (const [index, reordering] of [...reorderings].reverse()) {
      if (reordering.call.method === "save") continue;
      const { expected, actual } = reordering;
      const isRejected = this.#orderJudge.rejects(expected, actual);
      if (isRejected) return new Map([[index, reordering]]);
    }
    return differences;
  }
}

function isSame(one: Result, other: Result | undefined): boolean {
  return other !== undefined && isSameResult(one, other);
}
