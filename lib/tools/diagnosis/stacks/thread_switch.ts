/**
 * Explains a failure that a thread switch triggers. A search has delayed one
 * thread at one place, so that other threads overtook it. This module turns
 * that place into a note, marked source lines, and waits in the timeline.
 */
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import { indentedTable } from "../../util/columns.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { TestResult } from "../../runner/result.ts";
import type { ThreadSwitch } from "../../runner/threads/switch.ts";
import type { Period } from "../story/story.ts";
import type { Note } from "../words/note.ts";
import { fileAndLine } from "../words/place_words.ts";
import { stackMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

/**
 * Matches a source line that takes a lock, or that is truncated and so might
 * take one. "block" and "clock" don't match. Not every switch is at a lock:
 * Gyre also delays goroutines before channel and atomic operations.
 */
const MAY_TAKE_LOCK = /(?<![bc])lock|\.(read|write)\(\)|…$/i;

/** The advice for a place without a line. */
const MISSING_LINE_ADVICE =
  "For the line, Gyre needs both addr2line, from binutils, and debug information, which comes with -g or with the source as --bin.";

/** The largest number of waits in a diagram. */
const MAX_WAITS = 2;
/** The recorded end of a wait can be a µs after the message that follows it. */
const ROUNDING_MS = 0.002;

/** The rule for a failure that depends on a thread switch. */
export const THREAD_SWITCH: StackRule = {
  notes: ({ result: { threadSwitch, hasPauses = false } }) =>
    threadSwitch ? [switchNote(threadSwitch, { hasPauses })] : [],
  periods: waitPeriods,
  places({ result: { threadSwitch, hasPauses } }) {
    if (!threadSwitch?.place) return [];
    const { unit, place } = threadSwitch;
    const where = hasPauses ? "at" : "before";
    return stackMarks(place.frames, {
      kind: "thread-switch",
      label: "Overtaken here",
      text:
        `The run fails if a ${unit} of ${place.node} waits ${where} this line, and passes if none does`,
    });
  },
  caveats({ result: { threadSwitch } }) {
    const place = threadSwitch?.place;
    if (!place || hasSourceLine(place.frames)) return [];
    return [{ kind: "no-lines", text: MISSING_LINE_ADVICE, only: "report" }];
  },
  hasLines: ({ result }) => result.threadSwitch?.place !== undefined,
  isRace: ({ result }) => result.threadSwitch !== undefined,
};

/**
 * Describes the switch that triggers a failure.
 *
 * @param options.hasPauses Whether Gyre paused Python within a line. Otherwise
 * it delayed a compiled program before a lock.
 */
function switchNote(
  { unit, place }: ThreadSwitch,
  { hasPauses }: { hasPauses: boolean },
): Note {
  if (place === undefined) {
    const text = `the failure depends on the order of ${unit}s.`;
    return { label: "Seen", kind: "thread-switch", text };
  }
  const { frames } = place;
  const code = frames[0]?.code;
  // Most delays are before a lock, so assume one if the source is unknown.
  const isAtLock = !code || MAY_TAKE_LOCK.test(code);
  const step = isAtLock ? "took a lock" : "used shared state";
  const when = hasPauses
    ? "at a line where Python can switch threads"
    : `just before it ${step}`;
  return {
    label: "Cause",
    kind: "thread-switch",
    text: `a ${unit} of ${place.node} was overtaken ${when}.`,
    evidence: evidenceLines(frames),
  };
}

/** Lists the calls that led to the switch, outermost first. */
function evidenceLines(frames: Stack): string[] {
  const rows = frames.toReversed().map((frame) => {
    // Without a line, the first column already has the name.
    if (!frame.line) return [nameFrame(frame), ""];
    return [nameFrame(frame), frame.code ?? frame.name ?? ""];
  });
  const lines = [
    ...indentedTable(rows),
    "  The run fails if it waits only there, and passes if it doesn't.",
  ];
  if (!hasSourceLine(frames)) lines.push(`  ${MISSING_LINE_ADVICE}`);
  return lines;
}

/** Whether the source line of the innermost call is known. */
function hasSourceLine([innermost]: Stack): boolean {
  return Boolean(innermost?.line);
}

/** Returns the waits to draw in a timeline with some messages. */
function waitPeriods(
  { threadSwitch }: TestResult,
  messages: readonly TracedMessage[],
): Period[] {
  if (!threadSwitch?.place) return [];
  const { unit, place } = threadSwitch;
  const [frame] = place.frames;
  const where = frame ? nameFrame(frame, "a lock") : "a lock";
  return selectWaits(place.waits, messages).map(({ fromMs, untilMs }) => {
    const ms = Number((untilMs - fromMs).toPrecision(2));
    const text = `a ${unit} waits ${ms} ms at ${where}`;
    const end = {
      atMs: untilMs - ROUNDING_MS,
      text: `the wait of ${ms} ms ends`,
    };
    return { kind: "wait", fromMs, node: place.node, text, end };
  });
}

/** The time during which a thread was delayed. */
interface Wait {
  fromMs: number;
  untilMs: number;
}

/**
 * Selects the wait that spans the most messages. A further wait is selected only if
 * it spans at least one message.
 */
function selectWaits(
  waits: readonly Wait[],
  messages: readonly TracedMessage[],
): Wait[] {
  const times = messages.map(({ sentMs }) => sentMs);
  const countMessagesDuring = ({ fromMs, untilMs }: Wait) =>
    times.filter((ms) => fromMs < ms && ms < untilMs - ROUNDING_MS).length;
  const busiestFirst = waits.toSorted((a, b) =>
    countMessagesDuring(b) - countMessagesDuring(a)
  );
  return busiestFirst.slice(0, MAX_WAITS)
    .filter((wait, i) => i === 0 || countMessagesDuring(wait) > 0);
}

/** Describes where a thread was held up, for the timeline of a whole run. */
export function waitText(unit: string, node: string, frames: Stack): string {
  const calls = frames.toReversed().map((frame) => nameFrame(frame)).join(
    " → ",
  );
  return `a ${unit} of ${node} was held up at ${calls || "a lock"}`;
}

/** Returns a frame's file and line, or else its function, or else `fallback`. */
function nameFrame(frame: Place, fallback = "?"): string {
  if (frame.line) return fileAndLine(frame);
  return frame.name ?? fallback;
}
