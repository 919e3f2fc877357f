/** The operations that a failed check of a register names must themselves be impossible. */
import { assert, assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import { checkRegisters } from "../../../../lib/testing/checkers/linearizability.ts";
import {
  entriesOf,
  makesClaim,
  mayHaveWritten,
  toAccesses,
} from "../../../../lib/testing/checkers/linearizability/register_access.ts";
import { areImpossible } from "../../../../lib/testing/checkers/linearizability/register_sweep.ts";
import { Random } from "../../../../lib/util/random.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import fc from "../../../support/fast_check.ts";

interface Shape {
  length: number;
  /** The number of different values. */
  values: number;
  /** The share of the operations that get no reply. */
  silence: number;
  /** The longest time between a request and its effect, or its effect and its reply. */
  slackMs: number;
}

/** Plays a register that sometimes returns to an earlier value. */
function playRegister(seed: number, shape: Shape): HistoryEntry[] {
  const random = new Random(seed, "register");
  const past: (number | null)[] = [null];
  const apply = (): Step => {
    const [current, next] = [past.at(-1), random.int(shape.values)];
    const f = random.pick(["read", "read", "write", "cas"]);
    if (f === "read") return { f, result: current };
    const from = random.chance(0.7) ? current ?? 0 : random.int(shape.values);
    const value = f === "cas" ? [from, next] : next;
    if (f === "cas" && from !== current) {
      return { f, value, status: "fail", code: current === null ? 20 : 22 };
    }
    past.push(next);
    return { f, value };
  };
  return historyOf(Array.from({ length: shape.length }, (_, i): Step => {
    if (random.chance(2 / shape.length)) past.push(random.pick(past.slice(-4)));
    const step = {
      ...apply(),
      key: 7,
      invokedAt: i - random.int(shape.slackMs),
    };
    if (!random.chance(shape.silence)) {
      return { ...step, completedAt: i + random.int(shape.slackMs) };
    }
    const { f, value, key, invokedAt } = step;
    return { f, value, key, invokedAt, status: "info" };
  }));
}

function check(history: readonly HistoryEntry[], checkRefusals: boolean) {
  return checkRegisters(history, undefined, { checkRefusals })[0]!;
}

function writtenBy({ f, value, status }: HistoryEntry): unknown {
  if (f === "read" || status === "fail") return undefined;
  return f === "cas" ? (value as unknown[])[1] : value;
}

function foundBy({ f, value, result, status }: HistoryEntry): unknown {
  if (f === "write" || status === "fail") return undefined;
  return f === "cas" ? (value as unknown[])[0] : result;
}

/**
 * Gives each shown operation that found a value a write of it at the same
 * time, if the run has such a write and none is shown. A reader would assume one.
 */
function withAssumedWrites(
  shown: readonly HistoryEntry[],
  history: readonly HistoryEntry[],
): HistoryEntry[] {
  const ends = shown.map(({ completedAt }) => completedAt);
  const lastMs = Math.max(...ends.filter(Number.isFinite));
  const assumed = shown.filter((user) => {
    const explains = (entry: HistoryEntry) =>
      entry !== user && writtenBy(entry) === foundBy(user) &&
      entry.invokedAt <= Math.min(user.completedAt, lastMs);
    return foundBy(user) != null && history.some(explains) &&
      !shown.some(explains);
  }).map((user): HistoryEntry => ({
    ...user,
    f: "write",
    value: foundBy(user),
  }));
  return [...shown, ...assumed];
}

const SHAPE = fc.record({
  length: fc.integer({ min: 4, max: 24 }),
  values: fc.constantFrom(2, 3, 5, 1000),
  silence: fc.constantFrom(0, 0.1, 0.3),
  slackMs: fc.constantFrom(1, 3, 5),
});

Deno.test("the named operations are impossible, and not for lack of a write", async () => {
  const kinds = new Set<string | undefined>();
  const isConvincing = (seed: number, shape: Shape, checkRefusals: boolean) => {
    const history = playRegister(seed, shape);
    const { outcome, operations = [], proof } = check(history, checkRefusals);
    if (outcome !== "fail") return;
    kinds.add(proof);
    const isShown = ({ index }: HistoryEntry) => operations.includes(index);
    const shown = history.filter(isShown);
    const allWrites = history.filter((entry) =>
      isShown(entry) || writtenBy(entry) !== undefined
    );
    for (const ops of [shown, allWrites, withAssumedWrites(shown, history)]) {
      assertEquals(check(ops, checkRefusals).outcome, "fail");
    }
  };
  await fc.assert(fc.property(fc.nat(), SHAPE, fc.boolean(), isConvincing), {
    numRuns: 2000,
  });
  assert(kinds.has(undefined) && kinds.has("revived-value"));
});

/** Returns all subsets of some items. */
function subsetsOf<Item>([first, ...rest]: readonly Item[]): Item[][] {
  if (first === undefined) return [[]];
  return subsetsOf(rest).flatMap((subset) => [subset, [first, ...subset]]);
}

Deno.test("the sweep agrees with the checker, for each choice of the optional writes", async () => {
  const agrees = (seed: number, shape: Shape, helperCount: number) => {
    const accesses = toAccesses(playRegister(seed, shape))
      .filter((access) => mayHaveWritten(access) || makesClaim(access, true));
    const helpers = new Random(seed, "helpers")
      .shuffle(accesses.filter(mayHaveWritten)).slice(0, helperCount);
    const required = accesses.filter((access) => !helpers.includes(access));
    const writes = helpers.map(({ entry }) => ({
      ...entry,
      f: "write",
      value: writtenBy(entry),
    }));
    const fails = subsetsOf(writes).every((chosen) =>
      check([...entriesOf(required), ...chosen], true).outcome === "fail"
    );
    assertEquals(areImpossible(required, helpers, { states: Infinity }), fails);
    assert(!areImpossible(required, helpers, { states: 0 }));
  };
  await fc.assert(fc.property(fc.nat(), SHAPE, fc.nat(3), agrees), {
    numRuns: 1000,
  });
});

const write = (value: number, more?: Partial<Step>): Step => ({
  f: "write",
  key: 7,
  value,
  ...more,
});
const read = (result: number): Step => ({ f: "read", key: 7, result });
const UNKNOWN = { status: "info" } as const;
const named = (...steps: Step[]) => check(historyOf(steps), true).operations;

Deno.test("a conflict has each unanswered write that could explain one of its reads", () => {
  const [first, second] = [write(1, UNKNOWN), write(1, UNKNOWN)];
  const rounds = [read(1), write(2), read(1), write(3), read(1)];
  assertEquals(named(write(9), read(9), first, second, ...rounds), [
    8,
    7,
    6,
    5,
    4,
    3,
    2,
  ]);
});

Deno.test("a conflict in a long history stays small", () => {
  const routine = Array.from({ length: 500 }, (_, i) => i % 3 + 10)
    .flatMap((value) => [write(value), read(value)]);
  const open = [write(1, UNKNOWN), write(1, UNKNOWN)];
  const end = [read(1), write(2), read(1), write(3), read(1)];
  const operations = named(...open, ...routine, ...end, ...routine);
  assertEquals(operations, [1006, 1005, 1004, 1003, 1002, 1, 0]);
});

Deno.test("a revived value needs the operation that replaced its older writes", () => {
  const twice = [write(1, UNKNOWN), read(1), write(2), read(1)];
  assertEquals(named(...twice), [3, 2, 0, 1]);
  assertEquals(named(write(1), write(3), ...twice), [5, 4, 2, 3, 1]);
  // The first read may have found the older write.
  assertEquals(named(write(1), ...twice), undefined);
});

Deno.test("a write with an unknown outcome stays open after its error", () => {
  const failed = write(1, { ...UNKNOWN, code: 0, completedAt: 1 });
  assertEquals(named(failed, write(2), read(1), write(3), read(1)), [
    4,
    3,
    0,
    2,
  ]);
});
