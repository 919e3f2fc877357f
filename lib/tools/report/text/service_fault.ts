/** The condition of a leak that needs a faulty service. */

/** Continues "if a service …", for a question of `gyre leaks`. */
export function serviceFaultOf(question: string | undefined): string {
  if (question === "late") return "answers late";
  return question === "repeated" ? "answers twice" : "doesn't answer";
}
