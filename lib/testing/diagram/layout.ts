/** The layout of a space-time diagram. */
import { isClient } from "../explain/messages/message.ts";
import { isSetUpClient } from "../maelstrom/clients.ts";
import { type Body, show } from "../../core/rpc/message.ts";
import type { TraceEvent } from "../trace/event.ts";
import { describeFault, type Fault } from "../trace/fault.ts";
import { isDefinite } from "../../util/errors.ts";
import { OptionError } from "../../util/option_error.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import {
  baseType,
  COLOURS,
  FAILED,
  looksLikeReply,
  REFUSED,
} from "./message_colours.ts";

/** A message's description: see {@linkcode DiagramOptions.describe}. */
export interface Described {
  /** The label of its arrow. */
  text: string;
  /** Its category. Each category has a colour and an entry in the legend. */
  kind: string;
  /**
   * For a reply, whether it accepts or refuses the request.
   *
   * @default undefined, for a request
   */
  answer?: "yes" | "no" | undefined;
}

/** Options of `diagram` and `diagrams`. */
export interface DiagramOptions {
  /**
   * Start of the time span, in ms. Messages in flight at that time are drawn
   * completely.
   *
   * @default {0}
   */
  fromMs?: number | undefined;
  /**
   * End of the time span, in ms, at least `fromMs`. Messages in flight at that
   * time are drawn completely.
   *
   * @default {Infinity}
   */
  toMs?: number | undefined;
  /**
   * Ids of the clients, nodes and services to draw. Each must be in the trace.
   *
   * @default all
   */
  lanes?: readonly string[] | undefined;
  /**
   * Message types in the order of their colours. Pass those of the whole trace to
   * get its colours for a part of it.
   *
   * @default in order of appearance
   */
  types?: readonly string[] | undefined;
  /**
   * Distance between lanes, in px. Below 100, messages have no labels.
   *
   * @default {150}
   */
  laneGap?: number | undefined;
  /**
   * Describes a message. If it returns `undefined`, the diagram shows the
   * message's type.
   *
   * @default the message's type
   */
  describe?: ((body: Body) => Described | undefined) | undefined;
}

/** The appearance of a message. */
interface Look {
  text: string;
  colour: string;
  isReply: boolean;
}

/** The arrow of a message. */
export interface Arrow extends Look {
  event: TraceEvent;
  fromY: number;
  toY: number;
  end: "recv" | "lost" | "open";
  why: string | undefined;
}

/** A bar beside a lane: a pending RPC, or a node that is down or paused. */
export interface Span {
  node: string;
  fromY: number;
  toY: number;
  kind: string;
  title: string;
  /** Its column, counted from the lane. */
  slot: number;
}

/** Text across the whole width, such as a fault. */
export interface Banner {
  y: number;
  text: string;
  colour: string;
}

/** Annotations that are drawn on individual lanes, at the same height. */
export interface LaneTexts {
  y: number;
  texts: [lane: string, text: string][];
}

const LANE_GAP = 150;
/** The minimum distance between lanes that leaves room for labels. */
const LABELLED_GAP = 100;
/** The width of the time axis. */
export const LEFT = 80;
/** The distance of the first lane from the time axis, with and without labels. */
const LABELLED_START = 80;
const START = 30;
/** The distance of a label from its lane. Bars are in between. */
export const LABEL_DISTANCE = 58;
/** The height of a line of text. */
export const LINE_HEIGHT = 16;
/** The maximum width of a character, in em. */
export const CHARACTER_WIDTH = 0.62;
/** The font size of labels. */
export const LABEL_PX = 11;
/** The font size of times, notes and the legend. */
export const TEXT_PX = 13;
/** The font size of the lanes' names. */
export const NAME_PX = 14;

/** Returns the width of an entry of the legend. */
export function legendWidth(characters: number): number {
  return 40 + characters * 7;
}

/** The positions, texts and colours of everything in a diagram. */
export class Layout {
  readonly events: TraceEvent[];
  readonly ys: number[] = [];
  readonly lanes: Map<string, number> = new Map();
  readonly colours: Map<string, string> = new Map();
  readonly arrows: Arrow[] = [];
  spans: Span[] = [];
  readonly notes: Banner[] = [];
  readonly texts: LaneTexts[] = [];
  /** Ids of messages that are not drawn, such as `init`. */
  readonly hidden: Set<number> = new Set();
  readonly #describe: DiagramOptions["describe"];
  /** The indices of the first and last event to draw. */
  first = 0;
  last = 0;
  readonly dense: boolean;
  readonly laneGap: number;
  /** The length of the longest label. */
  #longest = 0;
  width = 0;
  height = 0;

  constructor(events: TraceEvent[], options: DiagramOptions) {
    const { fromMs = 0, toMs = Infinity, lanes, types = [] } = options;
    const { laneGap = LANE_GAP, describe } = options;
    if (!(fromMs >= 0 && toMs >= fromMs)) {
      throw new RangeError(
        `'fromMs' must be from 0, and no later than 'toMs': current values are ${fromMs} and ${toMs}`,
      );
    }
    if (!(laneGap > 0)) {
      throw new RangeError(
        `'laneGap' must be above 0: current value is ${laneGap}`,
      );
    }
    this.laneGap = laneGap;
    this.#describe = describe;
    this.events = events.filter(({ e }) => e !== "complete");
    this.#findLanes(lanes);
    this.#findPart(fromMs, toMs);
    const messages = this.events.filter(({ e, m }) =>
      e === "send" && !this.hidden.has(m!)
    );
    this.dense = messages.length > 300;
    for (const type of types) this.#colourOf(type);
    this.#findColours();
    this.#findWidth();
    this.#layOut();
    this.#collect();
  }

  /** Makes room for all lanes, and for the texts beside them. */
  #findWidth(): void {
    const longest = [...this.colours.keys()]
      .reduce((most, kind) => Math.max(most, kind.length + 3), this.#longest);
    const last = this.#xOf(this.lanes.size - 1);
    const labels = last - this.laneGap + LABEL_DISTANCE +
      longest * LABEL_PX * CHARACTER_WIDTH + 10;
    const names = [...this.lanes].map(([id, x]) =>
      x + id.length * NAME_PX * CHARACTER_WIDTH
    );
    this.width = Math.ceil(Math.max(
      last + this.laneGap - 10,
      this.isLabelled ? labels : 0,
      ...names,
      legendWidth(longest) + 20,
    ));
  }

  /** Orders the lanes: clients, nodes, then services and unknown receivers. */
  #findLanes(wanted: readonly string[] | undefined): void {
    const nodes = new Set<string>();
    const others = new Set<string>();
    for (const { e, node, src, dest } of this.events) {
      if (e === "start") nodes.add(node!);
      if (e !== "send") continue;
      for (const id of [src!, dest!]) others.add(id);
    }
    const byNumber = (a: string, b: string) =>
      a.length - b.length || (a < b ? -1 : 1);
    const rest = [...others]
      .filter((id) => !nodes.has(id) && !isSetUpClient(id));
    const lanes = [
      ...rest.filter(isClient).sort(byNumber),
      ...[...nodes].sort(byNumber),
      ...rest.filter((id) => !isClient(id)).sort(),
    ];
    const unknown = wanted?.find((id) => !lanes.includes(id));
    if (unknown !== undefined) {
      throw new OptionError(
        "lanes",
        `has ${show(unknown)}, but in the trace are ${lanes.join(", ")}`,
      );
    }
    const drawn = lanes.filter((id) => wanted?.includes(id) ?? true);
    drawn.forEach((id, i) => this.lanes.set(id, this.#xOf(i)));
  }

  /** Returns the position of a lane. */
  #xOf(number: number): number {
    const start = this.laneGap < LABELLED_GAP ? START : LABELLED_START;
    return LEFT + start + number * this.laneGap;
  }

  /** Finds the messages in the time span, and the events to draw them completely. */
  #findPart(fromMs: number, toMs: number): void {
    const events = this.events;
    const ends = new Map<number, number>();
    events.forEach(({ e, m }, i) => {
      if (e === "recv" || e === "lost") ends.set(m!, i);
    });
    const inside = events.flatMap(({ t }, i) =>
      t >= fromMs && t <= toMs ? [i] : []
    );
    this.first = inside[0] ?? Infinity;
    this.last = inside.at(-1) ?? -1;
    events.forEach(({ t, e, m, src, dest }, i) => {
      if (e !== "send") return;
      const end = ends.get(m!);
      const isDrawn = t <= toMs &&
        (end === undefined || events[end]!.t >= fromMs) &&
        this.lanes.has(src!) && this.lanes.has(dest!);
      if (!isDrawn) {
        this.hidden.add(m!);
        return;
      }
      this.first = Math.min(this.first, i);
      this.last = Math.max(this.last, end ?? i);
    });
  }

  /** Assigns colours by the whole trace, so that a part of it has the same ones. */
  #findColours(): void {
    for (const { e, body, src, dest } of this.events) {
      if (e === "send" && this.lanes.has(src!) && this.lanes.has(dest!)) {
        this.#longest = Math.max(
          this.#longest,
          this.#lookOf(body!).text.length,
        );
      }
    }
  }

  /** Describes a message. A reply has its request's colour unless it is an error or a refusal. */
  #lookOf(body: Body): Look {
    const { type, code } = body;
    const { text, kind, answer } = this.#describe?.(body) ??
      { text: type, kind: baseType(type), answer: undefined };
    const isAnswer = answer !== undefined || looksLikeReply(body);
    if (kind === "error") {
      const colour = isDefinite(Number(code)) ? REFUSED : FAILED;
      return { text, colour, isReply: isAnswer };
    }
    const colour = answer === "no" ? REFUSED : this.#colourOf(kind);
    return { text, colour, isReply: isAnswer };
  }

  #colourOf(kind: string): string {
    const next = COLOURS[this.colours.size % COLOURS.length]!;
    return getOrInsert(this.colours, kind, () => next);
  }

  #layOut(): void {
    const row = this.dense ? 4 : 9;
    // Leave room at the top to repeat the lanes' annotations from before the
    // drawn time span.
    const isWritten = this.events.some(({ e }, i) =>
      e === "note" && i < this.first
    );
    let y = isWritten ? LINE_HEIGHT : 4;
    let last: number | undefined;
    this.events.forEach((event, i) => {
      const room = i < this.first || i > this.last
        ? 0
        : this.#rowOf(event, row);
      if (room > 0) {
        const gap = event.t - (last ?? event.t);
        y += Math.min(3 * row, row * Math.log2(1 + gap) / 3) + room;
        last = event.t;
      }
      this.ys.push(y);
    });
    this.height = y + 12;
  }

  /** Whether messages have labels. */
  get isLabelled(): boolean {
    return !this.dense && this.laneGap >= LABELLED_GAP;
  }

  /** Returns the height that an event needs. */
  #rowOf(event: TraceEvent, row: number): number {
    const { e, m, node } = event;
    switch (e) {
      case "send":
        if (this.hidden.has(m!)) return 0;
        return this.isLabelled ? row + 4 : row;
      case "recv":
      case "lost":
        return this.hidden.has(m!) ? 0 : row;
      case "rpc":
      case "end":
        return this.lanes.has(node!) ? row / 3 : 0;
      case "heal":
      case "note":
        return LINE_HEIGHT;
      case "fault":
        return this.wrap(faultNote(event)).length * LINE_HEIGHT;
      case "violation":
        // Half a line more, so that it doesn't cover the time of the event before.
        return (this.wrap(violationNote(event)).length + 0.5) * LINE_HEIGHT;
      default:
        return 0;
    }
  }

  #collect(): void {
    const open = new Map<number, Arrow>();
    const waiting = new Map<string, Span>();
    const down = new Map<string, Span>();
    const faults = new Map<number, TraceEvent>();
    const before = new Map<string, string>();
    this.events.forEach((event, i) => {
      const y = i > this.last ? this.height : this.ys[i]!;
      const { e, m, node, id, how, fault, kind, why } = event;
      if (m !== undefined && this.hidden.has(m)) return;
      switch (e) {
        case "send": {
          const arrow: Arrow = {
            event,
            fromY: y,
            toY: y,
            end: "open",
            why: undefined,
            ...this.#lookOf(event.body!),
          };
          open.set(m!, arrow);
          this.arrows.push(arrow);
          break;
        }
        case "recv":
        case "lost": {
          let arrow = open.get(m!)!;
          if (arrow.end !== "open") { // a duplicate
            arrow = { ...arrow };
            this.arrows.push(arrow);
          }
          Object.assign(arrow, { toY: y, end: e, why });
          break;
        }
        case "rpc": {
          const used = new Set(
            [...waiting.values()].filter((span) => span.node === node)
              .map(({ slot }) => slot),
          );
          let slot = 0;
          while (used.has(slot)) slot++;
          const title = `${node}: RPC ${id} waits from ${event.t} ms`;
          waiting.set(`${node} ${id}`, {
            node: node!,
            fromY: y,
            toY: y,
            kind: "waiting",
            title,
            slot,
          });
          break;
        }
        case "end": {
          const span = waiting.get(`${node} ${id}`);
          if (span === undefined) break;
          waiting.delete(`${node} ${id}`);
          span.title += ` to ${event.t} ms: ${how}`;
          this.spans.push({ ...span, toY: y, kind: how! });
          break;
        }
        case "fault":
          faults.set(fault!, event);
          this.#note(i, faultNote(event), "#7a4b00");
          if (kind === "crash" || kind === "pause") {
            const title = `${node}: ${kind}`;
            const at = { node: node!, fromY: y, toY: y };
            down.set(`${fault}`, { ...at, kind, title, slot: 0 });
          }
          if (kind === "crash") this.#endAll(waiting, node!, y);
          break;
        case "heal": {
          const begun = faults.get(fault!);
          if (begun === undefined) break;
          faults.delete(fault!);
          const goesOn = [...faults.values()].some((other) =>
            other.kind === begun.kind && other.node === begun.node
          );
          const more = goesOn ? ", another goes on" : "";
          this.#note(i, `${event.t} ms: ${begun.kind} ends${more}`, "#5f6368");
          const span = down.get(`${fault}`);
          if (span) this.spans.push({ ...span, toY: y });
          down.delete(`${fault}`);
          break;
        }
        case "violation":
          this.#note(i, violationNote(event), FAILED);
          break;
        case "note": {
          const texts = Object.entries(event.texts!)
            .filter(([id]) => this.lanes.has(id));
          if (i < this.first) {
            texts.forEach(([id, text]) => before.set(id, text));
          } else if (i <= this.last) this.texts.push({ y, texts });
        }
      }
    });
    this.texts.push({ y: LINE_HEIGHT, texts: [...before] });
    for (const span of [...waiting.values(), ...down.values()]) {
      this.spans.push({ ...span, toY: this.height });
    }
    this.spans = this.spans.filter(({ node, fromY, toY }) =>
      this.lanes.has(node) && toY > fromY
    );
  }

  #endAll(waiting: Map<string, Span>, node: string, y: number): void {
    for (const [key, span] of waiting) {
      if (span.node !== node) continue;
      waiting.delete(key);
      span.title += ": lost in a crash";
      this.spans.push({ ...span, toY: y, kind: "cancelled" });
    }
  }

  #note(i: number, text: string, colour: string): void {
    if (i < this.first || i > this.last) return;
    this.notes.push({ y: this.ys[i]!, text, colour });
  }

  /** Breaks a text into lines that fit the width. */
  wrap(text: string): string[] {
    const most = Math.floor((this.width - 24) / (TEXT_PX * CHARACTER_WIDTH));
    const lines: string[] = [];
    let rest = text;
    while (rest.length > most) {
      const space = rest.lastIndexOf(" ", most);
      const end = space > 0 ? space : most;
      lines.push(rest.slice(0, end));
      rest = rest.slice(end).trimStart();
    }
    return [...lines, rest];
  }
}

function faultNote({ t, e: _, fault: __, ...what }: TraceEvent): string {
  return `${t} ms: ${describeFault(what as unknown as Fault)}`;
}

function violationNote({ t, check, text }: TraceEvent): string {
  return `${t} ms: ${check}: ${text}`;
}
