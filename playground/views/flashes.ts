/**
 * Keeps track of "flashes": the marks for a lost message, or for an RPC's
 * callback that has ended. They stay in the picture for a moment and then fade.
 */
import type { Ended, Frame, Lost } from "../frame.ts";
import { onTheWay } from "./geometry.ts";
import type { Layout } from "./layout.ts";
import { borderOn } from "./message_place.ts";
import type { Picture } from "./paint/picture.ts";
import type { Things } from "./things.ts";

/** The real time over which a flash fades, in ms. */
const FLASH_MS = 900;

/**
 * A message that the user has dropped stays this much longer before it fades,
 * in ms.
 */
const DROPPED_MS = 2500;

/**
 * If a paused run moves ahead by more simulated ms than this, it has jumped,
 * and the events in between get no flashes.
 */
const JUMP_MS = 1000;

/**
 * A timeout counts as part of the current moment for this many simulated ms.
 */
const RECENT_MS = 300;

/**
 * A lost message is marked at most this far along its way, from 0 to 1, so that
 * its receiver doesn't cover the mark.
 */
const MAX_LOSS_PART = 0.8;

/** The remaining part of a flash that doesn't fade while the run is paused. */
const STAYS = 1;

/** An event, and the real time at which it starts to fade. */
interface Flash<T> {
  event: T;
  since: number;
}

/**
 * The current flashes. In all methods, `now` is the real time from
 * `performance.now()`. The "remaining part" of a flash falls from 1 to 0 as it
 * fades.
 */
export class Flashes {
  /** The last callback that ended on each node. */
  readonly #ended = new Map<string, Flash<Ended>>();
  #lost: Flash<Lost>[] = [];
  /** The simulated time of the latest frame. */
  #frameMs = 0;
  readonly #isPlaying: () => boolean;

  constructor(isPlaying: () => boolean) {
    this.#isPlaying = isPlaying;
  }

  /** Adds the events of the latest frame. */
  add(frame: Frame | undefined, now: number): void {
    const { nowMs = 0, callbacksEnded = [], lost = [] } = frame ?? {};
    const isPaused = !this.#isPlaying();
    const isJump = isPaused && nowMs - this.#frameMs > JUMP_MS;
    this.#frameMs = nowMs;
    if (isPaused) this.#lost = []; // the old losses belong to another moment
    if (!isJump) {
      for (const event of callbacksEnded) {
        this.#ended.set(event.node, { event, since: now });
      }
    }
    for (const event of lost) {
      if (isJump && event.atMs < nowMs) continue;
      const since = event.isDropped ? now + DROPPED_MS : now;
      this.#lost.push({ event, since });
    }
  }

  /**
   * Removes the flashes that have faded. Returns whether any other flash is
   * still fading, so that the picture must be painted again.
   */
  fade(now: number): boolean {
    for (const [node, flash] of this.#ended) {
      if (this.#remainingOfEnd(flash, now) === 0) this.#ended.delete(node);
    }
    this.#lost = this.#lost.filter((flash) =>
      this.#remainingOfLoss(flash, now) > 0
    );
    const isEndFading = this.ended(now).some(({ left }) => left < STAYS);
    // A dropped message that has yet to fade is above `STAYS`, and counts too.
    const isLossFading = this.#lost.some((flash) =>
      this.#remainingOfLoss(flash, now) !== STAYS
    );
    return isEndFading || isLossFading;
  }

  /** Returns the ended callbacks, each with its remaining part. */
  ended(now: number): Picture["flashes"] {
    return Array.from(this.#ended.values(), (flash) => ({
      ended: flash.event,
      left: this.#remainingOfEnd(flash, now),
    }));
  }

  /**
   * Returns the places of the lost messages, each with its remaining part.
   *
   * @param groups The nodes on each side of a partition.
   */
  lost(now: number, layout: Layout, groups: Things["groups"]): Picture["lost"] {
    const grouped = new Set(groups.flat());
    return this.#lost.flatMap((flash) => {
      const { src, dest, part } = flash.event;
      const [from, to] = [layout.places.get(src), layout.places.get(dest)];
      if (from === undefined || to === undefined) return [];
      // Only a message between nodes is lost at the border of a group.
      const border = grouped.has(src) && grouped.has(dest)
        ? borderOn(from, to, layout.areas)
        : undefined;
      const at = onTheWay(from, to, border ?? Math.min(MAX_LOSS_PART, part));
      return [{ at, left: this.#remainingOfLoss(flash, now) }];
    });
  }

  /**
   * Returns the remaining part of an ended callback. A timeout doesn't fade
   * while the run is paused just after it.
   */
  #remainingOfEnd({ event, since }: Flash<Ended>, now: number): number {
    const ageMs = this.#frameMs - event.atMs;
    const isRecent = 0 <= ageMs && ageMs < RECENT_MS;
    const isTimeout = event.how === "reaped";
    const stays = !this.#isPlaying() && isTimeout && isRecent;
    return stays ? STAYS : remainingPart(since, now);
  }

  /**
   * Returns the remaining part of a lost message. It doesn't fade while the run
   * is paused at the moment of the loss.
   */
  #remainingOfLoss({ event, since }: Flash<Lost>, now: number): number {
    const stays = !this.#isPlaying() && event.atMs === this.#frameMs;
    return stays ? STAYS : remainingPart(since, now);
  }
}

/**
 * Returns the remaining part of a flash that starts to fade at `since`. Before
 * that time, the result is above 1.
 */
function remainingPart(since: number, now: number): number {
  return Math.max(0, 1 - (now - since) / FLASH_MS);
}
