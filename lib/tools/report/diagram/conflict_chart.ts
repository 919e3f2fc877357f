/**
 * Draws the operations that show a register to be not linearizable. Each
 * operation is a bar on a time axis, from its request to its reply.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { clientOf } from "../../../testing/causes/messages/message.ts";
import { describeRegisterOperation } from "../../../testing/causes/phrases.ts";
import { escape } from "../../../util/html.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";

// All sizes are in px.
const WIDTH = 900;
/**
 * The margins beside the bars. The left margin has the names of the clients and
 * nodes.
 */
const LEFT = 130;
const RIGHT = 40;
const ROW_HEIGHT = 52;
/** The distance from the top of a row to its bar. The bar's label is in between. */
const BAR_TOP = 32;
const BAR_HEIGHT = 16;
const MIN_BAR_WIDTH = 2;
/** The space between the last row and the axis. */
const BOTTOM = 10;
const AXIS_HEIGHT = 36;
/**
 * The width of a label on the axis. If the ticks are closer than this, every
 * other label is drawn lower.
 */
const LABEL_WIDTH = 70;
const LABEL_OFFSETS = { upper: 16, lower: 30 };
/** The baselines of the texts beside and above a bar, relative to its top. */
const BASELINES = { ends: 13, label: -6 };
/** The bar of an operation with an unknown outcome is faded. */
const UNKNOWN_OPACITY = 0.4;

/**
 * Returns the chart as SVG. The first operation contradicts the others, and is red.
 * Events are spaced evenly: only their order matters, and most take under 1 ms.
 */
export function conflictChart(operations: readonly HistoryEntry[]): string {
  const moments = operations.flatMap(({ invokedAt, completedAt }) => [
    invokedAt,
    completedAt,
  ]);
  const times = [...new Set(moments)].sort((a, b) => a - b);
  const gap = (WIDTH - LEFT - RIGHT) / Math.max(1, times.length - 1);
  const xOf = (ms: number) => Math.round(LEFT + times.indexOf(ms) * gap);
  const axisY = operations.length * ROW_HEIGHT + BOTTOM;

  const ticks = times.map((ms, i) => {
    const isLower = gap < LABEL_WIDTH && i % 2 === 1;
    const offset = isLower ? LABEL_OFFSETS.lower : LABEL_OFFSETS.upper;
    const [x, y] = [xOf(ms), axisY + offset];
    const text = ms === Infinity ? "unknown" : `${(ms / 1000).toFixed(4)} s`;
    return `<line x1="${x}" x2="${x}" y1="0" y2="${axisY}" stroke="var(--line)"/>` +
      `<text x="${x}" y="${y}" text-anchor="middle" font-size="12">${text}</text>`;
  });
  const bars = operations.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .map((entry, row) =>
      drawBar(entry, {
        from: xOf(entry.invokedAt),
        to: xOf(entry.completedAt),
        y: row * ROW_HEIGHT + BAR_TOP,
        colour: entry === operations[0] ? "var(--bad)" : "var(--accent)",
      })
    );
  const height = axisY + AXIS_HEIGHT;
  const shapes = [...ticks, ...bars].join("\n");
  return `<svg viewBox="0 0 ${WIDTH} ${height}" font-size="14">${shapes}</svg>`;
}

function drawBar(
  entry: HistoryEntry,
  { from, to, y, colour }: {
    from: number;
    to: number;
    y: number;
    colour: string;
  },
): string {
  const ends = escape(`${clientOf(entry)} → ${entry.node}`);
  const label = escape(shortened(describeOperation(entry)));
  const width = Math.max(MIN_BAR_WIDTH, to - from);
  const opacity = entry.status === "info" ? UNKNOWN_OPACITY : 1;
  // The label extends towards the middle, where there is room.
  const [labelX, anchor] = from < WIDTH / 2 ? [from, "start"] : [to, "end"];
  const [endsY, labelY] = [y + BASELINES.ends, y + BASELINES.label];
  return `<text x="0" y="${endsY}">${ends}</text>
<rect data-operation="${entry.index}" x="${from}" y="${y}" width="${width}" height="${BAR_HEIGHT}" rx="3" fill="${colour}" opacity="${opacity}"/>
<text x="${labelX}" y="${labelY}" text-anchor="${anchor}" fill="${colour}">${label}</text>`;
}

function describeOperation(entry: HistoryEntry): string {
  const { index, status, error } = entry;
  const text = `operation ${index}: ${describeRegisterOperation(entry)}`;
  if (status === "ok") return text;
  return status === "fail"
    ? `${text}, refused: ${error}`
    : `${text}, outcome unknown`;
}
