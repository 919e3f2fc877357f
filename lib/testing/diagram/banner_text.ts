/**
 * Formats and wraps banners: the full-width captions that announce a fault or a
 * failed check in a diagram.
 */
import { wrap } from "../../util/wrap.ts";
import { describeFault } from "../trace/fault.ts";
import type { FaultEvent, ViolationEvent } from "../trace/known_event.ts";
import { BANNER_MARGIN, estimateTextWidth, TEXT_FONT_SIZE } from "./metrics.ts";

/** Returns a caption such as "9 ms: pause: node n2". */
export function formatBanner(event: FaultEvent | ViolationEvent): string {
  const description = event.e === "fault"
    ? describeFault(event)
    : `${event.check}: ${event.text}`;
  return `${event.t} ms: ${description}`;
}

/**
 * Breaks `text` into lines that fit a diagram's width, at spaces if possible.
 *
 * @param diagramWidth Must leave room for at least one character between the
 * margins. Every diagram does, because it is at least as wide as a legend entry.
 */
export function wrapBanner(text: string, diagramWidth: number): string[] {
  const availableWidth = diagramWidth - 2 * BANNER_MARGIN;
  const maxLength = Math.floor(
    availableWidth / estimateTextWidth(1, TEXT_FONT_SIZE),
  );
  return wrap(text, maxLength);
}
