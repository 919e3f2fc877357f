/** Turns the events of a run into the lines of `gyre show`. */
import {
  type LinkedMessage,
  Linker,
} from "../../testing/explain/messages/linker.ts";
import { formatTimelineLine } from "../../testing/explain/evidence_lines.ts";
import { formatPreciseSeconds } from "../../testing/explain/phrases.ts";
import type {
  RunHeader,
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import {
  fateOf,
  faultText,
  gotText,
  logText,
  plainText,
  rejectionText,
  sentText,
} from "../diagnosis/words/event_words.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import { DeadlineHeap, type HeapEntry } from "../../util/deadline_heap.ts";
import type { Filter } from "./filter.ts";
import type { StoredMark } from "../../testing/explain/pointers.ts";
import { placeNamer } from "../source/place_namer.ts";

/** Formats a line with its time in ms. */
export function timedLine(t: number, text: string): string {
  return formatTimelineLine(t, plainText(text), formatPreciseSeconds);
}

/** Finds the operations that requests and replies belong to. */
export class OperationLabels {
  readonly #linker = new Linker<string>();

  /**
   * Adds the prefix of a message's line, such as "operation 5: ". Call it
   * for a request before calling it for the reply.
   */
  of(
    message: LinkedMessage & { op?: number },
  ): LinkedMessage & { label: string } {
    const { src, dest, body, op } = message;
    const own = op === undefined ? "" : `operation ${op}: `;
    const request = this.#linker.add(message, own);
    return { src, dest, body, request, label: request ?? own };
  }
}

/** Prints the events that pass a filter, in chronological order. */
export class Listing {
  readonly #filter: Filter;
  readonly #print: (line: string, t?: number) => void;
  readonly #labels = new OperationLabels();
  /**
   * Arrivals that are waiting to be printed. They must be queued because the
   * file lists messages by the time they were sent.
   */
  readonly #arrivals = new DeadlineHeap<HeapEntry & { text: string }>();

  /** The place that leads each stack, in words. */
  readonly #places: readonly string[];
  readonly #marks: readonly StoredMark[];

  /** @param print Gets each line, and its time unless it is about a fault. */
  constructor(
    filter: Filter,
    print: (line: string, t?: number) => void,
    { stacks = [], marks = [] }: Pick<RunHeader, "stacks" | "marks"> = {},
  ) {
    this.#marks = marks;
    const leads = stacks.map(([lead]) => lead!);
    this.#places = leads.map(placeNamer(leads));
    this.#filter = filter;
    this.#print = print;
  }

  add(event: StoredEvent): void {
    const { t } = event;
    this.flush(t);
    if (event.e === "send") return this.#addMessage(event);
    if (!this.#filter.matches(event)) return;
    if (event.e !== "fault") {
      const { e, node, text } = event;
      return this.#line(
        t,
        e === "log"
          ? `${node} logged: ${logText(text)}`
          : rejectionText(node, text),
      );
    }
    if (!this.#filter.overlaps(t, event.until ?? Infinity)) return;
    const end = event.until === null
      ? "the end"
      : formatPreciseSeconds(event.until);
    const fault = { ...event, at: t } as Fault;
    this.#print(timedLine(t, `until ${end}, ${faultText(fault)}`));
  }

  /** Prints the arrivals up to a time. */
  flush(untilMs: number): void {
    const arrivals = this.#arrivals;
    while (arrivals.size > 0 && arrivals.firstDeadline <= untilMs) {
      this.#line(arrivals.firstDeadline, arrivals.first!.text);
      arrivals.remove(arrivals.first!);
    }
  }

  #addMessage(message: StoredMessage & { t: number }): void {
    const linked = this.#labels.of(message);
    if (!this.#filter.matches(message)) return;
    const { t, src, dest, arrived, lost, turn = 0, stack = -1 } = message;
    const place = this.#places[stack] ? `  [${this.#places[stack]}]` : "";
    const mark = this.#marks.find(({ m, label }) => m === message.m && label);
    const notes = place + (mark && !lost ? `  <- ${mark.label}` : "");
    const showsArrivals = this.#filter.follows(dest) && arrived.length > 0;
    for (const at of showsArrivals ? arrived : []) {
      const text = linked.label + gotText(message) + notes;
      this.#arrivals.push({ id: turn, position: -1, text }, at);
    }
    if (showsArrivals && !this.#filter.follows(src)) return;
    const [first = t] = arrived;
    const fate = fateOf({ lost, arrivals: arrived.length });
    const arrival = first - t < 1
      ? ""
      : `, arrived at ${formatPreciseSeconds(first)}`;
    this.#line(
      t,
      linked.label + sentText(linked) + (fate && `, ${fate}`) + arrival + notes,
    );
  }

  #line(t: number, text: string): void {
    if (this.#filter.overlaps(t, t)) this.#print(timedLine(t, text), t);
  }
}
