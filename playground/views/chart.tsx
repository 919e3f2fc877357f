/** A chart of the number of pending requests over time. */
import type { VNode } from "preact";
import { formatMs } from "../page/format_ms.ts";
import type { Chart as ChartData, Curve } from "../panels.ts";
import { termColours } from "./colours.ts";
import { mix } from "./geometry.ts";
import { palette } from "./palette.ts";

/** The size and the margins of the drawing, in the units of its `viewBox`. */
const WIDTH = 320;
const HEIGHT = 120;
const MARGINS = { top: 8, right: 6, bottom: 18, left: 12 };
/** The left margin grows by this width for each digit of the vertical scale. */
const DIGIT_WIDTH = 8;
/** The scale goes at least up to this number. */
const MIN_SCALE = 4;
/**
 * Each curve is shifted up by this much more than the previous curve, so that
 * equal curves don't hide each other.
 */
const CURVE_OFFSET = 1.5;

/** Draws the curves as steps, from the start of the run up to `nowMs`. */
export function Chart(
  { chart: { curves, most }, nowMs }: { chart: ChartData; nowMs: number },
): VNode {
  const highest = Math.max(MIN_SCALE, most);
  const left = MARGINS.left + DIGIT_WIDTH * Math.max(2, String(highest).length);
  const right = WIDTH - MARGINS.right;
  const bottom = HEIGHT - MARGINS.bottom;
  const x = (atMs: number) => mix(left, right, atMs / Math.max(1, nowMs));
  const y = (count: number) => mix(bottom, MARGINS.top, count / highest);
  const toStepPath = ({ points }: Curve) =>
    points.map(([atMs, count], index) =>
      index === 0 ? `M${x(atMs)} ${y(count)}` : `H${x(atMs)}V${y(count)}`
    ).join("");
  return (
    <figure class="chart">
      <figcaption>
        Waiting requests:{" "}
        {curves.map((curve, index) => (
          <span key={index} style={{ color: curveColour(curve) }}>
            {index > 0 && ", "}
            {describeLatest(curve)}
          </span>
        ))}
      </figcaption>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        role="img"
        aria-label={`${most} at most`}
      >
        {[0, highest].map((count) => (
          <g key={count}>
            <line
              class="grid"
              x1={left}
              x2={right}
              y1={y(count)}
              y2={y(count)}
            />
            <text x={left - 5} y={y(count) + 4} text-anchor="end">{count}</text>
          </g>
        ))}
        {curves.map((curve, index) => (
          <path
            key={index}
            class="curve"
            transform={`translate(0 ${-CURVE_OFFSET * index})`}
            stroke={curveColour(curve)}
            d={toStepPath(curve)}
          />
        ))}
        <text x={left} y={HEIGHT - 4}>0</text>
        <text x={right} y={HEIGHT - 4} text-anchor="end">
          {formatMs(nowMs)}
        </text>
      </svg>
    </figure>
  );
}

function describeLatest({ points, node = "all nodes" }: Curve): string {
  const [, count = 0] = points.at(-1) ?? [];
  return `${count}\u00a0at\u00a0${node}`;
}

/**
 * Returns a colour that depends only on the node's number, so that a node has
 * the same colour in each run. The sum over all nodes has the first colour.
 */
function curveColour({ node }: Curve): string {
  const nodeNumber = node === undefined ? 0 : Number(node.slice("n".length));
  // Nodes count from 0, and terms from 1.
  return termColours(nodeNumber + 1, palette.value).strong;
}
