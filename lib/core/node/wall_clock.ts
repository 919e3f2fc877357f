/** Warns of deadlines that come from `Date.now()` instead of the node's clock. */
import { mistakeLoggerOf } from "../../util/mistakes.ts";

/** `Date.now()` in 2001. */
const MIN_DATE_MS = 1e12;
/**
 * `Date.now()` in 2286. A later deadline, such as `Number.MAX_SAFE_INTEGER`,
 * means "no deadline".
 */
const MAX_DATE_MS = 1e13;

/**
 * Logs a warning, once per node, if a deadline looks like a Unix timestamp. This is
 * not an error, because the program's other timeouts still apply.
 */
export function warnOfWallClock(
  node: { now(): number },
  deadline: number | undefined,
): void {
  if (typeof deadline !== "number") return;
  const looksLikeDate = deadline >= MIN_DATE_MS && deadline < MAX_DATE_MS;
  if (!looksLikeDate) return;
  // A Unix timestamp is valid if the node's own clock is `Date.now()`.
  if (deadline - node.now() < MIN_DATE_MS) return;
  mistakeLoggerOf(node).warn(
    "wall clock",
    `the deadline ${deadline} has no effect, as it is decades away on the node's clock: use node.now() + 500, not Date.now() + 500`,
  );
}
