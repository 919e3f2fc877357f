/**
 * The two forms of the tests. The short one has fewer seeds, and always the same
 * ones. `GYRE_FORM=full` chooses the full one, as `.ci/run --all` does.
 */
import { variable } from "./permissions.ts";

export const isFull: boolean = variable("GYRE_FORM") === "full";

/** Returns the value for this run's form, such as a number of seeds. */
export function byForm<T>(short: T, full: T): T {
  return isFull ? full : short;
}

/** The seed of randomized tests. A failure prints it, and `GYRE_SEED` repeats it. */
export const seed: number = Number(
  variable("GYRE_SEED") ?? byForm(1, Math.floor(Math.random() * 2 ** 31)),
);

/**
 * Returns all cases in the full form, and else every nth one.
 *
 * @param turn Chooses the first case. With n turns in a row, each case occurs once.
 */
export function everyNth<T>(
  n: number,
  cases: readonly T[],
  turn = 0,
): readonly T[] {
  return byForm(cases.filter((_, i) => i % n === turn % n), cases);
}

/** Makes `gyre sim` in this thread begin with {@linkcode seed} instead of a random one. Returns a function that undoes this. */
export function fixFirstSeed(): () => void {
  const { getRandomValues } = crypto;
  const fill = (array: Uint32Array<ArrayBuffer>) =>
    array instanceof Uint32Array
      ? array.fill(seed)
      : getRandomValues.call(crypto, array);
  Object.assign(crypto, { getRandomValues: fill });
  return () => crypto.getRandomValues = getRandomValues;
}
