/** Draws curves as SVG, on axes that start at zero. */
import { escape, Html } from "../../util/html.ts";
import { rounded } from "./amounts.ts";

export type Point = readonly [x: number, y: number];

export interface Curve {
  label: string;
  points: readonly Point[];
}

const WIDTH = 560;
const HEIGHT = 280;
/** The edges of the area for the curves, in pixels. */
const PLOT = { left: 50, right: 540, top: 15, bottom: 230 } as const;
const LEGEND_ROW_HEIGHT = 18;
/** An axis has at most this many steps between its ticks. */
const MAX_STEPS = 7;
/** The colour of each curve. A chart must not have more curves than colours. */
const COLOURS = ["accent", "mark", "good", "bad", "soft"]
  .map((name) => `var(--${name})`);

/** Maps the values of an axis to pixels. */
interface Scale {
  pixelOf(value: number): string;
  ticks: number[];
}

/**
 * Draws a line chart with a heading and a legend. The titles must be trusted
 * text, because they aren't escaped.
 */
export function drawChart(
  yTitle: string,
  xTitle: string,
  curves: readonly Curve[],
): Html {
  const points = curves.flatMap((curve) => curve.points);
  const xScale = createScale(points.map(([x]) => x), PLOT.left, PLOT.right);
  const yScale = createScale(points.map(([, y]) => y), PLOT.bottom, PLOT.top);
  const lines = curves.filter((curve) => curve.points.length > 0)
    .map((curve, index) => drawCurve(curve, index, xScale, yScale));
  const axes = drawGrid(yScale) + drawXAxis(xScale, xTitle);
  return new Html(`<h3>${yTitle}</h3>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${yTitle} against ${xTitle}" font-size="13" text-anchor="middle">
${axes}
${lines.join("\n")}</svg>`);
}

/** Draws a curve, and its row of the legend. */
function drawCurve(
  { label, points }: Curve,
  index: number,
  xScale: Scale,
  yScale: Scale,
): string {
  const colour = COLOURS[index];
  const path = points
    .map(([x, y]) => `${xScale.pixelOf(x)},${yScale.pixelOf(y)}`)
    .join(" ");
  const left = PLOT.left + 12;
  const top = PLOT.top + LEGEND_ROW_HEIGHT * (index + 1);
  const text = escape(label);
  return `<polyline points="${path}" fill="none" stroke="${colour}" stroke-width="2"/>` +
    `<text x="${left}" y="${top}" text-anchor="start" fill="${colour}">${text}</text>`;
}

/** Draws a horizontal line for each tick, with its value to the left. */
function drawGrid({ ticks, pixelOf }: Scale): string {
  const labelEnd = PLOT.left - 8;
  return ticks.map((value) => {
    const y = pixelOf(value);
    const text = rounded(value);
    return `<path d="M${PLOT.left} ${y}H${PLOT.right}" stroke="var(--line)"/>` +
      `<text x="${labelEnd}" y="${y}" dy="4" text-anchor="end">${text}</text>`;
  }).join("");
}

function drawXAxis({ ticks, pixelOf }: Scale, title: string): string {
  const text = (x: string | number, y: number, content: string) =>
    `<text x="${x}" y="${y}">${content}</text>`;
  const labels = ticks.map((value) =>
    text(pixelOf(value), PLOT.bottom + 20, rounded(value))
  );
  return labels.join("") +
    text((PLOT.left + PLOT.right) / 2, HEIGHT - 6, title);
}

/**
 * Spans the pixels from `start` to `end` with the values from zero to a round
 * number.
 */
function createScale(
  values: readonly number[],
  start: number,
  end: number,
): Scale {
  const largest = Math.max(1, ...values);
  // The step between ticks is the smallest of 1, 2, 5 or 10 times a power of
  // ten that needs at most `MAX_STEPS` steps. For values up to 90, it is 20.
  const power = 10 ** Math.floor(Math.log10(largest / MAX_STEPS));
  const factor = [1, 2, 5].find((n) => n * power * MAX_STEPS >= largest) ?? 10;
  const step = factor * power;
  const steps = Math.ceil(largest / step);
  return {
    pixelOf: (value) =>
      (start + (end - start) * value / step / steps).toFixed(1),
    ticks: Array.from({ length: steps + 1 }, (_, index) => index * step),
  };
}
