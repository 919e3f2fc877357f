/** Random schedules, which reach deeper states than `explore`, but not all of them. */
import type {
  Counterexample,
  Explorable,
} from "../../../../lib/testing/sim/mod.ts";
import { Random } from "../../../../lib/util/random.ts";

interface WalkOptions {
  start: () => Explorable;
  /** The seed of the first walk. Each further walk takes the next number. */
  seed: number;
  walks?: number;
  /** The maximum number of actions in a walk. */
  length?: number;
  maxMs?: number;
}

/** Returns the number of walks, and the first schedule that leads to a problem. */
export function walk(
  { start, seed, walks = 1000, length = 500, maxMs = Infinity }: WalkOptions,
): { walks: number; counterexample: Counterexample | undefined } {
  const deadlineMs = performance.now() + maxMs;
  let count = 0;
  let counterexample: Counterexample | undefined;
  while (!counterexample && count < walks && performance.now() < deadlineMs) {
    const random = new Random(seed + count++, "walk");
    counterexample = walkOnce(start(), random, length);
  }
  return { walks: count, counterexample };
}

function walkOnce(
  system: Explorable,
  random: Random,
  length: number,
): Counterexample | undefined {
  const schedule: string[] = [];
  while (schedule.length < length) {
    const actions = system.actions();
    if (actions.length === 0) break;
    const action = random.pick(actions);
    schedule.push(action);
    try {
      system.act(action);
      const problem = system.problem();
      if (problem !== undefined) return { schedule, problem };
    } catch (error) {
      return { schedule, problem: `'${action}' throws ${error}` };
    }
  }
  return undefined;
}
