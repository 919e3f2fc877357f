/**
 * Tracks a number that the nodes keep in a key-value service, such as a shared
 * counter, so that the page can show it.
 */
import { Linker } from "../../lib/testing/causes/messages/linker.ts";
import type { Frame } from "../frame.ts";
import { isSharedStore, type SendEvent } from "./trace_event.ts";

/**
 * Records the confirmed writes to the "main key". That is the first key that is
 * changed with compare-and-set or, until there is one, the first key that is
 * written.
 */
export class StoredNumber {
  readonly #writes = new Linker<SendEvent>();
  readonly #values: { line: number; stored: Frame["stored"] }[] = [];
  #main: { store: string; key: string; isCas: boolean } | undefined;

  /** Reads the next message of the trace. */
  add(message: SendEvent, line: number): void {
    const { src: store, dest, body: { type } } = message;
    const isWrite = isSharedStore(dest) && (type === "write" || type === "cas");
    const request = this.#writes.add(message, isWrite ? message : undefined);
    if (request === undefined || type === "error") return;
    // A write has the new number in `value`, and a compare-and-set in `to`.
    const { key, to, value = to } = request.body;
    if (typeof value !== "number" || typeof key !== "string") return;
    const isCas = type === "cas_ok";
    if (this.#main === undefined || (isCas && !this.#main.isCas)) {
      this.#main = { store, key, isCas };
    }
    if (this.#main.store === store && this.#main.key === key) {
      this.#values.push({ line, stored: { store, key, value } });
    }
  }

  /**
   * Returns the stored number as of the first `lineCount` lines of the trace.
   */
  after(lineCount: number): Frame["stored"] {
    return this.#values.findLast(({ line }) => line < lineCount)?.stored;
  }
}
