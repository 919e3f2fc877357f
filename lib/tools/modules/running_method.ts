/**
 * Shared memory, in which a worker notes the method of a user's workload that it is
 * running. If the worker stalls, the search can thus tell the workload's loop from a node's.
 */
import { Buffer } from "node:buffer";

/** More than the longest name of a method has. */
const BYTES = 32;

/** The name of the running method. Each thread has its own object on the same memory. */
export class RunningMethod {
  readonly memory: SharedArrayBuffer;
  readonly #bytes: Buffer;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(BYTES)) {
    this.memory = memory;
    this.#bytes = Buffer.from(memory);
  }

  /** The method's name, or "" if none is running. */
  get name(): string {
    return this.#bytes.toString("latin1", 0, this.#bytes.indexOf(0));
  }

  /** Makes a call, and notes its name until it ends. */
  during<Result>(name: string, call: () => Result): Result {
    this.#bytes.write(`${name}\0`, "latin1");
    try {
      return call();
    } finally {
      this.#bytes[0] = 0;
    }
  }
}
