/**
 * Sends pictures of the network to a web worker, which paints them off the main
 * thread.
 */
import type { PainterMessage } from "../painter.ts";
import type { Picture } from "../views/paint.ts";
import { createScriptUrl } from "./code.ts";

/** Paints pictures on a canvas, in a worker. */
export class Painter {
  readonly #worker = new Worker(createScriptUrl("painter-code"));
  /** The previous picture, for finding the parts that have changed. */
  #last: Partial<Picture> = {};
  /** The number of pictures that are not painted yet. */
  #waiting = 0;

  /** @param element The canvas. Only the worker can paint on it from now on. */
  constructor(element: HTMLCanvasElement) {
    this.#worker.onmessage = () => this.#waiting--;
    this.#worker.onerror = ({ message }) =>
      reportError(new Error(`The network can't be painted: ${message}`));
    const canvas = element.transferControlToOffscreen();
    this.#worker.postMessage({ canvas } satisfies PainterMessage, [canvas]);
  }

  /**
   * Whether the worker is slower than the page. One picture may be queued while
   * the worker paints another.
   */
  get isBehind(): boolean {
    return this.#waiting > 1;
  }

  /** Paints a picture. Only the parts that have changed are copied to the worker. */
  paint(picture: Picture): void {
    const changed = Object.entries(picture).filter(([name, value]) =>
      value !== Reflect.get(this.#last, name)
    );
    this.#worker.postMessage(Object.fromEntries(changed));
    this.#last = picture;
    this.#waiting++;
  }

  /** Terminates the worker. */
  end(): void {
    this.#worker.terminate();
  }
}
