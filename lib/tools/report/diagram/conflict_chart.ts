/** Draws operations on a register as bars, from their requests to their replies. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { clientOf } from "../../../testing/explain/messages/message.ts";
import { describeRegisterOperation } from "../../../testing/explain/phrases.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";
import { escape } from "../../../util/html.ts";

/** Sizes, in px. */
const WIDTH = 900;
const LEFT = 130;
const RIGHT = 40;
const ROW = 52;

/**
 * Returns the chart as SVG. The first operation contradicts the others, and is red.
 * Events are spaced evenly: only their order matters, and most take under 1 ms.
 */
export function conflictChart(operations: readonly HistoryEntry[]): string {
  const times = [
    ...new Set(operations.flatMap((one) => [one.invokedAt, one.completedAt])),
  ].sort((a, b) => a - b);
  const gap = (WIDTH - LEFT - RIGHT) / Math.max(1, times.length - 1);
  const xOf = (ms: number) => Math.round(LEFT + times.indexOf(ms) * gap);
  const height = operations.length * ROW + 10;
  const axis = times.map((ms, i) => {
    const text = ms === Infinity ? "unknown" : `${(ms / 1000).toFixed(4)} s`;
    const [x, y] = [xOf(ms), height + (gap < 70 && i % 2 === 1 ? 30 : 16)];
    return `<line x1="${x}" x2="${x}" y1="0" y2="${height}" stroke="var(--line)"/><text x="${x}" y="${y}" text-anchor="middle" font-size="12">${text}</text>`;
  });
  const bars = operations.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .map((entry, row) =>
      barOf(entry, xOf, (row + 1) * ROW - 20, entry === operations[0])
    );
  return `<svg viewBox="0 0 ${WIDTH} ${height + 36}" font-size="14">${
    [...axis, ...bars].join("\n")
  }</svg>`;
}

function barOf(
  entry: HistoryEntry,
  xOf: (ms: number) => number,
  y: number,
  isWrong: boolean,
): string {
  const { index, node, invokedAt, completedAt, status, error } = entry;
  const [from, to] = [xOf(invokedAt), xOf(completedAt)];
  const end = {
    ok: "",
    fail: `, refused: ${error}`,
    info: ", outcome unknown",
  };
  const label = `operation ${index}: ${describeRegisterOperation(entry)}${
    end[status]
  }`;
  const [x, anchor] = from < WIDTH / 2 ? [from, "start"] : [to, "end"];
  const colour = isWrong ? "var(--bad)" : "var(--accent)";
  return `<text x="0" y="${y + 13}">${
    escape(`${clientOf(entry)} → ${node}`)
  }</text>
<rect data-operation="${index}" x="${from}" y="${y}" width="${
    Math.max(2, to - from)
  }" height="16" rx="3" fill="${colour}" opacity="${
    status === "info" ? 0.4 : 1
  }"/>
<text x="${x}" y="${y - 6}" text-anchor="${anchor}" fill="${colour}">${
    escape(shortened(label))
  }</text>`;
}
