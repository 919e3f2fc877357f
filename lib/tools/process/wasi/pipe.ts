/** A queue of bytes in shared memory. */

const CAPACITY = 64 * 1024;
const [START, END] = [0, 1];
const HEADER_BYTES = 8;

/** A pipe between two threads that never run at the same time. */
export class Pipe {
  /** The shared memory that one pipe needs. */
  static readonly BYTES: number = HEADER_BYTES + CAPACITY;
  readonly #bounds: Int32Array;
  readonly #bytes: Uint8Array;

  constructor(buffer: SharedArrayBuffer, offset: number) {
    this.#bounds = new Int32Array(buffer, offset, 2);
    this.#bytes = new Uint8Array(buffer, offset + HEADER_BYTES, CAPACITY);
  }

  /** The number of unread bytes. */
  get length(): number {
    return this.#bounds[END]! - this.#bounds[START]!;
  }

  /** Adds as many bytes as fit, and returns the others. */
  write(bytes: Uint8Array): Uint8Array {
    const end = this.#bounds[END]!;
    const count = Math.min(bytes.length, CAPACITY - end);
    this.#bytes.set(bytes.subarray(0, count), end);
    this.#bounds[END] = end + count;
    return bytes.subarray(count);
  }

  /** Removes up to `count` bytes, and returns them. The next write may overwrite them. */
  read(count: number = CAPACITY): Uint8Array {
    const start = this.#bounds[START]!;
    const end = start + Math.min(count, this.length);
    this.#bounds[START] = end;
    if (this.length === 0) this.#bounds.fill(0);
    return this.#bytes.subarray(start, end);
  }
}
