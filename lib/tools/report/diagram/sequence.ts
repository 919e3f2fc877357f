/**
 * Draws a few messages as rows of HTML, each of which the reader can select.
 * Unlike an SVG, it keeps its text legible at any width.
 */
import { isClient } from "../../../testing/explain/messages/message.ts";
import { formatPreciseSeconds } from "../../../testing/explain/phrases.ts";
import { SERVICES } from "../../../core/node/services.ts";
import { type Content, type Html, markup } from "../../../util/html.ts";
import type { Arrow, Period } from "../../diagnosis/story/story.ts";

/** With more lanes, all clients share one. */
const MAX_LANES = 6;
const CLIENTS = "clients";

/** A row. `tie` orders rows with the same time. */
type Row =
  & { atMs: number; tie: number }
  & ({ arrow: Arrow } | { period: Period; isEnd: boolean });

/** Draws the messages in their order, and the periods between them. Time is not to scale. */
export function sequence(
  arrows: readonly Arrow[],
  periods: readonly Period[],
): Html {
  const lanes = new Lanes(arrows);
  const lastMs = arrows.at(-1)!.atMs;
  const rows = [
    ...arrows.map((arrow): Row => ({ atMs: arrow.atMs, tie: 0, arrow })),
    ...periods.flatMap((period): Row[] => {
      const { kind, fromMs } = period;
      const untilMs = period.end?.atMs ?? Infinity;
      // A fault affects the messages of its first moment, but a thread has to get one first.
      const tie = kind === "fault" ? -1 : 1;
      const start = { atMs: fromMs, tie, period, isEnd: false };
      const end = { atMs: untilMs, tie: -2, period, isEnd: true };
      const hasEnd = fromMs < untilMs && (untilMs <= lastMs || kind === "wait");
      return hasEnd ? [start, end] : [start];
    }),
  ].sort((a, b) => a.atMs - b.atMs || a.tie - b.tie);
  const active = new Set<Period>();
  const drawn = rows.map((row, i) => {
    if ("period" in row) active.add(row.period);
    const behind = [...active].map((period) =>
      backgroundOf(period, lanes, edgeOf(period, row))
    );
    const time = timeText(row.atMs);
    const start = markup`<time>${
      (i === 0 || time !== timeText(rows[i - 1]!.atMs)) && time
    }</time><span class="track">${behind}`;
    if ("arrow" in row) return arrowRow(row.arrow, start, lanes);
    const { period, isEnd } = row;
    if (isEnd || period.isMoment) active.delete(period);
    return markup`<div class="step ${period.kind}">${start}${
      caption(
        period.node === undefined ? 50 : lanes.xOf(period.node),
        isEnd ? period.end?.text : period.text,
      )
    }</span></div>\n`;
  });
  return markup`<div class="sequence" style="--lanes:${lanes.names.length}">
<div class="lanes">${lanes.names.map((name) => markup`<b>${name}</b>`)}</div>
${drawn}</div>`;
}

class Lanes {
  /** Clients come first, and services last. */
  readonly names: readonly string[];
  readonly sharesClients: boolean;

  constructor(arrows: readonly Arrow[]) {
    const ids = [...new Set(arrows.flatMap(({ src, dest }) => [src, dest]))];
    const rank = (id: string) => isClient(id) ? 0 : SERVICES.has(id) ? 2 : 1;
    ids.sort((a, b) =>
      rank(a) - rank(b) || a.localeCompare(b, "en", { numeric: true })
    );
    this.sharesClients = ids.length > MAX_LANES;
    this.names = [...new Set(ids.map((id) => this.#nameOf(id)))];
  }

  /** Returns the position of a lane, in % of the width. */
  xOf(id: string): number {
    return this.at(this.names.indexOf(this.#nameOf(id)) + 0.5);
  }

  at(index: number): number {
    return Math.round(1000 * index / this.names.length) / 10;
  }

  #nameOf(id: string): string {
    return this.sharesClients && isClient(id) ? CLIENTS : id;
  }
}

function timeText(ms: number): string {
  return ms < 0 ? "set-up" : formatPreciseSeconds(ms);
}

/** Returns the class of a bar in the row in which its period starts or ends. */
function edgeOf(period: Period, row: Row): string {
  if (!("period" in row) || row.period !== period) return "";
  return row.isEnd ? "end" : "start";
}

/** Draws a period as a bar on its node's lane, or as a band with a wall between separated lanes. */
function backgroundOf(
  { kind, node, drops = {} }: Period,
  lanes: Lanes,
  edge: string,
): Content {
  if (node !== undefined) {
    return markup`<i class="bar ${kind} ${edge}" style="left:${
      lanes.xOf(node)
    }%"></i>`;
  }
  const separates = (a: string, b: string) =>
    Object.entries(drops).some(([dest, from]) =>
      dest === a && from.includes(b) || dest === b && from.includes(a)
    );
  const walls = lanes.names.map((name, i) =>
    i > 0 && separates(lanes.names[i - 1]!, name) &&
    markup`<i class="wall" style="left:${lanes.at(i)}%"></i>`
  );
  return markup`<i class="band"></i>${walls}`;
}

function arrowRow(arrow: Arrow, start: Html, lanes: Lanes): Html {
  const { m, src, dest, type, fields, isReply, isLost, operation } = arrow;
  // Verdicts name operations by their numbers, so the diagram has those too.
  const isStart = isClient(src) && operation !== undefined;
  const labels = arrow.labels.map(({ text }) => text);
  const remark = [...isStart ? [`operation ${operation}`] : [], ...labels].join(
    ", ",
  );
  const [from, to] = [lanes.xOf(src), lanes.xOf(dest)];
  // A lost message ends half a lane before its receiver.
  const end = isLost ? to - Math.sign(to - from) * lanes.at(0.5) : to;
  const shape = [
    from === to ? "self" : from < to ? "right" : "left",
    isReply ? "reply" : "",
    isLost ? "lost" : "",
  ].join(" ");
  const client = lanes.sharesClients && [src, dest].find(isClient);
  return markup`<label class="step ${arrow.isBlamed && "blamed"}">
<input type="radio" name="shown" value="${m}" aria-label="${
    [`${src} to ${dest}: ${type} ${fields}`, remark].filter(Boolean).join(", ")
  }">${start}${
    caption(
      (from + to) / 2,
      markup`<span>${client && `${client}: `}<b>${type}</b> ${fields}</span>${
        remark && markup`<em>${remark}</em>`
      }`,
    )
  }<i class="arrow ${shape}" style="left:${Math.min(from, end)}%;width:${
    Math.abs(end - from).toFixed(1)
  }%"></i></span></label>\n`;
}

/** Places a text near `x`, but keeps it inside the diagram. */
function caption(x: number, text: Content): Html {
  return markup`<span class="caption" style="--x:${x}"><span>${text}</span></span>`;
}
