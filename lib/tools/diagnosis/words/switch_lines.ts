/** Describes the thread switch that triggers a failure. */
import type { ThreadSwitch } from "../../runner/threads/switch.ts";
import type { Place } from "../../languages/shared/place.ts";
import { indentedTable } from "../../../util/columns.ts";
import type { Note } from "./note.ts";
import { fileAndLine } from "./thread_lines.ts";

/**
 * Matches a source line that takes a lock, or that is truncated and so might.
 * Not every switch is at a lock: Gyre also delays goroutines before channel and
 * atomic operations.
 */
const LOCK = /(?<![bc])lock|\.(read|write)\(\)|…$/i;

/** The advice for a place without a line. */
export const FOR_SWITCH_LINE =
  "For the line, Gyre needs both addr2line, from binutils, and debug information, which comes with -g or with the source as --bin.";

export function switchNote({ unit, place }: ThreadSwitch): Note {
  if (place === undefined) {
    const text = `the failure depends on the order of ${unit}s.`;
    return { label: "Seen", kind: "thread-switch", text };
  }
  const { frames } = place;
  const code = frames[0]?.code;
  const step = !code || LOCK.test(code) ? "took a lock" : "used shared state";
  return {
    label: "Cause",
    kind: "thread-switch",
    text: `a ${unit} of ${place.node} was overtaken just before it ${step}.`,
    evidence: [
      ...indentedTable(
        frames.toReversed().map((frame) => [
          labelOf(frame),
          frame.line ? frame.code ?? frame.name ?? "" : "",
        ]),
      ),
      "  The run fails if it waits only there, and passes if it doesn't.",
      ...frames[0]?.line ? [] : [`  ${FOR_SWITCH_LINE}`],
    ],
  };
}

/** Describes where a thread was held up, for a line of a timeline. */
export function waitText({ unit, place }: ThreadSwitch): string {
  const calls = place!.frames.toReversed().map(labelOf).join(" → ");
  return `a ${unit} of ${place!.node} was held up at ${calls || "a lock"}`;
}

function labelOf(frame: Place): string {
  return frame.line ? fileAndLine(frame) : frame.name ?? "?";
}
