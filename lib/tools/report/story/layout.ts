/**
 * Divides the rows of a terminal among the parts of a run's story. The story is
 * everything below the verdict's opening lines: the cause, the timeline, the
 * quoted source and the advice.
 */
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import { statementLines } from "../../diagnosis/words/note.ts";
import type { Sources } from "../../source/sources.ts";
import { essentialEvents, reservedRows } from "../evidence/timeline.ts";
import { shortTimeline } from "./fit.ts";
import { listOpeningLines } from "./opening.ts";
import { type Parts, renderParts, terminalLines } from "./parts.ts";
import { rowsOf, SCREEN, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/** Placeholders for `Details:` and the next step, if they are not known yet. */
const USUAL_END = ["", ""];
/** The largest number of rows of source, which `--verbose` shows. */
const MAX_SOURCE_ROWS = 200;

/** The parts whose length depends on the room. */
interface Evidence {
  timeline: readonly string[];
  source: readonly string[];
  /** Whether events or functions are left out. */
  isFolded: boolean;
}

/** Lays out a story. Only the timeline and the source are shortened to fit the screen. */
export function layOutStory(
  run: Diagnosed,
  sources: Sources,
  style: Style,
): string[] {
  const { story } = run.diagnosis;
  if (hasOnlyCaveats(story)) return terminalLines(story.caveats);
  const parts = renderParts(run, sources, style);
  return joinParts(parts, fitEvidence(run, parts, style));
}

/** Whether a story has nothing to add to the opening lines, except caveats. */
export function hasOnlyCaveats(
  { isComplete, hasLookedForLines }: Story,
): boolean {
  return isComplete && !hasLookedForLines;
}

/**
 * Chooses the timeline and the source that fit on the screen together. If both
 * don't fit, the timeline is shortened first.
 */
function fitEvidence(run: Diagnosed, parts: Parts, style: Style): Evidence {
  const { below = USUAL_END, rows: height = 0 } = style;
  const opening = statementLines(listOpeningLines(run));
  const roomForSource = (evidence: Omit<Evidence, "source">) => {
    // The one row of this empty source is left for the shell's prompt.
    const lines = joinParts(parts, { ...evidence, source: [""] });
    const usedRows = rowsOf([...opening, ...lines, ...below], style);
    return Math.max(SCREEN.rows, height) - usedRows;
  };

  const whole = {
    timeline: timelineRows(parts.events, style),
    isFolded: false,
  };
  const needed = parts.source({ room: MAX_SOURCE_ROWS, isTight: true }).length;
  const room = style.isVerbose ? MAX_SOURCE_ROWS : roomForSource(whole);
  if (needed <= room || needed === 0) {
    return { ...whole, source: parts.source({ room }) };
  }

  // The essential lines of the functions matter more than most of the timeline.
  const excess = needed - roomForSource({ ...whole, isFolded: true });
  const leastRows = countEssentialRows(parts, style) +
    reservedRows(parts.events, run.diagnosis.story);
  const rows = Math.max(leastRows, whole.timeline.length - excess);
  const folded = {
    timeline: shortTimeline(parts.events, rows, style, { countsRest: false }),
    isFolded: true,
  };
  return { ...folded, source: parts.source({ room: roomForSource(folded) }) };
}

function joinParts(
  parts: Parts,
  { timeline, source, isFolded }: Evidence,
): string[] {
  return [
    ...spaced([parts.repeat]),
    ...parts.details,
    ...spaced([
      parts.cause,
      [...parts.timelineHeading, ...timeline],
      parts.facts,
      parts.uncaught,
      source,
      parts.advice,
      parts.extras,
    ]),
    "",
    ...parts.caveats,
    ...parts.remarks({ isFolded }),
  ];
}

/** Counts the rows of those events that a timeline should never lose. */
export function countEssentialRows({ events }: Parts, style: Style): number {
  return timelineRows(essentialEvents(events), style).length;
}

/** Puts a blank line before each part that isn't empty. */
export function spaced(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((part) => part.length > 0 ? ["", ...part] : []);
}
