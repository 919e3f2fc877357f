/** The number of pending requests over time. */
import type { Frame } from "../frame.ts";
import type { Chart as ChartData } from "../panels.ts";
import { ms } from "../page/model.ts";

const SIZE = {
  width: 320,
  height: 120,
  digit: 8,
  right: 6,
  top: 8,
  bottom: 18,
};

export function Chart(
  { chart: { points, most }, at: { nowMs, nodes } }: {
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
  const line = points.map(([atMs, count], i) =>
    i === 0 ? `M${x(atMs)} ${y(count)}` : `H${x(atMs)}V${y(count)}`
  ).join("");
  const now = nodes.reduce((sum, { pending }) => sum + pending, 0);
  return (
    <figure class="chart">
      <figcaption>
        Waiting requests of all nodes together: {now}
      </figcaption>
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={`${now} now, ${most} at most`}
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
        <path class="area" d={`${line}V${y(0)}H${x(0)}Z`} />
        <path class="curve" d={line} />
        <text x={left} y={height - 4}>0</text>
        <text x={width - right} y={height - 4} text-anchor="end">
          {ms(nowMs)}
        </text>
      </svg>
    </figure>
  );
}
