/** Prints a replay, and compares the node's replies to clients with the stored ones. */
import type { ReplayCheck } from "../../testing/explain/pointers.ts";
import type { AddressedBody } from "../../testing/explain/messages/linker.ts";
import { isClient } from "../../testing/explain/messages/message.ts";
import {
  formatPreciseSeconds,
  formatValue,
  MAX_QUOTED_LINE_LENGTH,
} from "../../testing/explain/phrases.ts";
import { SERVICES } from "../../core/node/services.ts";
import { exitText, type ProcessExit } from "../process/machine.ts";
import { type Paint, PLAIN } from "../report/terminal/verdict_colour.ts";
import {
  contentText,
  gotText,
  logText,
  plainText,
  repeatsMessage,
  sentText,
} from "../diagnosis/words/event_words.ts";
import { parseLine } from "../runner/parse_line.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { plural } from "../../util/plural.ts";
import { Folding } from "./folding.ts";
import { OperationLabels, timedLine } from "./listing.ts";
import {
  type Input,
  type NodeScript,
  replyRoleOf,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { contentOf } from "./pairing.ts";
import {
  isRepeatOf,
  Recurrence,
  type ReplayCourse,
  WATCH_MS,
} from "./recurrence.ts";
import type { ReplayEnd, ReplayListener } from "./replay.ts";
import { WrongLine } from "./wrong_line.ts";

/**
 * A blank time column for the node's output. Only inputs show a time, which is
 * taken from the stored run.
 */
const NO_TIME = " ".repeat(11);

export class ReplayView implements ReplayListener {
  readonly #node: string;
  readonly #script: NodeScript;
  readonly #lines: Folding;
  readonly #paint: Paint;
  readonly #recurrence: Recurrence;
  readonly #rejected: WrongLine | undefined;
  /** The marked messages that the node has not sent again yet. */
  readonly #expected: Set<TimedMessage>;
  readonly #labels = new OperationLabels();
  /** The first awaited message of each role, for comparing replies. */
  readonly #stored = new Map<string, AddressedBody>();
  /** The clients' unanswered requests, by the role of the expected reply. */
  readonly unanswered: Map<string, TimedMessage> = new Map();
  readonly #counts = { replies: 0, different: 0, misprinted: 0, ignored: 0 };
  #firstReplaced: TimedMessage | undefined;
  /** The number of inputs so far. */
  #given = 0;
  #firstDifferent: TimedMessage | undefined;

  /** @param showsAll Whether to print the lines that are far from the failure, too. */
  constructor(
    script: NodeScript,
    print: (line: string) => void,
    showsAll = false,
    paint: Paint = PLAIN,
  ) {
    const { node, awaited, marked, rejected } = this.#script = script;
    this.#node = node;
    this.#paint = paint;
    this.#lines = new Folding(script, print, showsAll);
    this.#recurrence = new Recurrence(script);
    this.#rejected = rejected === undefined
      ? undefined
      : new WrongLine(rejected, script);
    this.#expected = new Set(awaited.filter((one) => marked.has(one)));
    // The rejected line may be a valid reply that came after its client had
    // timed out. Compare with that reply too.
    const parsed = parseLine(rejected ?? "");
    const overdue = "message" in parsed ? [parsed.message] : [];
    for (const message of [...overdue, ...awaited.toReversed()]) {
      this.#stored.set(roleOf(message), message);
    }
  }

  /** Whether the failure is a wrong line, and the node has printed it again. */
  get hasMisprinted(): boolean {
    return this.#recurrence.misprint?.hasRecurred ?? false;
  }

  /** Prints a line that is never folded. */
  note(text: string): void {
    this.#lines.show(plainText(text));
  }

  gave(input: Input): void {
    const { message, atMs } = input;
    if (isClient(message.src)) {
      this.unanswered.set(replyRoleOf(message), message);
    }
    this.#given++;
    this.#lines.moveTo(input);
    const line = timedLine(
      atMs,
      this.#labels.of(message).label + gotText(message),
    );
    this.#lines.add(
      line + (this.#script.marked.has(message) ? this.#markOf(message.op) : ""),
    );
  }

  sent(message: AddressedBody, printed: string): void {
    this.#recurrence.printed(printed, message);
    const linked = this.#labels.of(message);
    const line = NO_TIME + plainText(linked.label + sentText(linked));
    const role = roleOf(message);
    const request = this.unanswered.get(role);
    const expected = [...this.#expected].find((one) =>
      this.#isDue(one) && isRepeatOf(this.#script, one, message)
    );
    const isRejected = this.#rejected?.check(printed);
    if (expected) {
      this.#expected.delete(expected);
      this.#lines.show(line + this.#markOf(request?.op, expected.lost));
    } else if (isRejected) {
      this.#lines.show(line + this.#markOf(request?.op));
    } else this.#lines.add(line, !request);
    if (!request) return;
    this.unanswered.delete(role);
    const stored = this.#stored.get(role)?.body;
    if (!stored && this.#rejected?.hasRecurred) {
      this.#counts.ignored++;
      return this.#own(
        "Not compared: the run ignored all output from the wrong line on.",
      );
    }
    this.#counts.replies++;
    if (stored && contentOf(stored) === contentOf(message.body)) return;
    const text = stored
      ? `the stored reply is ${contentText(stored)}${
        setChanges(stored, message.body)
      }`
      : "the stored run has no reply";
    const differs = NO_TIME +
      this.#paint(plainText(`DIFFERS: ${text}`), "invalid");
    if (this.#counts.different++ > 0) return this.#lines.add(differs);
    this.#firstDifferent = request;
    this.#lines.reveal();
    this.#lines.show(differs);
  }

  /**
   * Whether the replay has reached the point at which a marked message was
   * sent. This matters only for requests to services: a node sends many
   * identical ones, and an earlier one must not get the mark.
   */
  #isDue({ t, dest }: TimedMessage): boolean {
    const next = this.#script.inputs[this.#given];
    return !SERVICES.has(dest) || next === undefined || t <= next.atMs;
  }

  /** Returns the marker to append to a line that is part of the failure. */
  #markOf(operation: number | undefined, lost?: string): string {
    const isFailing = operation !== undefined &&
      operation === this.#script.blame?.operations[0];
    const text = isFailing
      ? "the failing operation"
      : lost
      ? "the lost message"
      : "part of the failure";
    return `  ${this.#paint(`<- ${text}`, "invalid")}`;
  }

  misprinted(line: string, problem: string): void {
    this.#counts.misprinted++;
    this.#recurrence.printed(line);
    this.#rejected?.check(line);
    this.note(
      `${NO_TIME}${this.#node} printed ${
        line.slice(0, MAX_QUOTED_LINE_LENGTH)
      }`,
    );
    this.note(`${NO_TIME}That is ${problem}.`);
  }

  logged(line: string): void {
    this.#recurrence.errors.add(line);
    if (repeatsMessage(line)) return;
    this.#own(`${this.#node} logged: ${logText(line)}`);
  }

  replaced(stored: TimedMessage): void {
    this.#firstReplaced ??= stored;
    this.#own(`That takes the place of ${describe(stored)}.`);
  }

  late(
    stored: TimedMessage,
    surplus: AddressedBody | undefined,
    timeoutMs: number,
  ): void {
    this.#lines.reveal();
    this.note(`Waiting for ${describe(stored)}.`);
    if (surplus) {
      this.note(
        `This time, ${
          sentText(surplus)
        }, and the stored run has no reply to that here.`,
      );
    }
    this.note(
      timeoutMs === Infinity
        ? "Ctrl-C ends the replay."
        : `The replay ends unless the message comes within ${
          Math.round(timeoutMs / 1000)
        } s (see --timeout).`,
    );
  }

  /**
   * Prints the result. Returns whether the node did the same as in the stored run.
   *
   * @param wasWatched Whether the node has run for {@linkcode WATCH_MS} after its last input.
   */
  conclude(end: ReplayEnd, wasWatched = false): boolean {
    const { missing, exit, isCancelled } = end;
    const { different, misprinted } = this.#counts;
    const isSame = !exit && !missing && different + misprinted === 0 &&
      !isCancelled;
    if (exit) this.#noteExit(exit);
    this.#noteDepartures(end, isSame);
    this.#noteReplies();
    this.#noteOutcome(end, wasWatched);
    return isSame;
  }

  #noteExit(exit: ProcessExit): void {
    const lastInput = this.#script.inputs[this.#given - 1];
    const last = lastInput ? ` after message ${lastInput.message.m}` : "";
    const error = this.#recurrence.errors.ofCrash()?.text;
    this.#lines.reveal();
    this.note(`${this.#node} ${exitText(exit)}${last}.`);
    if (error) {
      this.note(`Its log says: ${error.slice(0, 2 * MAX_QUOTED_LINE_LENGTH)}`);
    }
  }

  /** Says where the node's messages have left the stored run. */
  #noteDepartures(
    { missing, surplus, early }: ReplayEnd,
    isSame: boolean,
  ): void {
    if (missing) {
      const place = describe(missing);
      this.note(
        `${this.#node} has left the stored run at ${place}. This time, it did not.`,
      );
    }
    if (surplus && !isSame) {
      const reason = early
        ? `the stored run has that request only later, as message ${early.m}, and a replay keeps the stored order`
        : "a replay has only those of the stored run";
      this.note(`${sentText(surplus)}, and got no reply: ${reason}.`);
    }
    if (this.#firstReplaced) {
      this.note(
        `From message ${this.#firstReplaced.m} on, ${this.#node} got stored replies to requests that had another content.`,
      );
    }
  }

  #noteReplies(): void {
    const silent = [...this.unanswered].filter(([role]) =>
      !this.#stored.has(role)
    );
    if (silent.length > 0) {
      this.note(
        `As in the stored run, there was no reply to ${
          plural(silent.length, "request")
        }. The first is ${requestLabel(silent[0]![1])}.`,
      );
    }
    const { replies, different } = this.#counts;
    const same = replies - different;
    const first = this.#firstDifferent
      ? ` The first of these is for ${requestLabel(this.#firstDifferent)}.`
      : "";
    this.note(
      `Replies to clients: ${same} as in the stored run, ${different} different.${first}`,
    );
  }

  /** Says whether the failure has shown again, and how much that proves. */
  #noteOutcome(end: ReplayEnd, wasWatched: boolean): void {
    const { missing, exit, surplus, isCancelled } = end;
    const hasLeft = this.#counts.different > 0 ||
      missing && !exit && (!isCancelled || surplus);
    const wasMisled = this.#firstReplaced !== undefined;
    const course = { hasExited: exit !== undefined, wasWatched, wasMisled };
    const hasRecurred = isCancelled ? undefined : this.#hasRecurred(course);
    const isFaithful = !hasLeft && !wasMisled && this.#counts.ignored === 0;
    const failure = failureText(this.#script, hasRecurred, isFaithful);
    if (failure && !isCancelled) this.note(failure);
    if (hasLeft && !surplus) {
      this.note(
        "Differences come from changes to the program, or from its clock, threads and random numbers. A replay skips the pauses between inputs.",
      );
    }
    if (hasLeft || wasMisled || hasRecurred === false) {
      this.note("Only a new run can check a fix.");
    }
    if (isCancelled) this.note("The replay was interrupted.");
  }

  #hasRecurred(course: ReplayCourse): boolean | undefined {
    const hasShown = this.#recurrence.hasRecurred(course);
    // A node that has left the run may not have got the input that makes it fail.
    const lacksInput = !course.hasExited &&
      this.#given < this.#script.inputs.length;
    return lacksInput ? hasShown || undefined : hasShown;
  }

  #own(text: string): void {
    this.#lines.add(NO_TIME + plainText(text));
  }
}

/**
 * Says whether the failure of the stored run has shown again, if it had one.
 *
 * @param isFaithful Whether the node's other messages were those of the stored run.
 */
function failureText(
  { node, blame }: NodeScript,
  hasRecurred: boolean | undefined,
  isFaithful: boolean,
): string | undefined {
  if (blame === undefined) return undefined;
  if (hasRecurred) {
    const claim = isFaithful
      ? "The replay has repeated the run, and its failure"
      : "The failure has shown again";
    return `${claim}: ${node} ${symptomText(blame.symptom!)}.`;
  }
  if (blame.isRace) {
    return "The run has a race between threads, and a replay doesn't control their order. See the run's verdict.";
  }
  if (blame.node !== node) {
    return `The failure points to ${blame.node}: replay that node.`;
  }
  // A replay runs no checkers. Different messages may be just as wrong, so say
  // only what changed.
  const how = blame.symptom?.kind === "messages"
    ? " with the same messages"
    : blame.symptom?.kind === "withheld"
    ? `: ${node} sent ${
      formatValue(blame.symptom.value)
    } to ${blame.symptom.dest} more often than in the run`
    : "";
  return hasRecurred === false
    ? `The failure has not shown again${how}.`
    : "This replay can't tell whether the failure would happen again.";
}

function symptomText(symptom: ReplayCheck): string {
  const within = `within ${WATCH_MS / 1000} s`;
  switch (symptom.kind) {
    case "crash":
      return "crashed in the same way";
    case "misprint":
      return "printed the same wrong line";
    case "messages":
      return "sent the marked messages again";
    case "silence":
      return `did not answer the marked request ${within}`;
    case "withheld":
      return `sent no further message with ${
        formatValue(symptom.value)
      } to ${symptom.dest} ${within}`;
  }
}

function requestLabel({ op, body }: TimedMessage): string {
  return op === undefined ? body.type : `operation ${op}`;
}

function describe(stored: TimedMessage): string {
  return `message ${stored.m}: at ${formatPreciseSeconds(stored.t)}, ${
    sentText(stored)
  }`;
}

/**
 * Lists the elements in which two reads of a set differ. The user may not see
 * them otherwise, because long sets are printed truncated.
 */
function setChanges(stored: TracedBody, now: TracedBody): string {
  const [before, after] = [stored, now].map((body) =>
    body.type === "read_ok"
      ? Object.values(body).find(Array.isArray)
      : undefined
  );
  if (!before || !after) return "";
  const only = (some: unknown[], others: unknown[]) => {
    const known = new Set(others.map(canonical));
    return formatValue(some.filter((value) => !known.has(canonical(value))));
  };
  return `; only then: ${only(before, after)}, only now: ${
    only(after, before)
  }`;
}
