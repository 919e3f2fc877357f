/**
 * Prints a replay, which feeds a node the messages that it received in a stored
 * run.
 *
 * A message is "marked" if it is part of the stored run's failure.
 * Lines that are far from the failure are "folded", that is, left out.
 */
import { SERVICES } from "../../core/node/services.ts";
import type { AddressedBody } from "../../testing/causes/messages/linker.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../testing/causes/phrases.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { gotText, sentText } from "../diagnosis/words/event_words.ts";
import { plainText } from "../util/plain_text.ts";
import { logText, repeatsMessage } from "../diagnosis/words/log_lines.ts";
import { type Paint, PLAIN } from "../report/terminal/verdict_colour.ts";
import { Folding } from "./folding.ts";
import { OperationLabels, timedLine } from "./listing.ts";
import type { Input, NodeScript, TimedMessage } from "./node_script.ts";
import { isRepeatOf, Recurrence, type ReplayCourse } from "./recurrence.ts";
import type { ReplayEnd, ReplayListener } from "./replay.ts";
import {
  describeResult,
  isAsStored,
  type ReplayResult,
} from "./replay_result.ts";
import { describeDifference, describeStored } from "./replay_words.ts";
import { type Comparison, ReplyComparison } from "./reply_comparison.ts";
import { WrongLine } from "./wrong_line.ts";

/**
 * A blank time column for the node's output. Only inputs show a time, which is
 * taken from the stored run.
 */
const NO_TIME = " ".repeat(11);

/** Options of a {@linkcode ReplayView}. */
export interface ReplayViewOptions {
  /** Whether to also print the lines that are far from the failure. */
  showsAll?: boolean | undefined;
  /** Colours the markers and differences. By default, the text is plain. */
  paint?: Paint;
}

/** Prints the events of a replay as they happen, and then its result. */
export class ReplayView implements ReplayListener {
  readonly #node: string;
  readonly #script: NodeScript;
  readonly #lines: Folding;
  readonly #paint: Paint;
  readonly #recurrence: Recurrence;
  /**
   * Recognizes the line after which the stored run ignored the node's output.
   */
  readonly #rejected: WrongLine | undefined;
  /** The marked messages that the node has not sent again yet. */
  readonly #unrepeated: Set<TimedMessage>;
  readonly #labels = new OperationLabels();
  readonly #replies: ReplyComparison;
  /** The number of printed lines that were no messages. */
  #misprintedCount = 0;
  /** The first stored message whose place a request with another content has taken. */
  #firstReplaced: TimedMessage | undefined;
  /** The number of inputs so far. */
  #givenCount = 0;

  /** Creates a view that prints the replay of one node's script. */
  constructor(
    script: NodeScript,
    print: (line: string) => void,
    { showsAll = false, paint = PLAIN }: ReplayViewOptions = {},
  ) {
    const { node, awaited, marked, rejected } = script;
    this.#script = script;
    this.#node = node;
    this.#paint = paint;
    this.#lines = new Folding(script, print, { showsAll });
    this.#recurrence = new Recurrence(script);
    this.#rejected = rejected === undefined
      ? undefined
      : new WrongLine(rejected, script);
    this.#unrepeated = new Set(awaited.filter((output) => marked.has(output)));
    this.#replies = new ReplyComparison(script);
  }

  /** Whether the failure is a wrong line, and the node has printed it again. */
  get hasMisprinted(): boolean {
    return this.#recurrence.hasMisprinted;
  }

  /** Whether a client is still waiting for a reply. */
  get hasUnansweredRequest(): boolean {
    return this.#replies.hasUnansweredRequest;
  }

  /** Prints a line that is never folded. */
  note(text: string): void {
    this.#lines.show(plainText(text));
  }

  gave(input: Input): void {
    const { message, atMs } = input;
    if (isClient(message.src)) this.#replies.addRequest(message);
    this.#givenCount++;
    this.#lines.moveTo(input);
    const { label } = this.#labels.add(message);
    const isMarked = this.#script.marked.has(message);
    const marker = isMarked ? this.#marker({ operation: message.op }) : "";
    this.#lines.add(timedLine(atMs, label + gotText(message)) + marker);
  }

  sent(message: AddressedBody, printed: string): void {
    this.#recurrence.recordOutput(printed, message);
    const repeated = this.#takeRepeated(message);
    const isWrongLine = this.#rejected?.consume(printed) ?? false;
    const request = this.#replies.takeRequest(message);

    const linked = this.#labels.add(message);
    const line = NO_TIME + plainText(linked.label + sentText(linked));
    if (repeated || isWrongLine) {
      const wasLost = Boolean(repeated?.lost);
      this.#lines.show(
        line + this.#marker({ operation: request?.op, wasLost }),
      );
    } else if (request) {
      this.#lines.add(line);
    } else {
      this.#lines.addSent(line);
    }

    if (!request) return;
    const followsWrongLine = this.#rejected?.hasRecurred ?? false;
    const comparison = this.#replies.compare(request, message, {
      followsWrongLine,
    });
    this.#printComparison(comparison, message.body);
  }

  /** Returns the marked message that a message repeats, if any. Each is returned only once. */
  #takeRepeated(message: AddressedBody): TimedMessage | undefined {
    const repeated = [...this.#unrepeated].find((stored) =>
      this.#isDue(stored) && isRepeatOf(this.#script, stored, message)
    );
    if (repeated) this.#unrepeated.delete(repeated);
    return repeated;
  }

  /** Prints how a reply to a client differs from the stored reply. */
  #printComparison(comparison: Comparison, reply: TracedBody): void {
    if (comparison.kind === "same") return;
    if (comparison.kind === "ignored") {
      return this.#addRemark(
        "Not compared: the run ignored all output from the wrong line on.",
      );
    }
    const difference = describeDifference(comparison.stored, reply);
    const text = plainText(`DIFFERS: ${difference}`);
    const line = NO_TIME + this.#paint(text, "invalid");
    if (!comparison.isFirst) return this.#lines.add(line);
    // The first difference is never folded, and comes with the lines before it.
    this.#lines.reveal();
    this.#lines.show(line);
  }

  /**
   * Whether the replay has reached the point at which a marked message was
   * sent. This matters only for requests to services: a node sends many
   * identical ones, and an earlier one must not get the mark.
   */
  #isDue({ t, dest }: TimedMessage): boolean {
    const next = this.#script.inputs[this.#givenCount];
    return !SERVICES.has(dest) || next === undefined || t <= next.atMs;
  }

  /**
   * Returns the marker to append to a line that is part of the failure.
   *
   * @param options.operation The operation that the message starts or answers.
   * @param options.wasLost Whether the stored run's network lost the message.
   */
  #marker(
    { operation, wasLost = false }: {
      operation: number | undefined;
      wasLost?: boolean;
    },
  ): string {
    const isFailing = operation !== undefined &&
      operation === this.#script.blame?.operations[0];
    const part = wasLost ? "the lost message" : "part of the failure";
    const text = isFailing ? "the failing operation" : part;
    return `  ${this.#paint(`<- ${text}`, "invalid")}`;
  }

  misprinted(line: string, problem: string): void {
    this.#misprintedCount++;
    this.#recurrence.recordOutput(line);
    this.#rejected?.consume(line);
    const start = line.slice(0, MAX_QUOTED_LINE_LENGTH);
    this.note(`${NO_TIME}${this.#node} printed ${start}`);
    this.note(`${NO_TIME}That is ${problem}.`);
  }

  logged(line: string): void {
    this.#recurrence.errors.add(line);
    if (repeatsMessage(line)) return;
    this.#addRemark(`${this.#node} logged: ${logText(line)}`);
  }

  replaced(stored: TimedMessage): void {
    this.#firstReplaced ??= stored;
    this.#addRemark(`That takes the place of ${describeStored(stored)}.`);
  }

  late(
    stored: TimedMessage,
    unpaired: AddressedBody | undefined,
    timeoutMs: number,
  ): void {
    this.#lines.reveal();
    this.note(`Waiting for ${describeStored(stored)}.`);
    if (unpaired) {
      const request = sentText(unpaired);
      this.note(
        `This time, ${request}, and the stored run has no reply to that here.`,
      );
    }
    const seconds = Math.round(timeoutMs / 1000);
    this.note(
      timeoutMs === Infinity
        ? "Ctrl-C ends the replay."
        : `The replay ends unless the message comes within ${seconds} s (see --timeout).`,
    );
  }

  /**
   * Prints the result, and returns whether the node behaved as in the stored
   * run.
   */
  conclude(
    end: ReplayEnd,
    { wasWatched = false }: Partial<Pick<ReplayCourse, "wasWatched">> = {},
  ): boolean {
    const hasRecurred = end.isCancelled ? undefined : this.#hasRecurred({
      hasExited: end.exit !== undefined,
      wasWatched,
      wasMisled: this.#firstReplaced !== undefined,
    });
    const result: ReplayResult = {
      ...end,
      counts: { ...this.#replies.counts, misprinted: this.#misprintedCount },
      lastInput: this.#script.inputs[this.#givenCount - 1],
      crashError: this.#recurrence.errors.crashReason()?.text,
      firstReplaced: this.#firstReplaced,
      firstDifferent: this.#replies.firstDifferent,
      neverAnswered: this.#replies.listNeverAnswered(),
      hasRecurred,
    };
    if (end.exit) this.#lines.reveal();
    for (const line of describeResult(this.#script, result)) this.note(line);
    return isAsStored(result);
  }

  /** Whether the failure has occurred again, or `undefined` if the replay can't tell. */
  #hasRecurred(course: ReplayCourse): boolean | undefined {
    const hasRecurred = this.#recurrence.hasRecurred(course);
    // A node that departed from the stored run may never have received the
    // input that makes it fail.
    const lacksInput = !course.hasExited &&
      this.#givenCount < this.#script.inputs.length;
    return lacksInput && hasRecurred === false ? undefined : hasRecurred;
  }

  #addRemark(text: string): void {
    this.#lines.add(NO_TIME + plainText(text));
  }
}
