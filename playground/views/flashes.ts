/** Remembers callbacks that have ended and messages that were lost, while the picture still shows them. */
import type { Ended, Frame, Lost } from "../frame.ts";
import { onTheWay } from "./geometry.ts";
import type { Layout } from "./layout.ts";
import { borderOn } from "./message_place.ts";
import type { Picture } from "./paint/picture.ts";
import type { Things } from "./things.ts";

/** The real time for which the end of a callback or message is shown, in ms. */
const FLASH_MS = 900;

/** The additional time for a message that the user has dropped, in ms. */
const DROPPED_MS = 2500;

/** A longer step in simulated time is a jump, after which nothing of the time in between is shown, in ms. */
const JUMP_MS = 1000;

/** The simulated time for which a timeout belongs to the current moment, in ms. */
const RECENT_MS = 300;

/** The farthest part of its way at which a lost message is marked, so that its receiver doesn't cover the cross. */
const FARTHEST = 0.8;

/** An event, and the real time at which it starts to fade. */
interface Flash<T> {
  event: T;
  since: number;
}

/** All methods take the real time, as `performance.now()` returns it. */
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
    if (isPaused) this.#lost = []; // they belong to another moment
    for (const event of isJump ? [] : callbacksEnded) {
      this.#ended.set(event.node, { event, since: now });
    }
    for (const event of lost) {
      if (isJump && event.atMs < nowMs) continue;
      const since = event.isDropped ? now + DROPPED_MS : now;
      this.#lost.push({ event, since });
    }
  }

  /** Removes what has faded. Returns whether the picture still changes. */
  fade(now: number): boolean {
    for (const [node, flash] of this.#ended) {
      if (this.#leftOfEnd(flash, now) === 0) this.#ended.delete(node);
    }
    this.#lost = this.#lost.filter((flash) => this.#leftOfLoss(flash, now) > 0);
    return this.ended(now).some(({ left }) => left < 1) ||
      this.#lost.some((flash) => this.#leftOfLoss(flash, now) !== 1);
  }

  /** Returns the ended callbacks with the remaining part of their time. */
  ended(now: number): Picture["flashes"] {
    return Array.from(this.#ended.values(), (flash) => ({
      ended: flash.event,
      left: this.#leftOfEnd(flash, now),
    }));
  }

  /** Returns the places of the lost messages with the remaining part of their time. */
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
      const at = onTheWay(from, to, border ?? Math.min(FARTHEST, part));
      return [{ at, left: this.#leftOfLoss(flash, now) }];
    });
  }

  /** A timeout doesn't fade while the run is paused just after it. */
  #leftOfEnd({ event, since }: Flash<Ended>, now: number): number {
    const ageMs = this.#frameMs - event.atMs;
    const isRecent = 0 <= ageMs && ageMs < RECENT_MS;
    const stays = !this.#isPlaying() && event.how === "reaped" && isRecent;
    return stays ? 1 : remainingPart(since, now);
  }

  /** A loss doesn't fade while the run is paused at its moment. */
  #leftOfLoss({ event, since }: Flash<Lost>, now: number): number {
    const stays = !this.#isPlaying() && event.atMs === this.#frameMs;
    return stays ? 1 : remainingPart(since, now);
  }
}

/** Falls to 0 while a flash fades. It is above 1 before the fading starts. */
function remainingPart(since: number, now: number): number {
  return Math.max(0, 1 - (now - since) / FLASH_MS);
}
