/** Holds back the input of a node that is starting. */
import { isClient } from "../../testing/causes/messages/message.ts";

/**
 * Lets clients' messages, such as `init`, pass at once, but holds back all
 * others until the node has printed a line. Maelstrom's own libraries handle
 * lines concurrently, and break if a peer's message overtakes `init`.
 */
export class StartGate {
  readonly #send: (line: string) => void;
  /** The lines that wait; `undefined` once all may pass. */
  #waiting: string[] | undefined = [];

  constructor(send: (line: string) => void) {
    this.#send = send;
  }

  /**
   * Sends a line from `src` to the node, or queues it while the gate is closed.
   */
  write(line: string, src: string): void {
    if (this.#waiting === undefined || isClient(src)) this.#send(line);
    else this.#waiting.push(line);
  }

  /** The first line that is being held back. */
  get firstWaiting(): string | undefined {
    return this.#waiting?.[0];
  }

  /** Sends the queued lines, and lets all further lines pass. */
  open(): void {
    this.#waiting?.forEach(this.#send);
    this.#waiting = undefined;
  }
}
