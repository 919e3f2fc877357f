/** Holds back the input of a node that is starting. */
import { isClient } from "../../testing/explain/messages/message.ts";

/**
 * A node gets `init` first, and its peers' messages only once it has printed a line.
 * Maelstrom's own libraries handle lines concurrently, and break if one overtakes `init`.
 */
export class StartGate {
  readonly #send: (line: string) => void;
  /** The lines that wait; `undefined` once all may pass. */
  #waiting: string[] | undefined = [];

  constructor(send: (line: string) => void) {
    this.#send = send;
  }

  write(line: string, src: string): void {
    if (this.#waiting === undefined || isClient(src)) this.#send(line);
    else this.#waiting.push(line);
  }

  get firstWaiting(): string | undefined {
    return this.#waiting?.[0];
  }

  open(): void {
    this.#waiting?.forEach(this.#send);
    this.#waiting = undefined;
  }
}
