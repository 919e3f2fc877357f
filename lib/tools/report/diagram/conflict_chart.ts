/**
 * Draws the operations that show a register to be not linearizable. Each
 * operation is a bar from its request to its reply, below a caption.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { clientOf } from "../../../testing/causes/messages/message.ts";
import { describeRegisterOperation } from "../../../testing/causes/phrases.ts";
import { type Html, markup } from "../../../testing/util/html.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";
import { percent } from "./plot.ts";

/**
 * Returns the chart. The first operation contradicts the others, and is red.
 * Events are spaced evenly: only their order matters, and most take under 1 ms.
 */
export function conflictChart(operations: readonly HistoryEntry[]): Html {
  const moments = operations.flatMap(({ invokedAt, completedAt }) => [
    invokedAt,
    completedAt,
  ]);
  const times = [...new Set(moments)].sort((a, b) => a - b);
  const gaps = Math.max(1, times.length - 1);
  const positionOf = (ms: number) => times.indexOf(ms) / gaps;
  const rows = operations.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .map((entry) =>
      drawRow(entry, {
        from: positionOf(entry.invokedAt),
        to: positionOf(entry.completedAt),
        colour: entry === operations[0] ? "var(--bad)" : "var(--accent)",
      })
    );
  return markup`<div class="conflict" style="--gaps:${gaps}">${rows}</div>`;
}

/** Draws an operation. `from` and `to` are fractions of the width. */
function drawRow(
  entry: HistoryEntry,
  { from, to, colour }: { from: number; to: number; colour: string },
): Html {
  const label = shortened(describeOperation(entry));
  const ends = `${clientOf(entry)} → ${entry.node}, ${describeTimes(entry)}`;
  const middle = Math.round(100 * (from + to) / 2);
  const [left, width] = [percent(from), percent(to - from)];
  const shade = entry.status === "info" ? "faded" : "";
  return markup`<div data-operation="${entry.index}" style="color:${colour}">
<span class="caption" style="--x:${middle}"><span>${label} <small class="soft">${ends}</small></span></span>
<i class="${shade}" style="margin-left:${left};width:${width}"></i></div>`;
}

function describeTimes({ invokedAt, completedAt }: HistoryEntry): string {
  const format = (ms: number) => `${(ms / 1000).toFixed(4)} s`;
  const end = completedAt === Infinity ? "" : ` to ${format(completedAt)}`;
  return `from ${format(invokedAt)}${end}`;
}

function describeOperation(entry: HistoryEntry): string {
  const { index, status, error } = entry;
  const text = `operation ${index}: ${describeRegisterOperation(entry)}`;
  if (status === "ok") return text;
  return status === "fail"
    ? `${text}, refused: ${error}`
    : `${text}, outcome unknown`;
}
