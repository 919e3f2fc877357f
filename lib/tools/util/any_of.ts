/** Builds a regular expression from named parts. */

/**
 * Returns a pattern that matches wherever one of the patterns does. Their own
 * flags are ignored, and their groups are numbered in order.
 */
export function anyOf(patterns: readonly RegExp[], flags = ""): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"), flags);
}
