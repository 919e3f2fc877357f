/** A queue of bytes in shared memory. */

const CAPACITY = 64 * 1024;
/** The header has the bounds of the unread bytes, at these offsets. */
const START_OFFSET = 0;
const END_OFFSET = 4;
const HEADER_BYTES = 8;

/** A pipe between two threads that never run at the same time. */
export class Pipe {
  /** The shared memory that one pipe needs. */
  static readonly BYTES: number = HEADER_BYTES + CAPACITY;
  readonly #header: DataView;
  readonly #bytes: Uint8Array;

  constructor(buffer: SharedArrayBuffer, offset: number) {
    this.#header = new DataView(buffer, offset, HEADER_BYTES);
    this.#bytes = new Uint8Array(buffer, offset + HEADER_BYTES, CAPACITY);
  }

  /** The number of unread bytes. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** Adds as many bytes as fit, and returns the others. */
  write(bytes: Uint8Array): Uint8Array {
    const end = this.#end;
    const count = Math.min(bytes.length, CAPACITY - end);
    this.#bytes.set(bytes.subarray(0, count), end);
    this.#setBounds(this.#start, end + count);
    return bytes.subarray(count);
  }

  /**
   * Removes up to `count` bytes, and returns them. The next write may overwrite
   * them.
   */
  read(count: number = CAPACITY): Uint8Array {
    const start = this.#start;
    const end = start + Math.min(count, this.length);
    if (end === this.#end) this.#setBounds(0, 0);
    else this.#setBounds(end, this.#end);
    return this.#bytes.subarray(start, end);
  }

  get #start(): number {
    return this.#header.getInt32(START_OFFSET, true);
  }

  get #end(): number {
    return this.#header.getInt32(END_OFFSET, true);
  }

  #setBounds(start: number, end: number): void {
    this.#header.setInt32(START_OFFSET, start, true);
    this.#header.setInt32(END_OFFSET, end, true);
  }
}
