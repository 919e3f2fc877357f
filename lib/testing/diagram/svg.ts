/** Draws the layout of a space-time diagram as SVG. */
import { FAILED, REFUSED } from "./message_colours.ts";
import {
  type Arrow,
  type Banner,
  CHARACTER_WIDTH,
  LABEL_DISTANCE,
  LABEL_PX,
  type LaneTexts,
  type Layout,
  LEFT,
  legendWidth,
  LINE_HEIGHT,
  NAME_PX,
  type Span,
  TEXT_PX,
} from "./layout.ts";
import { escape } from "../../util/html.ts";

/** The width of a bar's column. */
const SLOT = 5;
const MAX_SLOTS = 9;
/** The height of the lanes' names. */
const NAMES = 24;
/** The maximum height of a page. Viewers and browsers draw nothing that is higher. */
const MAX_HEIGHT = 32_767;
const BOTTOM = 12;
/** The bars of RPCs, by state: their colour and their entry in the legend. */
const BARS: Record<string, readonly [colour: string, text: string]> = {
  waiting: ["#4263eb", "request waiting"],
  replied: ["#34a853", "request answered"],
  reaped: ["#d93025", "request timed out"],
  cancelled: ["#9aa0a6", "request cancelled, or lost in a crash"],
};

/** The distance of a lost message's cross from its receiver, in px. */
const LOST_BEFORE = 14;
const CROSS =
  `<path d="M-3.5 -3.5L3.5 3.5M3.5 -3.5L-3.5 3.5" stroke="${FAILED}" stroke-width="2"/>`;
/** The reasons for a loss which mean that the receiver wasn't running. */
const ABSENT: ReadonlySet<string | undefined> = new Set([
  "down",
  "starting",
  "nobody",
]);

/** The position of a label: its start if it is to the right of its lane, else its end. */
interface Label {
  x: number;
  y: number;
  width: number;
  right: boolean;
}

/** Draws a layout, on several pages if it is too high for one. */
export class Drawing {
  readonly #layout: Layout;
  /** The labels on the current page. */
  readonly #labels: Label[] = [];

  /** Creates a drawing. */
  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /** Draws all pages. */
  pages(): string[] {
    const bottom = this.#layout.height;
    const room = MAX_HEIGHT - this.#legend().height - NAMES - BOTTOM;
    const count = Math.ceil(bottom / room);
    return Array.from({ length: count }, (_, i) => {
      const from = i * room;
      return this.#page(from, Math.min(from + room, bottom), i + 1, count);
    });
  }

  #page(from: number, to: number, number: number, count: number): string {
    this.#labels.length = 0;
    const width = this.#layout.width;
    const { parts: legend, height: names } = this.#legend();
    const top = names + NAMES;
    const inside = Math.max(1, round(to - from));
    const height = top + inside + BOTTOM;
    const seen = (fromY: number, toY: number) => toY >= from && fromY <= to;
    const parts = [
      `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="ui-sans-serif, Helvetica, Arial, sans-serif" font-size="${TEXT_PX}">`,
      `<rect width="${width}" height="${height}" fill="#fff"/>`,
      ...this.#drawMarkers(),
      `<svg data-legend="" width="${width}" height="${names}">`,
      ...legend,
      "</svg>",
      count === 1
        ? ""
        : `<text x="20" y="12" font-weight="700">page ${number} of ${count}</text>`,
      ...this.#drawNames(names + 16),
      `<svg y="${top}" width="${width}" height="${inside}" viewBox="0 ${
        round(from)
      } ${width} ${inside}">`,
      ...this.#drawAxis(from, to),
      ...this.#drawLanes(from, to),
      ...this.#layout.spans.filter(({ fromY, toY }) => seen(fromY, toY))
        .map((span) => this.#drawSpan(span)),
      ...this.#layout.arrows.filter(({ fromY, toY }) => seen(fromY, toY))
        .map((arrow) => this.#drawArrow(arrow)),
      ...this.#layout.notes.filter(({ y }) => seen(y - 100, y))
        .map((note) => this.#drawNote(note)),
      ...this.#layout.texts.filter(({ y, texts }) =>
        seen(y, y) && texts.length > 0
      )
        .map((texts) => this.#drawTexts(texts)),
      "</svg>",
      "</svg>",
    ];
    return parts.filter((part) => part !== "").join("\n") + "\n";
  }

  #drawMarkers(): string[] {
    const colours = new Set(this.#layout.arrows.map(({ colour }) => colour));
    const size = this.#layout.dense ? 5 : 6;
    return [
      "<defs>",
      ...[...colours].map((colour) =>
        `<marker id="a${
          colour.slice(1)
        }" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="${size}" markerHeight="${size}" orient="auto-start-reverse"><path d="M0 0L8 4L0 8z" fill="${colour}"/></marker>`
      ),
      "</defs>",
    ];
  }

  /** Explains the colours and marks in the diagram. */
  #legend(): { parts: string[]; height: number } {
    const width = this.#layout.width;
    const has = (is: (arrow: Arrow) => boolean) => this.#layout.arrows.some(is);
    const kinds = new Set(this.#layout.spans.map(({ kind }) => kind));
    const entries: [isThere: boolean, mark: string, text: string][] = [
      ...[
        ...this.#layout.colours,
        ["refused", REFUSED] as const,
        ["failed, or result unknown", FAILED] as const,
      ].map(([kind, colour]): [boolean, string, string] => [
        has((arrow) => arrow.colour === colour),
        `<line x1="0" y1="-4" x2="22" y2="-4" stroke="${colour}" stroke-width="2" marker-end="url(#a${
          colour.slice(1)
        })"/>`,
        kind,
      ]),
      [
        has(({ isReply }) => isReply),
        `<line x1="0" y1="-4" x2="22" y2="-4" stroke="#555" stroke-dasharray="4 2"/>`,
        "reply",
      ],
      [
        has(({ end }) => end === "lost"),
        `<g transform="translate(11 -4)">${CROSS}</g>`,
        "lost",
      ],
      ...Object.entries(BARS).map((
        [how, [colour, text]],
      ): [boolean, string, string] => [
        kinds.has(how),
        `<rect x="9" y="-10" width="3" height="12" fill="${colour}"/>`,
        text,
      ]),
      [
        kinds.has("crash") || kinds.has("pause"),
        `<rect x="6" y="-10" width="10" height="12" fill="#5f6368" opacity="0.45"/>`,
        "node down or paused",
      ],
    ];
    let x = 20;
    let rows = 1;
    const parts = entries.filter(([isThere]) => isThere).map((
      [, mark, text],
    ) => {
      const wide = legendWidth(text.length);
      if (x + wide > width && x > 20) {
        x = 20;
        rows++;
      }
      const part = `<g transform="translate(${x} ${
        4 + rows * 18
      })">${mark}<text x="28">${escapeXml(text)}</text></g>`;
      x += wide;
      return part;
    });
    return { parts, height: 12 + rows * 18 };
  }

  #drawAxis(from: number, to: number): string[] {
    const width = this.#layout.width;
    const parts: string[] = [];
    let lastY = -Infinity;
    let lastT = NaN;
    this.#layout.events.forEach(({ t, e, m }, i) => {
      const y = this.#layout.ys[i]!;
      const drawn = /^(send|recv|lost|end|note)$/.test(e) &&
        i >= this.#layout.first && i <= this.#layout.last &&
        !this.#layout.hidden.has(m!) &&
        y >= from && y <= to;
      if (!drawn || t === lastT || y - lastY < (this.#layout.dense ? 30 : 22)) {
        return;
      }
      lastT = t;
      lastY = y;
      parts.push(
        `<line x1="${LEFT}" y1="${round(y)}" x2="${width - 20}" y2="${
          round(y)
        }" stroke="#f0f1f3"/><text x="${LEFT - 6}" y="${
          round(y + 4)
        }" text-anchor="end" fill="#5f6368">${
          t.toFixed(t < 10_000 ? 1 : 0)
        } ms</text>`,
      );
    });
    return parts;
  }

  #drawNote({ y, text, colour }: Banner) {
    const lines = this.#layout.wrap(text);
    const spans = lines.map((line, i) =>
      `<tspan x="12" y="${
        round(y - 3 - (lines.length - 1 - i) * LINE_HEIGHT)
      }">${escapeXml(line)}</tspan>`
    );
    return `<line x1="8" y1="${round(y)}" x2="${this.#layout.width - 8}" y2="${
      round(y)
    }" stroke="${colour}" stroke-opacity="0.35"/><text fill="${colour}" font-weight="600" paint-order="stroke" stroke="#fff" stroke-width="3">${
      spans.join("")
    }</text>`;
  }

  #drawLanes(from: number, to: number): string[] {
    // Repeat the lanes' names, so that readers of a long diagram needn't scroll
    // back to the top.
    const again: string[] = [];
    for (let y = from + 1200; y < to - 200; y += 1200) {
      again.push(...this.#drawNames(round(y)));
    }
    return [
      ...[...this.#layout.lanes.values()].map((x) =>
        `<line x1="${x}" y1="${round(from)}" x2="${x}" y2="${
          round(to)
        }" stroke="#bdc1c6"/>`
      ),
      ...again,
    ];
  }

  #drawNames(y: number): string[] {
    return [...this.#layout.lanes].map(([id, x]) =>
      `<text data-lane="${
        escapeXml(id)
      }" x="${x}" y="${y}" text-anchor="middle" font-size="${NAME_PX}" font-weight="700" fill="#202124" paint-order="stroke" stroke="#fff" stroke-width="4">${
        escapeXml(id)
      }</text>`
    );
  }

  #drawTexts({ y, texts }: LaneTexts) {
    const spans = texts.map(([id, text]) =>
      `<tspan x="${this.#layout.lanes.get(id)}" y="${round(y - 2)}">${
        escapeXml(text)
      }</tspan>`
    );
    return `<text text-anchor="middle" font-weight="700" fill="#202124" paint-order="stroke" stroke="#fff" stroke-width="4">${
      spans.join("")
    }</text>`;
  }

  #drawSpan({ node, fromY, toY, kind, title, slot }: Span): string {
    const x = this.#layout.lanes.get(node)!;
    const place = `y="${round(fromY)}" height="${
      round(Math.max(1.5, toY - fromY))
    }"><title>${escapeXml(title)}</title></rect>`;
    if (kind === "crash" || kind === "pause") {
      return `<rect x="${x - 5}" width="10" fill="#5f6368" opacity="${
        kind === "crash" ? 0.6 : 0.3
      }" ${place}`;
    }
    // If there are more bars than fit before the next lane, the extra ones
    // overlap.
    const room = Math.max(0, Math.floor((this.#layout.laneGap - 14) / SLOT));
    const left = x + 5 + Math.min(slot, MAX_SLOTS, room) * SLOT;
    return `<rect x="${left}" width="3" fill="${BARS[kind]![0]}" ${place}`;
  }

  #drawArrow(arrow: Arrow): string {
    const { event, fromY, toY, end, why, colour, isReply } = arrow;
    const { src, dest, body, t, m } = event;
    const from = this.#layout.lanes.get(src!)!;
    const to = this.#layout.lanes.get(dest!)!;
    const style = `stroke="${colour}" stroke-width="${
      this.#layout.dense ? 1 : 1.3
    }" fill="none"${isReply ? ' stroke-dasharray="5 2"' : ""}${
      end === "recv" ? ` marker-end="url(#a${colour.slice(1)})"` : ""
    }`;
    const title = `<title>${
      escapeXml(
        `${t} ms: message ${m} ${src} to ${dest}${
          end === "lost"
            ? `, lost: ${why}`
            : end === "open"
            ? ", on its way"
            : ""
        }\n${JSON.stringify(body)}`,
      )
    }</title>`;
    if (from === to) {
      return this.#drawLoop(arrow, from, `${style} data-m="${m}"`, title);
    }
    // A lost message ends shortly before its receiver, unless that wasn't running.
    const part = end === "recv" || ABSENT.has(why)
      ? 1
      : end === "open"
      ? 0.45
      : 1 - Math.min(0.5, LOST_BEFORE / Math.abs(to - from));
    const x = from + (to - from) * part;
    const y = end === "open" ? fromY + 8 : fromY + (toY - fromY) * part;
    const mark = end === "lost"
      ? `<g transform="translate(${round(x)} ${round(y)})">${CROSS}</g>`
      : "";
    return `<g data-m="${m}">${title}<line x1="${from}" y1="${
      round(fromY)
    }" x2="${round(x)}" y2="${round(y)}" ${style}/>${mark}${
      this.#layout.isLabelled ? label(arrow, from, to, this.#labels) : ""
    }</g>`;
  }

  #drawLoop(
    { fromY, toY }: Arrow,
    x: number,
    style: string,
    title: string,
  ): string {
    const out = x - 26;
    return `<path d="M${x} ${round(fromY)}C${out} ${round(fromY)} ${out} ${
      round(toY)
    } ${x} ${round(toY)}" ${style}>${title}</path>`;
  }
}

/** Draws a label near the start of its arrow, or further on if another label is there. */
function label(
  { fromY, toY, text, colour }: Arrow,
  from: number,
  to: number,
  others: Label[],
): string {
  const right = to > from;
  const slope = (toY - fromY) / Math.abs(to - from);
  const width = text.length * LABEL_PX * CHARACTER_WIDTH;
  const place = (away: number): Label => ({
    x: right ? from + away : Math.max(from - away, 4 + width),
    y: fromY + slope * away - 2,
    width,
    right,
  });
  const first = right ? LABEL_DISTANCE : 10;
  let [at, away] = [place(first), first];
  while (
    others.some((other) => overlaps(at, other)) &&
    away + 2 * width < Math.abs(to - from)
  ) at = place(away += width / 2);
  others.push(at);
  const { x, y } = at;
  return `<text x="${round(x)}" y="${
    round(y)
  }" font-size="${LABEL_PX}" fill="${colour}"${
    right ? "" : ' text-anchor="end"'
  } paint-order="stroke" stroke="#fff" stroke-width="2.5">${
    escapeXml(text)
  }</text>`;
}

function overlaps(a: Label, b: Label): boolean {
  const left = ({ x, width, right }: Label) => right ? x : x - width;
  return Math.abs(a.y - b.y) < LABEL_PX &&
    left(a) < left(b) + b.width && left(b) < left(a) + a.width;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

function escapeXml(text: string): string {
  return escape(text).replaceAll(">", "&gt;")
    // Control characters are not allowed in XML, not even escaped.
    .replace(/[^\P{Cc}\n\t]/gu, "?");
}
