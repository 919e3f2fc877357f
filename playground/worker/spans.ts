/**
 * Tracks the "spans" of a trace, which are the things that last for a while:
 * pending requests, and faults.
 */
import type { PastFault } from "../panels.ts";
import type { PendingChange } from "./chart.ts";
import type { FaultEvent, KnownEvent } from "./trace_event.ts";

/** The trace lines at which a request or a fault begins and ends. */
interface Span {
  from: number;
  /** `Infinity` while the span has not ended. */
  to: number;
}

/** Matches the beginnings of requests and faults with their ends. */
export class Spans {
  /** The faults by their numbers. */
  readonly faults: Map<number, PastFault> = new Map();
  readonly pendingChanges: PendingChange[] = [];
  readonly #spans: Span[] = [];
  /** The unfinished spans: requests by node and id, such as "n0 7", and faults by number. */
  readonly #open = new Map<string, Span>();
  readonly #pendingByNode = new Map<string, number>();
  #totalPending = 0;

  /** Reads the next event of the trace. */
  add(event: KnownEvent, line: number): void {
    switch (event.e) {
      case "rpc":
        this.#begin(`${event.node} ${event.id}`, line);
        return this.#changePending(event.node, 1, line, event.t);
      case "end":
        this.#end(`${event.node} ${event.id}`, line);
        return this.#changePending(event.node, -1, line, event.t);
      case "start":
        return this.#endRequests(event.node, line, event.t);
      case "fault":
        return this.#beginFault(event, line);
      case "heal": {
        const fault = this.faults.get(event.fault);
        if (fault) this.faults.set(event.fault, { ...fault, untilMs: event.t });
        return this.#end(`${event.fault}`, line);
      }
    }
  }

  /** Returns the first lines of the spans that began before a line, and had not ended by then. */
  listOpenAt(line: number): number[] {
    return this.#spans.filter(({ from, to }) => from < line && to >= line)
      .map(({ from }) => from);
  }

  #beginFault(event: FaultEvent, line: number): void {
    const { t: fromMs, fault, kind, node } = event;
    const text = describeFault(event);
    const untilMs = Infinity;
    this.faults.set(fault, { line, kind, node, text, fromMs, untilMs });
    this.#begin(`${fault}`, line);
    if (kind === "crash" && node !== undefined) {
      this.#endRequests(node, line, fromMs);
    }
  }

  #begin(key: string, line: number): void {
    const span = { from: line, to: Infinity };
    this.#spans.push(span);
    this.#open.set(key, span);
  }

  #end(key: string, line: number): void {
    const span = this.#open.get(key);
    if (span) span.to = line;
    this.#open.delete(key);
  }

  /** Ends the requests of a process that is gone. The trace has no "end" events for them. */
  #endRequests(node: string, line: number, atMs: number): void {
    for (const key of this.#open.keys()) {
      if (key.startsWith(`${node} `)) this.#end(key, line);
    }
    const pending = this.#pendingByNode.get(node);
    if (pending) this.#changePending(node, -pending, line, atMs);
  }

  #changePending(node: string, by: number, line: number, atMs: number): void {
    const own = (this.#pendingByNode.get(node) ?? 0) + by;
    this.#pendingByNode.set(node, own);
    this.#totalPending += by;
    const total = this.#totalPending;
    this.pendingChanges.push({ line, atMs, node, own, total });
  }
}

function describeFault({ kind, node }: FaultEvent): string {
  if (node === undefined) return kind;
  if (kind === "busy") return `${node} is slow`;
  return `${kind === "drift" ? "clock rate" : kind} of ${node}`;
}
