/**
 * The canvas on which the moving parts of the network are painted: messages,
 * timer rings and links.
 */
import { effect } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Frame } from "../frame.ts";
import {
  frame,
  menuOpen,
  playing,
  selected,
  shownMs,
  types,
} from "../page/model.ts";
import { Painter } from "../page/painter.ts";
import { elementOf } from "./elements.ts";
import { Flashes } from "./flashes.ts";
import { groups } from "./groups.ts";
import type { Picture } from "./paint/picture.ts";
import { palette } from "./palette.ts";
import { pointedAt } from "./pointed.ts";
import { selectedMessage } from "./selection.ts";
import { layout, pictureMs } from "./stage.ts";

/**
 * An unchanged picture is painted again after this many ms, because Chromium
 * sometimes fails to show the first one.
 */
const REPAINT_MS = 2000;

/** The maximum number of device pixels per px. More would cost time, and hardly show. */
const MAX_SCALE = 2;

/** A canvas that keeps itself painted while it is mounted. */
export function Canvas(): VNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => keepPainting(elementOf(canvas)), []);
  return <canvas ref={canvas} aria-hidden="true" />;
}

/**
 * Paints the canvas whenever the picture changes. Returns a function that stops
 * the painting.
 */
function keepPainting(canvas: HTMLCanvasElement): () => void {
  const painter = new Painter(canvas);
  const flashes = new Flashes(() => playing.peek());
  let hasChanged = true;
  let isStopped = false;
  let paintedAt = 0;
  /** The latest frame. It stays visible, but pale, while there is no run. */
  let lastFrame: Frame | undefined;
  const stopCollecting = effect(() =>
    flashes.add(frame.value, performance.now())
  );
  const stopWatching = effect(() => {
    // Reading a signal subscribes to it. These are all the signals that affect
    // the picture.
    [frame, shownMs, selected, menuOpen, pointedAt, palette, types, layout]
      .forEach(({ value }) => value);
    hasChanged = true;
  });
  const draw = (now: number) => {
    if (isStopped) return;
    requestAnimationFrame(draw);
    lastFrame = frame.value ?? lastFrame;
    if (lastFrame === undefined || painter.isBehind) return;
    const isFading = flashes.fade(now);
    const isDue = now - paintedAt > REPAINT_MS;
    if (!isFading && !hasChanged && !isDue) return;
    paintedAt = now;
    hasChanged = isFading; // the picture after the last flash must be painted, too
    painter.paint(createPicture(lastFrame, flashes, now));
  };
  requestAnimationFrame(draw);
  return () => {
    isStopped = true;
    stopCollecting();
    stopWatching();
    painter.end();
  };
}

function createPicture(shown: Frame, flashes: Flashes, now: number): Picture {
  const chosen = selected.value;
  return {
    frame: shown,
    shownMs: pictureMs(),
    layout: layout.value,
    scale: Math.min(MAX_SCALE, devicePixelRatio || 1),
    palette: palette.value,
    types: types.value,
    marked: pointedAt.value?.m ?? selectedMessage(),
    link: chosen?.kind === "link" && menuOpen.value ? chosen : undefined,
    flashes: flashes.ended(now),
    lost: flashes.lost(now, layout.value, groups.value),
  };
}
