/** A tooltip that shows the body of the message under the pointer. */
import type { CSSProperties, VNode } from "preact";
import type { Point, Size } from "./geometry.ts";
import { pointed, pointedAt } from "./pointed.ts";
import { layout } from "./stage.ts";
import { withBreakableFields } from "./unbroken.ts";

/** The horizontal distance between the pointer and the bubble, in px. */
const OFFSET = 14;

/**
 * Shows the hovered message beside the pointer, once its details have loaded.
 */
export function Bubble(): VNode | null {
  const message = pointed.value;
  const pointer = pointedAt.value;
  if (pointer?.at === undefined || message?.m !== pointer.m) return null;
  return (
    <div class="bubble" style={towardsMiddle(pointer.at, layout.value)}>
      <strong>{message.type}</strong> {message.src} → {message.dest}
      <code>{withBreakableFields(message.body)}</code>
    </div>
  );
}

/** Returns a position beside the pointer from which the bubble grows towards the middle of the picture. */
function towardsMiddle(
  { x, y }: Point,
  { width, height }: Size,
): CSSProperties {
  const horizontal = x > width / 2
    ? { right: `${width - x + OFFSET}px` }
    : { left: `${x + OFFSET}px` };
  const vertical = y > height / 2
    ? { bottom: `${height - y}px` }
    : { top: `${y}px` };
  return { ...horizontal, ...vertical };
}
