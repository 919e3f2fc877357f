/** Collects problems by check, and converts them into findings. */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { type Problem, toFindings } from "../finding.ts";
import type { Finding } from "../history.ts";
import type { TransactionCheckName } from "../check_name.ts";

/** The enabled checks of a history, and the problems that each has found. */
export class Checklist {
  readonly #problemsByCheck = new Map<TransactionCheckName, Problem[]>();

  /** Enables checks. They are reported in the order in which they were first enabled. */
  enable(...checks: readonly TransactionCheckName[]): void {
    for (const check of checks) {
      getOrInsert(this.#problemsByCheck, check, () => []);
    }
  }

  /** Records a problem. It is ignored if its check is not enabled. */
  add(check: TransactionCheckName, problem: Problem): void {
    this.#problemsByCheck.get(check)?.push(problem);
  }

  addAll(check: TransactionCheckName, problems: Iterable<Problem>): void {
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
