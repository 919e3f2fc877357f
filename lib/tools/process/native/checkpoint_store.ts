/** Keeps the checkpoints of one thread, within a limit of memory. */
import type { Checkpoint } from "./checkpoint.ts";

/**
 * The memory for all checkpoints of a thread. Runs of up to eight nodes use 16
 * checkpoints, and one of Python with `asyncio` takes about 10 MB.
 */
export const MAX_BYTES = 192e6;
/** A small checkpoint counts as this large, because its process also takes memory in the kernel. */
const MIN_BYTES = 2e6;

/** The parts of a checkpoint that the store needs. */
type Stored = Pick<Checkpoint, "bytes" | "paths" | "discard">;

/** Checkpoints, each under a key that has all that its prelude depends on. */
export class CheckpointStore<T extends Stored = Checkpoint> {
  /** A key without a value means that its prelude gets no checkpoint. */
  readonly #byKey = new Map<string, T | undefined>();
  #generation: number | undefined;
  /** Whether a checkpoint has not fitted. The others of its program would be as large. */
  #isFull = false;

  /** Returns the checkpoint for a key. The first key of a generation ends the checkpoints of others. */
  find(generation: number, key: string): T | undefined {
    if (generation !== this.#generation) {
      for (const checkpoint of this.#byKey.values()) checkpoint?.discard();
      this.#byKey.clear();
      this.#isFull = false;
      this.#generation = generation;
    }
    return this.#byKey.get(key);
  }

  /** Records a checkpoint for a key, unless that has been tried, or memory is short. */
  add(key: string, record: () => T | undefined): void {
    if (this.#isFull || this.#byKey.has(key)) return;
    const checkpoint = record();
    this.#byKey.set(key, checkpoint);
    this.#isFull = this.#countBytes() > MAX_BYTES;
    if (this.#isFull) this.#discard(key);
  }

  /** Ends the checkpoints whose preludes have looked at a file that has changed. */
  discardReadersOf(path: string): void {
    for (const [key, checkpoint] of this.#byKey) {
      if (checkpoint?.paths.has(path)) this.#discard(key);
    }
  }

  #discard(key: string): void {
    this.#byKey.get(key)?.discard();
    this.#byKey.set(key, undefined);
  }

  #countBytes(): number {
    let bytes = 0;
    for (const checkpoint of this.#byKey.values()) {
      if (checkpoint) bytes += Math.max(checkpoint.bytes, MIN_BYTES);
    }
    return bytes;
  }
}
