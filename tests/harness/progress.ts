/** Stores the checks that have passed, so that an interrupted run can go on. */
import { dirname } from "node:path";

export class Progress {
  /** The number of tests in each check that has passed. */
  passed: Map<string, number> = new Map();
  readonly #path: string;
  readonly #key: string;

  /** @param key Only a run with the same key can take over the results. */
  constructor(path: string, key: string) {
    this.#path = path;
    this.#key = key;
  }

  /** Takes over the stored results. Returns false if there are none for this key. */
  resume(): boolean {
    try {
      const { key, passed } = JSON.parse(Deno.readTextFileSync(this.#path));
      if (key !== this.#key) return false;
      this.passed = new Map(passed);
      return true;
    } catch { // the file is missing or damaged
      return false;
    }
  }

  save(): void {
    const text = JSON.stringify({ key: this.#key, passed: [...this.passed] });
    Deno.mkdirSync(dirname(this.#path), { recursive: true });
    Deno.writeTextFileSync(`${this.#path}.new`, text);
    Deno.renameSync(`${this.#path}.new`, this.#path);
  }
}
