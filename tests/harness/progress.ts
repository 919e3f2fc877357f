/** Stores the results of a long run, so that it can go on after an interruption. */
import { dirname } from "node:path";

export class Progress<Result> {
  /** The result of each step that is done, by its name. */
  done: Map<string, Result> = new Map();
  readonly #path: string;
  readonly #inputs: string;

  /** @param inputs Identifies what the results depend on, such as the checkout's files. */
  constructor(path: string, inputs: string) {
    this.#path = path;
    this.#inputs = inputs;
  }

  /** Takes over the stored results. Returns false if there are none for these inputs. */
  resume(): boolean {
    try {
      const { inputs, done } = JSON.parse(Deno.readTextFileSync(this.#path));
      if (inputs !== this.#inputs) return false;
      this.done = new Map(done);
      return true;
    } catch { // the file is missing or damaged
      return false;
    }
  }

  save(): void {
    const text = JSON.stringify({ inputs: this.#inputs, done: [...this.done] });
    Deno.mkdirSync(dirname(this.#path), { recursive: true });
    Deno.writeTextFileSync(`${this.#path}.new`, text);
    Deno.renameSync(`${this.#path}.new`, this.#path);
  }
}
