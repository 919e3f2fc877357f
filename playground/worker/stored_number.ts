/** Follows the number in a store, such as a counter that the nodes share. */
import {
  type AddressedBody,
  Linker,
} from "../../lib/testing/explain/messages/linker.ts";
import type { Frame } from "../frame.ts";
import { STORE, type TraceEvent } from "./trace_event.ts";

/** Reads the messages of a trace in order. */
export class StoredNumber {
  readonly #writes = new Linker<TraceEvent>();
  readonly #values: { line: number; stored: Frame["stored"] }[] = [];
  /** The store and the key that were written first with compare-and-set, or else at all. */
  #first: { name: string; isCas: boolean } | undefined;

  /** Reads a message that was sent. */
  take(event: TraceEvent, line: number): void {
    const { src, dest, body } = event;
    const { type } = body!;
    const isWrite = STORE.test(dest!) && (type === "write" || type === "cas");
    const request = this.#writes.add(
      event as AddressedBody,
      isWrite ? event : undefined,
    );
    if (request === undefined || type === "error") return;
    const { key, to, value = to } = request.body!;
    const name = `${src} ${JSON.stringify(key)}`;
    const isCas = type === "cas_ok";
    if (typeof value !== "number" || typeof key !== "string") return;
    if (this.#first === undefined || isCas && !this.#first.isCas) {
      this.#first = { name, isCas };
    }
    if (this.#first.name !== name) return;
    this.#values.push({ line, stored: { store: src!, key, value } });
  }

  /** Returns the number after the first lines of the trace. */
  after(lines: number): Frame["stored"] {
    return this.#values.findLast(({ line }) => line < lines)?.stored;
  }
}
