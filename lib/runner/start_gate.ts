/** Holds back the input of a node that is starting. */
import { isClient } from "../explain/traffic.ts";

/**
 * A node gets `init` first, and its peers' messages only once it has printed a line.
 * Maelstrom's own libraries handle lines concurrently, and break if one overtakes `init`.
 */
export class StartGate {
  readonly #send: (line: string) => void;
  /** The waiting lines of clients, and those of all others; `undefined` once they may pass. */
  #ofClients: string[] | undefined = [];
  #ofOthers: string[] | undefined = [];

  constructor(send: (line: string) => void) {
    this.#send = send;
  }

  write(line: string, src: string): void {
    const waiting = isClient(src) ? this.#ofClients : this.#ofOthers;
    if (waiting === undefined) this.#send(line);
    else waiting.push(line);
  }

  openToClients(): void {
    this.#ofClients?.forEach(this.#send);
    this.#ofClients = undefined;
  }

  /** The first line of another node that waits. */
  get firstOfOthers(): string | undefined {
    return this.#ofOthers?.[0];
  }

  openToOthers(): void {
    this.#ofOthers?.forEach(this.#send);
    this.#ofOthers = undefined;
  }
}
