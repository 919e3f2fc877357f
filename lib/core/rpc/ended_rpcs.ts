/**
 * Remembers the latest RPCs that have ended, to classify replies that come
 * afterwards.
 */
import type { ReplyOutcome } from "./rpc_stats.ts";

/** The reason why a reply did not settle an RPC. */
type UnmatchedOutcome = Exclude<ReplyOutcome, "replied">;

/** The number of message ids that are remembered. */
const CAPACITY = 16_384;

/**
 * A ring buffer indexed by message id. It stores only numbers, so it keeps no
 * objects alive. If two ids share a slot, the RPC that ends later overwrites the other.
 */
export class EndedRpcs {
  /**
   * Each slot holds `msgId + 1`, so that 0 marks an empty slot. The value is
   * positive if the RPC was answered, and negative if it expired or was cancelled.
   */
  readonly #ids = new Float64Array(CAPACITY);
  readonly #destHashes = new Uint32Array(CAPACITY);

  add(msgId: number, dest: string, outcome: "answered" | "unanswered"): void {
    const slot = msgId % CAPACITY;
    this.#ids[slot] = outcome === "answered" ? msgId + 1 : -msgId - 1;
    this.#destHashes[slot] = hashName(dest);
  }

  /**
   * Classifies a reply to an RPC that is not pending. The reply is "unknown" if the
   * RPC isn't in the buffer, "stray" if `src` is the wrong node, "duplicate" if the
   * RPC was already answered, and "late" if it expired or was cancelled.
   */
  classify(
    msgId: number,
    src: string,
  ): UnmatchedOutcome {
    const slot = msgId % CAPACITY;
    const signedId = this.#ids[slot]!;
    const isRemembered = Math.abs(signedId) === msgId + 1;
    if (!isRemembered) return "unknown";
    if (this.#destHashes[slot] !== hashName(src)) return "stray";
    const wasAnswered = signedId > 0;
    return wasAnswered ? "duplicate" : "late";
  }
}

/**
 * A 32-bit hash of a name: FNV-1a (http://www.isthe.com/chongo/tech/comp/fnv/)
 * over its UTF-16 code units.
 */
function hashName(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) {
    hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  }
  return hash >>> 0;
}
