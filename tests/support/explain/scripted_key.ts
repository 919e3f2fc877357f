import { type Delivery, errorBody, play, type Run } from "./scripted_run.ts";

/** Adds the requests for one key to a run, with the replies that a test dictates. */
export class Key {
  readonly #run: Run;
  readonly #key: unknown;
  readonly #store: string;

  constructor(run: Run, key: unknown = "k", store = "seq-kv") {
    this.#run = run;
    this.#key = key;
    this.#store = store;
  }

  /** Without a value, the key doesn't exist. */
  read(node: string, value?: unknown, delivery?: Delivery): this {
    const reply = value === undefined ? errorBody(20) : { value };
    return this.#call(node, { type: "read" }, reply, delivery);
  }

  write(node: string, value: unknown): this {
    return this.#call(node, { type: "write", value });
  }

  cas(node: string, from: unknown, to: unknown, reply?: object): this {
    return this.#call(node, { type: "cas", from, to }, reply);
  }

  #call(
    node: string,
    fields: object,
    reply?: object,
    delivery?: Delivery,
  ): this {
    const request = this.#run.ask(node, this.#store, {
      key: this.#key,
      ...fields,
    });
    this.#run.reply(request, reply, delivery);
    return this;
  }
}

/** The reply to a `cas` whose `from` is wrong. */
export const CONFLICT = errorBody(22);

/** Some steps of a run that uses a key. */
export type KeyScript = (key: Key, run: Run) => unknown;

/** Returns a new run with some steps on the key "k". */
export function playOnKey(script: KeyScript, store?: string): Run {
  return play((run) => script(new Key(run, "k", store), run));
}
