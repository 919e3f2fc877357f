/** Turns the events of a run into the lines of `gyre show`. */
import { formatTimelineLine } from "../../testing/causes/evidence_lines.ts";
import {
  type LinkedMessage,
  Linker,
} from "../../testing/causes/messages/linker.ts";
import { formatPreciseSeconds } from "../../testing/causes/phrases.ts";
import type { StoredMark } from "../../testing/causes/pointers.ts";
import { DeadlineHeap, type HeapEntry } from "../../util/deadline_heap.ts";
import {
  describeFate,
  faultText,
  gotText,
  isSlow,
  rejectionText,
  sentText,
} from "../diagnosis/words/event_words.ts";
import { plainText } from "../util/plain_text.ts";
import { logText } from "../diagnosis/words/log_lines.ts";
import type {
  RunHeader,
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import { placeNamer } from "../source/place_namer.ts";
import type { Filter } from "./filter.ts";
import { confirmRequest, type Fate } from "./lost_requests.ts";

/**
 * A delivery that takes less than this many ms is printed without its time of
 * arrival.
 */
const MIN_SHOWN_DELAY_MS = 1;

/** Formats a line of a timeline. `t` is its time in ms. */
export function timedLine(t: number, text: string): string {
  return formatTimelineLine(t, plainText(text), formatPreciseSeconds);
}

/** Finds the operations that requests and replies belong to. */
export class OperationLabels {
  readonly #linker = new Linker<Fate & { label: string }>();

  /**
   * Records a message, and returns it with the prefix of its line, such as
   * "operation 5: ". A request must be added before its reply.
   */
  add(
    message: LinkedMessage & Fate & { op?: number },
  ): LinkedMessage & { label: string } {
    const { src, dest, body, op, lost, arrived } = message;
    const label = op === undefined ? "" : `operation ${op}: `;
    const matched = this.#linker.add(message, { label, lost, arrived });
    const request = confirmRequest(message, matched);
    return { src, dest, body, request, label: request?.label ?? label };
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

  /**
   * The source location of each call stack's innermost call, by the stack's
   * index in the run's header.
   */
  readonly #places: readonly (string | undefined)[];
  readonly #marks: readonly StoredMark[];

  /**
   * Creates a listing that prints the events that pass a filter.
   *
   * @param print Receives each line and its time in ms. The line of a fault has
   * no time, because a fault covers a period.
   */
  constructor(
    filter: Filter,
    print: (line: string, t?: number) => void,
    { stacks = [], marks = [] }: Pick<RunHeader, "stacks" | "marks"> = {},
  ) {
    this.#marks = marks;
    const innermostCalls = stacks.map(([call]) => call);
    const namePlace = placeNamer(
      innermostCalls.filter((call) => call !== undefined),
    );
    this.#places = innermostCalls.map((call) => call && namePlace(call));
    this.#filter = filter;
    this.#print = print;
  }

  /**
   * Prints the run's next event if it passes the filter. An arrival is queued
   * until its time has come.
   */
  add(event: StoredEvent): void {
    this.flush(event.t);
    if (event.e === "send") return this.#addMessage(event);
    if (!this.#filter.consume(event)) return;
    if (event.e === "fault") return this.#addFault(event);
    const { t, e, node, text } = event;
    const line = e === "log"
      ? `${node} logged: ${logText(text)}`
      : rejectionText(node, text);
    this.#printEvent(t, line);
  }

  /** Prints the arrivals up to a time. */
  flush(untilMs: number): void {
    const arrivals = this.#arrivals;
    while (arrivals.first && arrivals.firstDeadline <= untilMs) {
      const { first, firstDeadline } = arrivals;
      arrivals.remove(first);
      this.#printEvent(firstDeadline, first.text);
    }
  }

  #addFault(event: Extract<StoredEvent, { e: "fault" }>): void {
    const { t } = event;
    // JSON has `null` for the end of a fault that never ended.
    const until = event.until ?? Infinity;
    if (!this.#filter.overlaps(t, until)) return;
    const end = until === Infinity ? "the end" : formatPreciseSeconds(until);
    const description = faultText({ ...event, at: t, until });
    this.#print(timedLine(t, `until ${end}, ${description}`));
  }

  #addMessage(message: StoredMessage & { t: number }): void {
    const linked = this.#labels.add(message);
    if (!this.#filter.consume(message)) return;
    const { t, src, dest, arrived } = message;
    const annotation = this.#annotate(message);
    const showsArrival = this.#filter.follows(dest) && arrived.length > 0;
    if (showsArrival) {
      this.#queueArrivals(
        message,
        linked.label + gotText(message) + describeAge(message) + annotation,
      );
    }
    // The arrival replaces the sending, unless the filter follows both nodes.
    if (showsArrival && !this.#filter.follows(src)) return;
    const sending = sentText(linked) + describeDelivery(message);
    this.#printEvent(t, linked.label + sending + annotation);
  }

  /** Queues a line for each arrival of a message. A duplicated message has several. */
  #queueArrivals({ arrived, turn = 0 }: StoredMessage, text: string): void {
    // The heap orders arrivals with the same time by `id`, and `turn` is the
    // order in which the network delivered them. The heap assigns `position`.
    for (const atMs of arrived) {
      this.#arrivals.push({ id: turn, position: -1, text }, atMs);
    }
  }

  /** Returns the end of a message's line: the source line that sent it, and its part in the failure. */
  #annotate({ m: messageId, stack, lost }: StoredMessage): string {
    const place = stack === undefined ? undefined : this.#places[stack];
    const mark = this.#marks.find(({ m, label }) => m === messageId && label);
    const placeText = place ? `  [${place}]` : "";
    // The line of a lost message already says that it was lost, so the mark
    // would only repeat that.
    return mark && !lost ? `${placeText}  <- ${mark.label}` : placeText;
  }

  #printEvent(t: number, text: string): void {
    if (this.#filter.overlaps(t, t)) this.#print(timedLine(t, text), t);
  }
}

/** Says if a message was lost, duplicated, noticeably delayed or still in flight. Otherwise, it returns "". */
function describeDelivery(
  { t, arrived, lost }: StoredMessage & { t: number },
): string {
  const fate = describeFate({ lost, arrivals: arrived.length });
  const fateText = fate ? `, ${fate}` : "";
  const [arrivedMs] = arrived;
  if (arrivedMs === undefined) return fateText || ", never arrived";
  if (arrivedMs - t < MIN_SHOWN_DELAY_MS) return fateText;
  return `${fateText}, arrived at ${formatPreciseSeconds(arrivedMs)}`;
}

/** Says when a slow message was sent. For other messages, it returns "". */
function describeAge(
  { t, arrived: [arrivedMs = t] }: StoredMessage & { t: number },
): string {
  if (!isSlow({ sentMs: t, arrivedMs })) return "";
  return `, sent at ${formatPreciseSeconds(t)}`;
}
