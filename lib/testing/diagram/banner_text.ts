/**
 * The texts that run across a whole diagram, to announce a fault or a failed
 * check.
 */
import { describeFault } from "../trace/fault.ts";
import type { FaultEvent, ViolationEvent } from "../trace/known_event.ts";
import { BANNER_MARGIN, estimateTextWidth, TEXT_FONT_SIZE } from "./metrics.ts";

/** Returns a text such as "9 ms: pause: node n2". */
export function announce(event: FaultEvent | ViolationEvent): string {
  const description = event.e === "fault"
    ? describeFault(event)
    : `${event.check}: ${event.text}`;
  return `${event.t} ms: ${description}`;
}

/**
 * Breaks a text into lines that fit a diagram's width, at spaces if possible.
 */
export function wrapBanner(text: string, diagramWidth: number): string[] {
  const room = diagramWidth - 2 * BANNER_MARGIN;
  const maxLength = Math.floor(room / estimateTextWidth(1, TEXT_FONT_SIZE));
  const lines: string[] = [];
  let rest = text;
  while (rest.length > maxLength) {
    const space = rest.lastIndexOf(" ", maxLength);
    const end = space > 0 ? space : maxLength;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  return [...lines, rest];
}
