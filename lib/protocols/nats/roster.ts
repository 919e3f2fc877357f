/** The running nodes of other launchers, as their latest announcements show them. */
import type { Presence } from "./presence.ts";

/** A node is forgotten once it has been silent for more than this many rounds. */
const VALID_ROUNDS = 3;

/** An announcement, with the round in which it arrived. */
export type Announcement = Presence & { round: number };

/**
 * Keeps the latest announcement of each process. Their age counts in rounds of this
 * launcher's own announcements, because rounds stop while it is cut off, and time doesn't.
 */
export class Roster {
  readonly #announcements = new Map<string, Announcement>();
  #round = 0;

  get round(): number {
    return this.#round;
  }

  get nodes(): Announcement[] {
    return [...this.#announcements.values()];
  }

  /** Returns the stored announcement of the same process, if there is one. */
  findPrevious(node: Presence): Announcement | undefined {
    return this.#announcements.get(keyOf(node));
  }

  add(node: Presence): void {
    this.#announcements.set(keyOf(node), { ...node, round: this.#round });
  }

  /** Begins a round, and forgets the nodes that have fallen silent. */
  nextRound(): void {
    this.#round++;
    for (const [key, { round }] of this.#announcements) {
      if (this.#round - round > VALID_ROUNDS) this.#announcements.delete(key);
    }
  }
}

/** The id is not enough, because two launchers may run the same node. */
function keyOf({ owner, id }: Presence): string {
  return `${owner} ${id}`;
}
