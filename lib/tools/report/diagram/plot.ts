/**
 * Frames the SVG of a chart, so that it fits any width while its text keeps its
 * size. Shapes therefore give their horizontal positions in %, and their
 * vertical positions in px.
 */
import { Html, markup } from "../../../testing/util/html.ts";

/** The distance from a grid line to the end of its label, in px. */
const LABEL_GAP = 6;
/** The distance from the plot to the baseline of a label below it, in px. */
const BASELINE = 22;

/** A horizontal line across the plot, with a label to its left. */
export interface GridLine {
  y: number;
  label: string;
}

/** A label below the plot. */
export interface Tick {
  /** The position, as a fraction of the width. */
  at: number;
  label: string;
  /** Whether a narrow chart leaves the label out. */
  isMinor?: boolean;
}

/** The contents of a chart. */
export interface Plot {
  /** The description for screen readers. */
  name: string;
  height: number;
  grid: readonly GridLine[];
  ticks: readonly Tick[];
  /** The SVG behind the grid. */
  background?: readonly string[];
  /** The SVG in front of the grid. */
  shapes: readonly string[];
}

/** Formats a fraction of the width, such as "12.5%". */
export function percent(fraction: number): string {
  return `${Number((100 * fraction).toFixed(2))}%`;
}

/** Returns a chart. The labels stand in margins around its plot. */
export function drawPlot(plot: Plot): Html {
  const { name, height, grid, ticks, background = [], shapes } = plot;
  const longest = Math.max(...grid.map(({ label }) => label.length));
  const lines = grid.map(({ y, label }) =>
    markup`<line x2="100%" y1="${y}" y2="${y}"/><text x="${-LABEL_GAP}" y="${y}" dy="4" text-anchor="end">${label}</text>`
  );
  const labels = ticks.map(({ at, label, isMinor }) => {
    const kind = isMinor ? "tick minor" : "tick";
    const [x, y] = [percent(at), height + BASELINE];
    return markup`<text class="${kind}" x="${x}" y="${y}">${label}</text>`;
  });
  const [behind, inFront] = [background, shapes].map((svg) =>
    new Html(svg.join(""))
  );
  return markup`<div class="plot" style="--label:${longest}ch"><svg height="${height}" role="img" aria-label="${name}">
${behind}${lines}${inFront}
${labels}</svg></div>`;
}
