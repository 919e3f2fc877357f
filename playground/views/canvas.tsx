/** The canvas with the moving parts of the network. */
import { effect } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { Ended, Frame, Lost } from "../frame.ts";
import {
  frame,
  menuOpen,
  playing,
  selected,
  shownMs,
  types,
} from "../page/model.ts";
import { Painter } from "../page/painter.ts";
import { theme } from "../page/theme.ts";
import { DARK, LIGHT } from "./colours.ts";
import { onTheWay, type Point } from "./geometry.ts";
import { groupOf } from "./groups.ts";
import type { Layout } from "./layout.ts";
import { borderOn } from "./message_place.ts";
import { pointedAt } from "./pointed.ts";
import { layout, pictureMs } from "./stage.ts";

/** The time for which the end of a callback or message is shown, in ms. */
const FLASH_MS = 900;

/** The additional time for a message that the user has dropped, in ms. */
const DROPPED_MS = 2500;

/** The time after which the same picture is painted again, in ms. Chromium can fail to show the first one. */
const REPAINT_MS = 2000;

/** The simulated time from which a step is a jump: then the picture shows nothing of the time in between, in ms. */
const JUMP_MS = 1000;

/** The simulated time for which a timeout belongs to the moment, in ms. */
const RECENT_MS = 300;

/** The farthest part of its way at which a lost message is marked, so that its receiver doesn't cover the cross. */
const FARTHEST = 0.8;

/** Collects what has ended recently, with the time at which it was seen. */
class Flashes {
  /** The last callback that ended on each node. */
  readonly ended: Map<string, { ended: Ended; since: number }> = new Map();
  #lost: (Omit<Lost, "m" | "isDropped"> & { since: number })[] = [];
  #beforeMs = 0;

  /** Reads the latest frame. */
  look(): void {
    const at = frame.value;
    const nowMs = at?.nowMs ?? 0;
    const isPlaying = playing.peek();
    const isJump = !isPlaying && nowMs - this.#beforeMs > JUMP_MS;
    this.#beforeMs = nowMs;
    const since = performance.now();
    if (!isPlaying) this.#lost = []; // they belong to another moment
    for (const ended of isJump ? [] : at?.callbacksEnded ?? []) {
      this.ended.set(ended.node, { ended, since });
    }
    for (const { src, dest, atMs, part, isDropped } of at?.lost ?? []) {
      if (isJump && atMs < nowMs) continue;
      this.#lost.push({
        src,
        dest,
        atMs,
        part: Math.min(FARTHEST, part),
        since: isDropped ? since + DROPPED_MS : since,
      });
    }
  }

  /** Removes what is over. Returns whether something still changes. */
  fade(now: number): boolean {
    for (const [node, one] of this.ended) {
      if (this.leftOfEnded(one, now) === 0) this.ended.delete(node);
    }
    this.#lost = this.#lost.filter((one) => this.#leftOf(one, now) > 0);
    return [...this.ended.values()].some((one) =>
      this.leftOfEnded(one, now) < 1
    ) ||
      this.#lost.some((one) => this.#leftOf(one, now) !== 1);
  }

  /** Returns the remaining part of a flash. That of a timeout stays while the run is paused just after it. */
  leftOfEnded(
    { ended, since }: { ended: Ended; since: number },
    now: number,
  ): number {
    const afterMs = this.#beforeMs - ended.atMs;
    const stays = !playing.peek() && ended.how === "reaped" && 0 <= afterMs &&
      afterMs < RECENT_MS;
    return stays ? 1 : leftAt(now, since);
  }

  /** Returns the lost messages with the remaining part of their time. */
  lost(now: number, { places, areas }: Layout): { at: Point; left: number }[] {
    return this.#lost.flatMap((one) => {
      const { src, dest, part } = one;
      const [from, to] = [places.get(src), places.get(dest)];
      if (from === undefined || to === undefined) return [];
      const isBetweenNodes = [src, dest].every(groupOf);
      const border = (isBetweenNodes ? borderOn(from, to, areas) : undefined) ??
        part;
      return [{ at: onTheWay(from, to, border), left: this.#leftOf(one, now) }];
    });
  }

  /** Returns the remaining part of a loss. While the run is paused at its moment, it stays. */
  #leftOf(
    { atMs, since }: { atMs: number; since: number },
    now: number,
  ): number {
    const stays = !playing.peek() && atMs === this.#beforeMs;
    return stays ? 1 : leftAt(now, since);
  }
}

function leftAt(now: number, since: number): number {
  return Math.max(0, 1 - (now - since) / FLASH_MS);
}

export function Canvas() {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const painter = new Painter(canvas.current!);
    const flashes = new Flashes();
    let dirty = true;
    let stopped = false;
    let paintedAt = 0;
    /** The last frame. It stays visible, but pale, while there is no run. */
    let at: Frame | undefined;
    const stopLooking = effect(() => flashes.look());
    const stopMarking = effect(() => {
      // Read all signals that change the picture.
      [frame, shownMs, selected, menuOpen, pointedAt, theme, types, layout]
        .forEach(({ value }) => value);
      dirty = true;
    });
    const draw = (now: number) => {
      if (stopped) return;
      requestAnimationFrame(draw);
      at = frame.value ?? at;
      if (at === undefined || painter.isBehind) return;
      const isDue = now - paintedAt > REPAINT_MS;
      const isFading = flashes.fade(now);
      if (!isFading && !dirty && !isDue) return;
      paintedAt = now;
      dirty = isFading;
      const chosen = selected.value;
      painter.paint({
        frame: at,
        shownMs: pictureMs(),
        layout: layout.value,
        scale: Math.min(2, devicePixelRatio || 1),
        palette: theme.value === "dark" ? DARK : LIGHT,
        types: types.value,
        marked: pointedAt.value?.m ??
          (chosen?.kind === "message" ? chosen.m : undefined),
        link: chosen?.kind === "link" && menuOpen.value ? chosen : undefined,
        flashes: Array.from(flashes.ended.values(), (one) => ({
          ended: one.ended,
          left: flashes.leftOfEnded(one, now),
        })),
        lost: flashes.lost(now, layout.value),
      });
    };
    requestAnimationFrame(draw);
    return () => {
      stopped = true;
      stopLooking();
      stopMarking();
      painter.end();
    };
  }, []);
  return <canvas ref={canvas} aria-hidden="true" />;
}
