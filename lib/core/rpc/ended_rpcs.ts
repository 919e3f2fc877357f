/** Remembers the latest RPCs that have ended, to classify replies that come afterwards. */

/** The number of message ids that are remembered. */
const REMEMBERED = 16_384;

/** A ring of fixed size, indexed by message id. It refers to no objects. */
export class EndedRpcs {
  /** Id + 1 if the RPC was answered, -id - 1 if it expired or was cancelled. */
  readonly #ids = new Float64Array(REMEMBERED);
  readonly #destHashes = new Uint32Array(REMEMBERED);

  add(msgId: number, dest: string, wasAnswered: boolean): void {
    const slot = msgId % REMEMBERED;
    this.#ids[slot] = wasAnswered ? msgId + 1 : -msgId - 1;
    this.#destHashes[slot] = hash(dest);
  }

  /** Classifies a reply from `src` to an RPC that is not pending. */
  classify(
    msgId: number,
    src: string,
  ): "late" | "duplicate" | "stray" | "unknown" {
    const slot = msgId % REMEMBERED;
    const ended = this.#ids[slot]!;
    if (Math.abs(ended) !== msgId + 1) return "unknown";
    if (this.#destHashes[slot] !== hash(src)) return "stray";
    return ended > 0 ? "duplicate" : "late";
  }
}

/** A 32-bit hash of a name: FNV-1a (http://www.isthe.com/chongo/tech/comp/fnv/) over its UTF-16 code units. */
function hash(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) {
    hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  }
  return hash >>> 0;
}
