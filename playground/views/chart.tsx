/** The number of pending requests over time. */
import type { Frame } from "../frame.ts";
import type { Chart as ChartData, Curve } from "../panels.ts";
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
    `${points.at(-1)![1]} at ${node}`;
  const peakOf = ({ points }: Curve) => Math.max(...points.map(([, n]) => n));
  const highest = curves.find((curve) => peakOf(curve) === most)!;
  const others = curves.filter((curve) => curve !== highest);
  return (
    <figure class="chart">
      <figcaption>
        Waiting requests: <b>{textOf(highest)}</b>
        {others.map((curve) => `, ${textOf(curve)}`)}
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
        {others.map((curve) => (
          <path key={curve.node} class="curve other" d={lineOf(curve)} />
        ))}
        <path class="curve" d={lineOf(highest)} />
        <text x={left} y={height - 4}>0</text>
        <text x={width - right} y={height - 4} text-anchor="end">
          {ms(nowMs)}
        </text>
      </svg>
    </figure>
  );
}
