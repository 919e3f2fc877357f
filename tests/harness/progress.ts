/** Stores the checks that have passed, so that an interrupted run can go on. */
import { dirname } from "node:path";

export class Progress {
  /** The number of tests in each check that has passed. */
  passed: Map<string, number> = new Map();
  readonly #path: string;
  readonly #snapshot: string;

  /** @param snapshot The hash of the checkout's files. The results hold only for these. */
  constructor(path: string, snapshot: string) {
    this.#path = path;
    this.#snapshot = snapshot;
  }

  /** Takes over the stored results. Returns false if there are none for this snapshot. */
  resume(): boolean {
    try {
      const { snapshot, passed } = JSON.parse(
        Deno.readTextFileSync(this.#path),
      );
      if (snapshot !== this.#snapshot) return false;
      this.passed = new Map(passed);
      return true;
    } catch { // the file is missing or damaged
      return false;
    }
  }

  save(): void {
    const text = JSON.stringify({
      snapshot: this.#snapshot,
      passed: [...this.passed],
    });
    Deno.mkdirSync(dirname(this.#path), { recursive: true });
    Deno.writeTextFileSync(`${this.#path}.new`, text);
    Deno.renameSync(`${this.#path}.new`, this.#path);
  }
}
