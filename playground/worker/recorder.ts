/** Collects data for the panels from a run's trace. */
import type { HistoryEntry } from "../../lib/testing/sim/mod.ts";
import {
  baseType,
  inColourOrder,
  looksLikeReply,
} from "../../lib/testing/diagram/message_colours.ts";
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import type { Elected, Frame, Lost } from "../frame.ts";
import type {
  Chart,
  Fate,
  MessageDetails,
  MessageRow,
  PastFault,
} from "../panels.ts";
import { chartOf, type PendingChange } from "./chart.ts";
import { errorOf } from "./error_of.ts";
import { StoredNumber } from "./stored_number.ts";
import { beginningOf } from "./text.ts";
import { type TraceEvent, withPreVote } from "./trace_event.ts";

/** The maximum number of messages and log lines to show. */
export const ROWS = 200;

/** The end of a message, or of one of its copies. */
interface End {
  /** The number of its trace line. */
  line: number;
  fate: Fate;
  why: string | undefined;
  atMs: number;
}

/** A message that was sent. */
interface Sent {
  /** The number of its trace line. */
  line: number;
  ends: End[];
}

/** A callback or a fault, with the trace lines of its start and end. */
interface Lasting {
  line: number;
  until: number;
}

const NODE = /^n\d+$/;
/** The maximum number of earlier callbacks and faults in a diagram. There is no room for more. */
const MOST_LASTING = 200;
/** The maximum length of a body in the table. */
const BODY_SHOWN = 160;
/** The maximum number of lost messages in a frame. */
const MOST_LOST = 40;

/**
 * Reads a trace. When a run goes back, its trace keeps the later lines. Therefore
 * each method takes the current number of lines.
 */
export class Recorder {
  readonly #trace: readonly string[];
  #read = 0;
  /** The first line of each type of message, and of each sender or receiver. */
  #types: Map<string, number> = new Map();
  #ends: Map<string, number> = new Map();
  /** The first line of each type of message that a node sent another one without expecting a reply. */
  #told: Map<string, number> = new Map();
  /** The names of the fields that were sent to nodes, by the type of the message. */
  #fields: Map<string, Set<string>> = new Map();
  /** The first line of each type of request that a node has sent. */
  #nodeTypes: Map<string, number> = new Map();
  #hasPeers = false;
  #stored = new StoredNumber();
  #sent: Sent[] = [];
  /** The leaders of Raft, with the lines of their first messages. */
  #elected: (Elected & { line: number })[] = [];
  /** The lines at which messages were lost. */
  #lost: { line: number; m: number }[] = [];
  /** The lines at which processes started. */
  #starts: number[] = [];
  #lasting: Lasting[] = [];
  /** The unfinished callbacks by node and id, and faults by number. */
  #open: Map<string, Lasting> = new Map();
  #faults: Map<number, PastFault> = new Map();
  #pending: Map<string, number> = new Map();
  #curve: PendingChange[] = [];
  #total = 0;

  /** @param trace The lines of the trace. More may be added. */
  constructor(trace: readonly string[]) {
    this.#trace = trace;
  }

  /** Called when the run has changed. Reads the trace again. */
  forget(): void {
    this.#read = this.#total = 0;
    this.#types = new Map();
    this.#ends = new Map();
    this.#told = new Map();
    this.#pending = new Map();
    this.#faults = new Map();
    this.#fields = new Map();
    this.#nodeTypes = new Map();
    this.#hasPeers = false;
    this.#stored = new StoredNumber();
    this.#sent = [];
    this.#elected = [];
    this.#lost = [];
    this.#starts = [];
    this.#lasting = [];
    this.#open = new Map();
    this.#curve = [];
  }

  /** Returns the types of messages in the first lines, in the order of their colours. */
  types(lines: number): string[] {
    this.#readOn();
    return inColourOrder(known(this.#types, lines));
  }

  /** Returns the types that nodes have sent, other than as replies. */
  nodeTypes(lines: number): string[] {
    this.#readOn();
    return known(this.#nodeTypes, lines);
  }

  /** Whether a message is lost in the first lines. */
  hasLosses(lines: number): boolean {
    this.#readOn();
    return (this.#lost[0]?.line ?? Infinity) < lines;
  }

  /** Whether a node has ever sent another one a message. */
  hasPeers(): boolean {
    this.#readOn();
    return this.#hasPeers;
  }

  /** Returns the types of messages that nodes have sent each other without expecting a reply. */
  told(lines: number): string[] {
    this.#readOn();
    return known(this.#told, lines);
  }

  /** Returns the names of all fields that were sent to nodes, by the type of the message. */
  fields(): ReadonlyMap<string, ReadonlySet<string>> {
    this.#readOn();
    return this.#fields;
  }

  /** Returns the number in a store after the first lines. */
  stored(lines: number): Frame["stored"] {
    this.#readOn();
    return this.#stored.after(lines);
  }

  /** Returns the last two leaders of Raft in the first lines. */
  elected(lines: number): Elected[] {
    this.#readOn();
    return this.#elected.filter(({ line }) => line < lines).slice(-2);
  }

  /** Returns all senders and receivers in the first lines. */
  ends(lines: number): ReadonlySet<string> {
    this.#readOn();
    return new Set(known(this.#ends, lines));
  }

  /**
   * Returns the latest messages, newest first.
   *
   * @param lines The current number of lines.
   * @param filter Words that a message, or its state, must contain.
   * @param most The maximum number of messages.
   */
  messages(
    lines: number,
    filter: string,
    most: number,
  ): { rows: MessageRow[]; found: number; all: number } {
    this.#readOn();
    const rows: MessageRow[] = [];
    const wanted = filter.toLowerCase()
      .replace(/([:,])\s+/g, "$1") // as in the trace
      .split(/\s+/).filter(Boolean).map(patternOf);
    let found = 0;
    let all = 0;
    for (let m = this.#sent.length - 1; m >= 0; m--) {
      const sent = this.#sent[m]!;
      if (sent.line >= lines) continue;
      all++;
      if (wanted.length > 0) {
        const end = endOf(sent, lines);
        const line = withPreVote(this.#trace[sent.line]!).replace(
          '"preVote":false',
          "",
        );
        const text = `${line.slice(line.indexOf('"src"'))} ${
          end?.fate ?? ON_ITS_WAY
        } ${end?.why ?? ""}`.toLowerCase();
        if (!wanted.every((word) => word.test(text))) continue;
      }
      found++;
      if (rows.length < most) rows.push(this.#row(m, lines, BODY_SHOWN));
    }
    return { rows, found, all };
  }

  /** Returns a message with its whole body; `undefined` if the first lines don't contain it. */
  message(lines: number, m: number): MessageDetails | undefined {
    this.#readOn();
    const sent = this.#sent[m];
    if (sent === undefined || sent.line >= lines) return undefined;
    return {
      ...this.#row(m, lines, Infinity),
      endedMs: endOf(sent, lines)?.atMs,
    };
  }

  /** Returns the number of an operation's reply; `undefined` if there was none. */
  replyTo(
    { process, node, completedAt }: Pick<
      HistoryEntry,
      "process" | "node" | "completedAt"
    >,
  ): number | undefined {
    this.#readOn();
    const [client] = process.split(".");
    const m = this.#sent.findIndex(({ line, ends }) => {
      if (!ends.some(({ atMs }) => atMs === completedAt)) return false;
      const { src, dest }: TraceEvent = JSON.parse(this.#trace[line]!);
      return src === node && dest === client;
    });
    return m === -1 ? undefined : m;
  }

  /** Returns the number of the last message up to a line that was sent or arrived at its time. */
  messageAt(line: number): number | undefined {
    const { t }: TraceEvent = JSON.parse(this.#trace[line] ?? "{}");
    for (let i = line; i >= 0; i--) {
      const event: TraceEvent = JSON.parse(this.#trace[i] ?? "{}");
      if (event.t !== t) return undefined;
      if (event.m !== undefined) return event.m;
    }
    return undefined;
  }

  /** Returns all faults in the trace. */
  faults(): PastFault[] {
    this.#readOn();
    return [...this.#faults.values()];
  }

  /**
   * Returns the messages that were lost between two lines, and those that were lost at
   * a time, at most {@linkcode MOST_LOST}.
   */
  lost(from: number, to: number, nowMs: number): Lost[] {
    this.#readOn();
    const lost: Lost[] = [];
    for (let i = this.#lost.length - 1; i >= 0; i--) {
      const { line, m } = this.#lost[i]!;
      if (line >= to) continue;
      const { t: atMs, why } = JSON.parse(this.#trace[line]!);
      if (line < from && atMs < nowMs || lost.length === MOST_LOST) break;
      const { t: sentMs, src, dest } = JSON.parse(
        this.#trace[this.#sent[m]!.line]!,
      );
      // It was taken away, or cut off, or else its receiver didn't take it.
      const isDropped = why === "dropped";
      const isOnTheWay = sentMs === atMs || isDropped || why === "partition";
      lost.push({ m, src, dest, atMs, part: isOnTheWay ? 0.5 : 1, isDropped });
    }
    return lost;
  }

  /** Returns the number of pending callbacks over time. */
  chart(lines: number, nowMs: number): Chart {
    this.#readOn();
    return chartOf(this.#curve.filter(({ line }) => line < lines), nowMs);
  }

  /**
   * Returns the lines for a diagram of the last events.
   *
   * @param lines The current number of lines.
   * @param most The maximum number of lines to show.
   */
  last(lines: number, most: number): { lines: string[]; fromMs: number } {
    this.#readOn();
    const from = Math.max(0, lines - most);
    const first = this.#trace[from];
    const fromMs = first === undefined ? 0 : JSON.parse(first).t;
    // Earlier lines that define lanes, callbacks and faults.
    const who = new Set(this.#ends.values());
    const sent = this.#sent.filter((sent) =>
      who.has(sent.line) || (endOf(sent, lines)?.line ?? Infinity) >= from
    ).flatMap(({ line, ends }) => [line, ...ends.map(({ line }) => line)]);
    const lasting = this.#lasting.filter(({ line, until }) =>
      line < from && until >= from
    ).slice(-MOST_LASTING).map(({ line }) => line);
    const earlier = [...new Set([...this.#starts, ...sent, ...lasting])]
      .filter((line) => line < from)
      .sort((a, b) => a - b)
      .map((line) => this.#trace[line]!);
    return { lines: [...earlier, ...this.#trace.slice(from, lines)], fromMs };
  }

  #row(m: number, lines: number, most: number): MessageRow {
    const sent = this.#sent[m]!;
    const end = endOf(sent, lines);
    const { t, src, dest, body } = JSON.parse(this.#trace[sent.line]!) as
      & Required<Pick<TraceEvent, "src" | "dest" | "body">>
      & TraceEvent;
    return {
      m,
      atMs: t,
      src,
      dest,
      type: body["preVote"] === true
        ? body.type.replace("requestVote", "preVote")
        : body.type,
      isReply: looksLikeReply(body),
      error: errorOf(body),
      fate: end?.fate ?? ON_ITS_WAY,
      why: end?.why,
      body: beginningOf(JSON.stringify(body), most),
    };
  }

  #readOn(): void {
    for (; this.#read < this.#trace.length; this.#read++) {
      this.#take(JSON.parse(this.#trace[this.#read]!), this.#read);
    }
  }

  #take(event: TraceEvent, line: number): void {
    const { e, t, m, node, id, fault, why } = event;
    switch (e) {
      case "send":
        this.#stored.take(event, line);
        return this.#takeSent(event, line);
      case "recv":
        return this.#end(m!, {
          line,
          fate: event.garbled ? "garbled" : "arrived",
          why: undefined,
          atMs: t,
        });
      case "lost":
        this.#lost.push({ line, m: m! });
        return this.#end(m!, { line, fate: "lost", why, atMs: t });
      case "rpc":
        this.#begin(`${node} ${id}`, line);
        return this.#change(node!, 1, line, t);
      case "end":
        this.#finish(`${node} ${id}`, line);
        return this.#change(node!, -1, line, t);
      case "start":
        this.#starts.push(line);
        return this.#drop(node!, line, t);
      case "heal": {
        const known = this.#faults.get(fault!);
        if (known) this.#faults.set(fault!, { ...known, untilMs: t });
        return this.#finish(`${fault}`, line);
      }
      case "fault":
        this.#faults.set(fault!, {
          line,
          kind: event.kind!,
          node,
          text: node === undefined
            ? event.kind!
            : event.kind === "busy"
            ? `${node} is slow`
            : `${
              event.kind === "drift" ? "clock rate" : event.kind
            } of ${node}`,
          fromMs: t,
          untilMs: Infinity,
        });
        this.#begin(`${fault}`, line);
        if (event.kind === "crash") this.#drop(node!, line, t);
    }
  }

  #takeSent({ t, m, src, dest, body }: TraceEvent, line: number): void {
    this.#sent[m!] = { line, ends: [] };
    for (const id of [src!, dest!]) {
      if (!this.#ends.has(id)) this.#ends.set(id, line);
    }
    const { msg_id, in_reply_to, term } = body!;
    if (
      body!.type === "appendEntries" && typeof term === "number" &&
      term > (this.#elected.at(-1)?.term ?? 0)
    ) this.#elected.push({ line, node: src!, term, atMs: t });
    if (
      msg_id === undefined && in_reply_to === undefined &&
      NODE.test(src!) && NODE.test(dest!) && !this.#told.has(body!.type)
    ) this.#told.set(body!.type, line);
    if (NODE.test(dest!)) {
      const names = this.#fields.get(body!.type) ?? new Set();
      for (const name in body!) names.add(name);
      this.#fields.set(body!.type, names);
    }
    const type = baseType(body!.type);
    this.#hasPeers ||= NODE.test(src!) && NODE.test(dest!) && src !== dest;
    if (
      NODE.test(src!) && !looksLikeReply(body!) && !this.#nodeTypes.has(type)
    ) {
      this.#nodeTypes.set(type, line);
    }
    const isSetUp = isSetUpClient(src!) || isSetUpClient(dest!);
    if (!isSetUp && type !== "error" && !this.#types.has(type)) {
      this.#types.set(type, line);
    }
  }

  #end(m: number, end: End): void {
    this.#sent[m]?.ends.push(end);
  }

  #begin(key: string, line: number): void {
    const lasting = { line, until: Infinity };
    this.#lasting.push(lasting);
    this.#open.set(key, lasting);
  }

  #finish(key: string, line: number): void {
    const lasting = this.#open.get(key);
    if (lasting) lasting.until = line;
    this.#open.delete(key);
  }

  /** Ends the callbacks of a process that has crashed. */
  #drop(node: string, line: number, t: number): void {
    for (const key of this.#open.keys()) {
      if (key.startsWith(`${node} `)) this.#finish(key, line);
    }
    this.#change(node, -(this.#pending.get(node) ?? 0), line, t);
  }

  #change(node: string, by: number, line: number, t: number): void {
    if (by === 0) return;
    const own = (this.#pending.get(node) ?? 0) + by;
    this.#pending.set(node, own);
    this.#total += by;
    this.#curve.push({ line, atMs: t, node, own, total: this.#total });
  }
}

const ON_ITS_WAY: Fate = "on its way";

/** Returns the end of a message within the first lines. */
function endOf({ ends }: Sent, lines: number): End | undefined {
  const last = ends.findLast(({ line }) => line < lines);
  if (last === undefined || ends.length === 1) return last;
  const times =
    ends.filter(({ line, fate }) => line < lines && fate === "arrived").length;
  return times > 1
    ? { ...last, why: times === 2 ? "twice" : `${times} times` }
    : last;
}

/** Returns the names within the first lines. */
function known(since: ReadonlyMap<string, number>, lines: number): string[] {
  return [...since].filter(([, line]) => line < lines).map(([what]) => what);
}

/** Returns the pattern for a word of a filter. A number is neither a part of another one, nor the id of a message. */
function patternOf(word: string): RegExp {
  const before = /^\d+$/.test(word) ? '(?<!\\w|"msg_id":|"in_reply_to":)' : "";
  const after = /\d$/.test(word) ? "(?!\\d)" : "";
  return new RegExp(before + RegExp.escape(word) + after);
}
