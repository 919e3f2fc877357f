/** Collects data for the panels from a run's trace. */
import { parseJson } from "../../lib/util/json.ts";
import { inColourOrder } from "../../lib/testing/diagram/message_colours.ts";
import type { HistoryEntry } from "../../lib/testing/sim/mod.ts";
import type { Elected, Frame, Lost } from "../frame.ts";
import type { Chart, MessageDetails, PastFault } from "../panels.ts";
import { createChart } from "./chart.ts";
import { type Leak, LeakFinder, type LeakQuery } from "./leaks.ts";
import {
  type ListOptions,
  MessageIndex,
  type MessageList,
} from "./message_index.ts";
import { Spans } from "./spans.ts";
import { StoredNumber } from "./stored_number.ts";
import { parseEvent, type TraceEvent } from "./trace_event.ts";
import { Traffic } from "./traffic.ts";

/** The maximum number of messages to show. */
export const MAX_ROWS = 200;
/**
 * The maximum number of requests and faults in a diagram that began before its
 * first line. There is no room for more.
 */
const MAX_OPEN_SPANS = 200;

/** The indexes over the trace lines that have been read so far. */
class TraceIndex {
  readonly messages = new MessageIndex();
  readonly traffic = new Traffic();
  readonly spans = new Spans();
  readonly leakFinder = new LeakFinder();
  readonly storedNumber = new StoredNumber();
  /** The lines at which processes started. */
  readonly startLines: number[] = [];
  lineCount = 0;

  add(json: string): void {
    const line = this.lineCount++;
    const event = parseEvent(json);
    const atMs = event.t;
    this.spans.add(event, line);
    this.leakFinder.add(event, line);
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

  /**
   * Discards the indexes. Call it when lines of the trace have been replaced.
   */
  forget(): void {
    this.#index = new TraceIndex();
  }

  /** Returns the types of messages, in the order of their colours. */
  types(lineCount: number): string[] {
    return inColourOrder(this.#updateIndex().traffic.types.within(lineCount));
  }

  /** Returns the types that nodes have sent, other than as replies. */
  nodeTypes(lineCount: number): string[] {
    return this.#updateIndex().traffic.nodeTypes.within(lineCount);
  }

  /** Returns the types that nodes have sent each other without expecting a reply. */
  oneWayTypes(lineCount: number): string[] {
    return this.#updateIndex().traffic.oneWayTypes.within(lineCount);
  }

  /** Whether a message has been lost. */
  hasLosses(lineCount: number): boolean {
    return this.#updateIndex().messages.hasLosses(lineCount);
  }

  /** Whether any node has sent a message to another node. */
  hasPeers(): boolean {
    return this.#updateIndex().traffic.hasPeers;
  }

  /** Returns the names of all fields that were ever sent to nodes, by the type of the message. */
  fields(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.#updateIndex().traffic.fields;
  }

  /** Returns the number that a key-value service holds under its main key. */
  stored(lineCount: number): Frame["stored"] {
    return this.#updateIndex().storedNumber.after(lineCount);
  }

  /** Returns the last two leaders of Raft. */
  elected(lineCount: number): Elected[] {
    const { leaders } = this.#updateIndex().traffic;
    return leaders.filter(({ line }) => line < lineCount).slice(-2);
  }

  /** Returns the ids of all senders and receivers. */
  endpoints(lineCount: number): ReadonlySet<string> {
    return new Set(this.#updateIndex().traffic.endpoints.within(lineCount));
  }

  /** Returns the messages that match all words of a filter. */
  messages(
    lineCount: number,
    filter: string,
    maxRows: number,
    options?: ListOptions,
  ): MessageList {
    return this.#updateIndex().messages.list(
      lineCount,
      filter,
      maxRows,
      options,
    );
  }

  /** Returns a message with its whole body; `undefined` if it has not been sent. */
  message(lineCount: number, m: number): MessageDetails | undefined {
    return this.#updateIndex().messages.get(lineCount, m);
  }

  /** Returns the number of an operation's reply; `undefined` if there was none. */
  replyTo(
    operation: Pick<HistoryEntry, "process" | "node" | "completedAt">,
  ): number | undefined {
    return this.#updateIndex().messages.findReply(operation);
  }

  /**
   * Returns the number of the message of a trace line. If that line has none,
   * it takes the nearest earlier line with the same time.
   */
  messageAt(line: number): number | undefined {
    const atMs = this.#eventAt(line)?.t;
    for (let i = line; i >= 0; i--) {
      const event = this.#eventAt(i);
      if (event === undefined || event.t !== atMs) return undefined;
      if (event.m !== undefined) return event.m;
    }
    return undefined;
  }

  /** Returns the nodes that leak, or may leak. */
  leaks(query: LeakQuery): Leak[] {
    return this.#updateIndex().leakFinder.find(query);
  }

  /** Returns all faults in the trace. */
  faults(): PastFault[] {
    return [...this.#updateIndex().spans.faults.values()];
  }

  /**
   * Returns the latest messages that were lost in the lines from `from` up to
   * `to`, or in earlier lines at the time `nowMs`.
   */
  lost(from: number, to: number, nowMs: number): Lost[] {
    return this.#updateIndex().messages.listLost(from, to, nowMs);
  }

  /** Returns the number of pending requests over time. */
  chart(lineCount: number, nowMs: number): Chart {
    const { pendingChanges } = this.#updateIndex().spans;
    const past = pendingChanges.filter(({ line }) => line < lineCount);
    return createChart(past, nowMs);
  }

  /**
   * Returns the last `maxLines` lines for a diagram, and the time of the first
   * of them. They are preceded by the earlier lines that the diagram needs:
   * those that introduce a lane, or begin a message, request or fault that
   * still lasts.
   */
  excerpt(
    lineCount: number,
    maxLines: number,
  ): { lines: string[]; fromMs: number } {
    const { startLines, messages, traffic, spans } = this.#updateIndex();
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
    return json === undefined ? undefined : parseJson(json);
  }

  /**
   * Indexes the lines that were added since the last call, and returns the
   * indexes.
   */
  #updateIndex(): TraceIndex {
    const index = this.#index;
    for (const json of this.#trace.slice(index.lineCount)) index.add(json);
    return index;
  }
}
