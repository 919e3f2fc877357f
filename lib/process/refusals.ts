/** Tells the addresses that a node needs from those that it can do without. */
import type { Refusal } from "./guest.ts";

/** The errors of a refused probe, in the words of C and of Node.js. */
const REFUSED =
  /connection ?refused|assign requested address|ECONNREFUSED|EADDRNOTAVAIL/i;

/** The addresses that virtual time has refused to one node. */
export class Refusals {
  /** The addresses without which it has gone on. */
  readonly #needless = new Set<string>();
  readonly #recent = new Map<string, Refusal>();

  add(refusal: Refusal): void {
    const { address } = refusal;
    if (!this.#needless.has(address)) this.#recent.set(address, refusal);
  }

  /** Notes that the node has sent a message. */
  wentOn(): void {
    if (this.#recent.size === 0) return;
    for (const address of this.#recent.keys()) this.#needless.add(address);
    this.#recent.clear();
  }

  /** Returns the address after which the node has fallen silent. A probe counts only if the log has its error. */
  needed(log: readonly string[]): string | undefined {
    const complains = log.some((line) => REFUSED.test(line));
    const recent = [...this.#recent.values()];
    const refusal = recent.findLast(({ isProbe }) => !isProbe) ??
      (complains ? recent.at(-1) : undefined);
    return refusal?.address;
  }
}
