/** Collects problems by check, and converts them into findings. */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { type Problem, toFindings } from "../finding.ts";
import type { Finding } from "../history.ts";

/** The enabled checks of a history, and the problems that each has found. */
export class Checklist {
  readonly #problemsByCheck = new Map<string, Problem[]>();

  /** Enables checks. They are reported in the order in which they were first enabled. */
  enable(...checks: readonly string[]): void {
    for (const check of checks) {
      getOrInsert(this.#problemsByCheck, check, () => []);
    }
  }

  /** Records a problem. It is ignored if its check is not enabled. */
  add(check: string, problem: Problem): void {
    this.#problemsByCheck.get(check)?.push(problem);
  }

  addAll(check: string, problems: Iterable<Problem>): void {
    for (const problem of problems) this.add(check, problem);
  }

  /**
   * Returns the findings of all enabled checks. A check without problems produces a
   * passing finding with the text `passText`.
   */
  toFindings(passText: string): Finding[] {
    return [...this.#problemsByCheck].flatMap(([check, problems]) =>
      toFindings(check, problems, passText)
    );
  }
}
