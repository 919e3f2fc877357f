/**
 * Virtual time refuses network addresses and some system calls. This module
 * finds the refusal that has stopped a node, among those that the node can do
 * without. A probe is an attempt that libraries make without needing it to
 * succeed.
 */
import type { Refusal } from "./machine.ts";

/** The errors of a refused probe, in the words of C and of Node.js. */
const ERRORS: Readonly<Record<Refusal["kind"], RegExp>> = {
  address:
    /connection ?refused|assign requested address|ECONNREFUSED|EADDRNOTAVAIL/i,
  call: /function not implemented|ENOSYS/i,
};

/** The refusals of one node. */
export class Refusals {
  /** The names of the refusals after which the node has gone on sending. */
  readonly #needless = new Set<string>();
  /** The refusals since the node's last message, by name. */
  readonly #recent = new Map<string, Refusal>();

  add(refusal: Refusal): void {
    const { name } = refusal;
    if (!this.#needless.has(name)) this.#recent.set(name, refusal);
  }

  /** Notes that the node has sent a message. */
  recordOutput(): void {
    if (this.#recent.size === 0) return;
    for (const name of this.#recent.keys()) this.#needless.add(name);
    this.#recent.clear();
  }

  /**
   * Returns the refusal after which the node has fallen silent. A probe counts
   * only if the log has its error.
   */
  findNeeded(log: readonly string[]): Refusal | undefined {
    const recent = [...this.#recent.values()];
    return recent.findLast(({ isProbe }) => !isProbe) ??
      recent.findLast(({ kind }) =>
        log.some((line) => ERRORS[kind].test(line))
      );
  }
}
