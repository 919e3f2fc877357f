/**
 * Describes the fault of a service that a leak depends on, for the verdict of
 * `gyre leaks`.
 */

/**
 * Returns the words that follow "if a service", such as "answers late".
 *
 * @param question The fault that `gyre leaks` has tried: "late" replies,
 * "repeated" replies, or else lost replies.
 */
export function describeServiceFault(question: string | undefined): string {
  if (question === "late") return "answers late";
  return question === "repeated" ? "answers twice" : "doesn't answer";
}
