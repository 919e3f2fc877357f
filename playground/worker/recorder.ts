/** Collects data for the panels from a run's trace. */
import { inColourOrder } from "../../lib/testing/diagram/message_colours.ts";
import type { HistoryEntry } from "../../lib/testing/sim/mod.ts";
import type { Elected, Frame, Lost } from "../frame.ts";
import type { Chart, MessageDetails, PastFault } from "../panels.ts";
import { createChart } from "./chart.ts";
import { MessageIndex, type MessageList } from "./message_index.ts";
import { Spans } from "./spans.ts";
import { StoredNumber } from "./stored_number.ts";
import { parseEvent, type TraceEvent } from "./trace_event.ts";
import { Traffic } from "./traffic.ts";

/** The maximum number of messages to show. */
export const MAX_ROWS = 200;
/** The maximum number of earlier requests and faults in a diagram. There is no room for more. */
const MAX_OPEN_SPANS = 200;

/** The data from the lines that have been read. */
class TraceIndex {
  readonly messages = new MessageIndex();
  readonly traffic = new Traffic();
  readonly spans = new Spans();
  readonly storedNumber = new StoredNumber();
  /** The lines at which processes started. */
  readonly startLines: number[] = [];
  lineCount = 0;

  add(json: string): void {
    const line = this.lineCount++;
    const event = parseEvent(json);
    const atMs = event.t;
    this.spans.add(event, line);
    switch (event.e) {
      case "send":
        this.messages.addSent(event.m, line, json);
        this.traffic.add(event, line);
        this.storedNumber.add(event, line);
        break;
      case "recv": {
        const fate = event.garbled ? "garbled" : "arrived";
        this.messages.addEnding(event.m, { line, atMs, fate, why: undefined });
        break;
      }
      case "lost": {
        const { m, why } = event;
        this.messages.addEnding(m, { line, atMs, fate: "lost", why });
        break;
      }
      case "start":
        this.startLines.push(line);
    }
  }
}

/**
 * Answers questions about a trace. When a run goes back, its trace keeps the later
 * lines. Therefore most methods take the current number of lines, and ignore the rest.
 */
export class Recorder {
  readonly #trace: readonly string[];
  #index = new TraceIndex();

  /** @param trace The lines of the trace. More may be added. */
  constructor(trace: readonly string[]) {
    this.#trace = trace;
  }

  /** Discards all that was read. Call it when lines of the trace have been replaced. */
  forget(): void {
    this.#index = new TraceIndex();
  }

  /** Returns the types of messages, in the order of their colours. */
  types(lineCount: number): string[] {
    return inColourOrder(this.#read().traffic.types.within(lineCount));
  }

  /** Returns the types that nodes have sent, other than as replies. */
  nodeTypes(lineCount: number): string[] {
    return this.#read().traffic.nodeTypes.within(lineCount);
  }

  /** Returns the types that nodes have sent each other without expecting a reply. */
  oneWayTypes(lineCount: number): string[] {
    return this.#read().traffic.oneWayTypes.within(lineCount);
  }

  /** Whether a message has been lost. */
  hasLosses(lineCount: number): boolean {
    return this.#read().messages.hasLosses(lineCount);
  }

  /** Whether a node has ever sent another one a message. */
  hasPeers(): boolean {
    return this.#read().traffic.hasPeers;
  }

  /** Returns the names of all fields that were ever sent to nodes, by the type of the message. */
  fields(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.#read().traffic.fields;
  }

  /** Returns the number under the main key of a store. */
  stored(lineCount: number): Frame["stored"] {
    return this.#read().storedNumber.after(lineCount);
  }

  /** Returns the last two leaders of Raft. */
  elected(lineCount: number): Elected[] {
    const { leaders } = this.#read().traffic;
    return leaders.filter(({ line }) => line < lineCount).slice(-2);
  }

  /** Returns the ids at either end of any message. */
  ends(lineCount: number): ReadonlySet<string> {
    return new Set(this.#read().traffic.endpoints.within(lineCount));
  }

  /** Returns the latest messages whose text or fate contains all words of a filter. */
  messages(lineCount: number, filter: string, maxRows: number): MessageList {
    return this.#read().messages.list(lineCount, filter, maxRows);
  }

  /** Returns a message with its whole body; `undefined` if it has not been sent. */
  message(lineCount: number, m: number): MessageDetails | undefined {
    return this.#read().messages.get(lineCount, m);
  }

  /** Returns the number of an operation's reply; `undefined` if there was none. */
  replyTo(
    operation: Pick<HistoryEntry, "process" | "node" | "completedAt">,
  ): number | undefined {
    return this.#read().messages.findReply(operation);
  }

  /** Returns the number of the last message up to a line that was sent or ended at that line's time. */
  messageAt(line: number): number | undefined {
    const atMs = this.#eventAt(line)?.t;
    for (let i = line; i >= 0; i--) {
      const event = this.#eventAt(i);
      if (event === undefined || event.t !== atMs) return undefined;
      if (event.m !== undefined) return event.m;
    }
    return undefined;
  }

  /** Returns all faults in the trace. */
  faults(): PastFault[] {
    return [...this.#read().spans.faults.values()];
  }

  /** Returns the latest messages that were lost between two lines, or earlier but at `nowMs`. */
  lost(from: number, to: number, nowMs: number): Lost[] {
    return this.#read().messages.listLost(from, to, nowMs);
  }

  /** Returns the number of pending requests over time. */
  chart(lineCount: number, nowMs: number): Chart {
    const { pendingChanges } = this.#read().spans;
    const past = pendingChanges.filter(({ line }) => line < lineCount);
    return createChart(past, nowMs);
  }

  /**
   * Returns the last lines for a diagram, and the time of the first of them. Before
   * them come the earlier lines that define lanes, or begin something that still lasts.
   */
  last(
    lineCount: number,
    maxLines: number,
  ): { lines: string[]; fromMs: number } {
    const { startLines, messages, traffic, spans } = this.#read();
    const from = Math.max(0, lineCount - maxLines);
    const laneLines = new Set(traffic.endpoints.lines.values());
    const needed = new Set([
      ...startLines,
      ...messages.listLines(from, lineCount, laneLines),
      ...spans.listOpenAt(from).slice(-MAX_OPEN_SPANS),
    ]);
    const lines = this.#trace.slice(0, lineCount)
      .filter((_, line) => line >= from || needed.has(line));
    return { lines, fromMs: this.#eventAt(from)?.t ?? 0 };
  }

  #eventAt(line: number): TraceEvent | undefined {
    const json = this.#trace[line];
    return json === undefined ? undefined : JSON.parse(json);
  }

  /** Reads the lines that were added since the last call. */
  #read(): TraceIndex {
    const index = this.#index;
    for (const json of this.#trace.slice(index.lineCount)) index.add(json);
    return index;
  }
}
