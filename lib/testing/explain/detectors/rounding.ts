/** Recognizes ids that have passed through a float. */
import type { HistoryEntry } from "../../checkers/history.ts";

/** A printed float has about this many digits before its zeros. A clock in ms has fewer. */
const FLOAT_DIGITS = 16;

/** Whether an id is too large for a float, and all such ids look like printed floats. */
export function isRounded(
  id: unknown,
  history: readonly HistoryEntry[],
): boolean {
  if (typeof id !== "bigint") return false;
  const large = history.flatMap(({ result }) =>
    typeof result === "bigint" ? `${result}` : []
  );
  return large.every((text) => `${Number(text)}` === text) &&
    large.some((text) => text.replace(/0+$/, "").length >= FLOAT_DIGITS);
}
