/** Tracks the nodes that other launchers run, based on their announcements. */
import type { Presence } from "./presence.ts";

/** A node is forgotten once it has been silent for more than this many rounds. */
const MAX_SILENT_ROUNDS = 3;

/** An announcement, with the round in which it arrived. */
export type Announcement = Presence & { round: number };

/**
 * Keeps the latest announcement of each process. Age is measured in rounds, one
 * per periodic announcement of this launcher. Unlike a clock, rounds pause while
 * the launcher is disconnected, so an outage doesn't expire its peers.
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
      if (this.#round - round > MAX_SILENT_ROUNDS) {
        this.#announcements.delete(key);
      }
    }
  }
}

/**
 * Identifies a process by launcher and node id, because two launchers may run the
 * same node.
 */
function keyOf({ owner, id }: Presence): string {
  return `${owner} ${id}`;
}
