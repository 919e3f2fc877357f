/** Plants faults, and runs the tests that reach them. */
import type { Checkout } from "./checkout.ts";
import type { Copy } from "./copy.ts";
import { type Fault, plant } from "./fault.ts";
import type { Test } from "./reach.ts";

/** With a fault, a test gets this multiple of its usual time, and some more. */
const TIME_FACTOR = 5;
const EXTRA_MS = 10_000;

interface Failure {
  kind: "caught" | "timed out";
  by: Test;
}

export type Verdict =
  | Failure
  | { kind: "survived"; tests: number }
  | { kind: "not reached" }
  /** Only a test that fails anyway might have caught it. */
  | { kind: "undecided"; by: Test };

export class Trials {
  readonly #checkout: Checkout;
  /** The tests that have failed without a fault. They don't run again. */
  readonly #unsound: Set<Test> = new Set();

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
    for (;;) {
      const sound = tests.filter((test) => !this.#unsound.has(test));
      const failure = await firstFailure(copy, sound, sources);
      if (!failure) break;
      // It counts only if the same tests pass without the fault, in the same order.
      const ran = sound.slice(0, sound.indexOf(failure.by) + 1);
      const control = await firstFailure(copy, ran, new Map());
      if (!control) return failure;
      this.#unsound.add(control.by);
    }
    const unsound = tests.find((test) => this.#unsound.has(test));
    if (unsound) return { kind: "undecided", by: unsound };
    return { kind: "survived", tests: tests.length };
  }
}

async function firstFailure(
  copy: Copy,
  tests: readonly Test[],
  sources: ReadonlyMap<string, string>,
): Promise<Failure | undefined> {
  if (tests.length === 0) return undefined;
  const limitMs = (index: number) =>
    TIME_FACTOR * (tests[index]?.ms ?? 0) + EXTRA_MS;
  const plan = { tests, stopsAtFailure: true };
  const { ending, lastIndex } = await copy.run(plan, sources, limitMs);
  const by = tests[lastIndex];
  if (ending === "passed" || !by) return undefined;
  return { kind: ending === "failed" ? "caught" : ending, by };
}
