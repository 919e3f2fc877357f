/** Plants faults, and runs the tests that reach them. */
import type { Checkout } from "./checkout.ts";
import type { Copy, TestRun } from "./copy.ts";
import { type Fault, plant } from "./fault.ts";
import type { Test } from "./reach.ts";

/** With a fault, a test gets this multiple of its usual time, and some more. */
const TIME_FACTOR = 5;
const EXTRA_MS = 10_000;

export type Verdict =
  | { kind: "caught" | "timed out"; by: Test }
  | { kind: "survived"; tests: number }
  | { kind: "not reached" }
  /** Only a test that fails anyway might have caught it. */
  | { kind: "undecided"; by: Test };

export class Trials {
  readonly #checkout: Checkout;
  /** Whether a test passes alone, and without a fault. Only then does its failure count. */
  readonly #isSound: Map<Test, boolean> = new Map();

  constructor(checkout: Checkout) {
    this.#checkout = checkout;
  }

  /** Runs tests with a fault, in their order, until one fails. */
  async judge(
    copy: Copy,
    fault: Fault,
    tests: readonly Test[],
  ): Promise<Verdict> {
    if (tests.length === 0) return { kind: "not reached" };
    const source = plant(fault, this.#checkout.read(fault.file));
    const sources = new Map([[fault.file, source]]);
    const isUnsound = (test: Test) => this.#isSound.get(test) === false;
    let left = tests.filter((test) => !isUnsound(test));
    while (left.length > 0) {
      const { ending, lastIndex } = await runTests(copy, left, sources);
      if (ending === "passed") break;
      const [test, ...later] = left.slice(lastIndex);
      if (test && await this.#passesWithoutFault(copy, test)) {
        return { kind: ending === "failed" ? "caught" : ending, by: test };
      }
      left = later;
    }
    const unsound = tests.find(isUnsound);
    if (unsound) return { kind: "undecided", by: unsound };
    return { kind: "survived", tests: tests.length };
  }

  async #passesWithoutFault(copy: Copy, test: Test): Promise<boolean> {
    if (!this.#isSound.has(test)) {
      const { ending } = await runTests(copy, [test], new Map());
      this.#isSound.set(test, ending === "passed");
    }
    return this.#isSound.get(test) === true;
  }
}

function runTests(
  copy: Copy,
  tests: readonly Test[],
  sources: ReadonlyMap<string, string>,
): Promise<TestRun> {
  const limitMs = (index: number) =>
    TIME_FACTOR * (tests[index]?.ms ?? 0) + EXTRA_MS;
  return copy.run({ tests, stopsAtFailure: true }, sources, limitMs);
}
