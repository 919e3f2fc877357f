/** The number of pending requests over time. */
import type { Frame } from "../frame.ts";
import type { Chart as ChartData, Curve } from "../panels.ts";
import { ms } from "../page/model.ts";
import { theme } from "../page/theme.ts";
import { termColours } from "./colours.ts";

const SIZE = {
  width: 320,
  height: 120,
  digit: 8,
  right: 6,
  top: 8,
  bottom: 18,
};

/** The distance between lines that are equal. */
const SHIFT = 1.5;

export function Chart(
  { chart: { curves, most }, at: { nowMs } }: {
    chart: ChartData;
    at: Frame;
  },
) {
  const { width, height, digit, right, top, bottom } = SIZE;
  const high = Math.max(4, most);
  const left = 12 + digit * Math.max(2, String(high).length);
  const x = (atMs: number) =>
    left + (width - left - right) * atMs / Math.max(1, nowMs);
  const y = (count: number) =>
    height - bottom - (height - top - bottom) * count / high;
  const lineOf = ({ points }: Curve) =>
    points.map(([atMs, count], i) =>
      i === 0 ? `M${x(atMs)} ${y(count)}` : `H${x(atMs)}V${y(count)}`
    ).join("");
  const textOf = ({ points, node = "all nodes" }: Curve) =>
    `${points.at(-1)![1]}\u00a0at\u00a0${node}`;
  // A node has the same colour in each run.
  const colourOf = ({ node = "n0" }: Curve) =>
    termColours(Number(node.slice(1)) + 1, theme.value === "dark").strong;
  return (
    <figure class="chart">
      <figcaption>
        Waiting requests:{" "}
        {curves.map((curve, i) => (
          <span key={i} style={{ color: colourOf(curve) }}>
            {i > 0 && ", "}
            {textOf(curve)}
          </span>
        ))}
      </figcaption>
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={`${most} at most`}
      >
        {[0, high].map((count) => (
          <g key={count}>
            <line
              class="grid"
              x1={left}
              x2={width - right}
              y1={y(count)}
              y2={y(count)}
            />
            <text x={left - 5} y={y(count) + 4} text-anchor="end">{count}</text>
          </g>
        ))}
        {curves.map((curve, i) => (
          <path
            key={i}
            class="curve"
            transform={`translate(0 ${-SHIFT * i})`}
            stroke={colourOf(curve)}
            d={lineOf(curve)}
          />
        ))}
        <text x={left} y={height - 4}>0</text>
        <text x={width - right} y={height - 4} text-anchor="end">
          {ms(nowMs)}
        </text>
      </svg>
    </figure>
  );
}
