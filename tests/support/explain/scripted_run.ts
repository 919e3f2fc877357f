/** Writes the trace and the history of a small run by hand. */
import { scriptedKind } from "./scripted_kind.ts";
import { assert } from "@std/assert";
import type { DataKind } from "../../../lib/testing/checkers/data_kind.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { ALL_RULES } from "../../../lib/testing/causes/rules/programs.ts";
import type { RuleBlame } from "../../../lib/testing/causes/rules/rule.ts";
import type { AnyCause } from "../../../lib/testing/causes/detectors/cause.ts";
import type { RunFacts } from "../../../lib/testing/causes/messages/links.ts";
import type { TracedMessage } from "../../../lib/testing/causes/messages/message.ts";
import {
  createSubject,
  type Subject,
} from "../../../lib/testing/causes/messages/subject.ts";
import { MessageTable } from "../../../lib/testing/causes/messages/table.ts";
import { joinPhrases } from "../../../lib/testing/causes/phrases.ts";
import type { TraceEvent } from "../../../lib/testing/trace/event.ts";
import type { SendEvent } from "../../../lib/testing/trace/known_event.ts";
import type { Step } from "../checkers/history.ts";

/** The fate of a message. By default, it arrives at once. */
export interface Delivery {
  /** `Infinity` leaves the message in flight. */
  travelMs?: number;
  lost?: string;
}

export const LOST: Delivery = { lost: "partition" };

/** A run whose clock moves only when it is told to, and by 1 ms after each operation. */
export class Run {
  readonly history: HistoryEntry[] = [];
  /** The kind of data. By default, the operations decide. */
  dataKind: DataKind | undefined;
  readonly #events: TraceEvent[] = [];
  #nowMs = 0;
  #messageCount = 0;

  at(ms: number): this {
    this.#nowMs = ms;
    return this;
  }

  wait(ms: number): this {
    return this.at(this.#nowMs + ms);
  }

  /** Sends a message, whose type is "tell" by default. */
  send(
    src: string,
    dest: string,
    fields: object = {},
    { travelMs = 0, lost }: Delivery = {},
  ): SendEvent {
    const t = this.#nowMs;
    const m = this.#messageCount++;
    const body = { type: "tell", ...fields };
    const event: SendEvent = { t, e: "send", m, src, dest, body };
    this.#events.push(event);
    if (lost) this.event({ e: "lost", m, why: lost });
    else if (travelMs < Infinity) this.event({ t: t + travelMs, e: "recv", m });
    return event;
  }

  /** Sends a message with a fresh `msg_id`. */
  ask(
    src: string,
    dest: string,
    fields?: object,
    delivery?: Delivery,
  ): SendEvent {
    const body = { msg_id: this.#messageCount + 1, ...fields };
    return this.send(src, dest, body, delivery);
  }

  /** Answers a request, with a success by default. */
  reply(
    { src, dest, body }: SendEvent,
    fields?: object,
    delivery?: Delivery,
  ): SendEvent {
    const header = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
    return this.send(dest, src, { ...header, ...fields }, delivery);
  }

  /** Sends a request and its reply. */
  call(src: string, dest: string, request?: object, reply?: object): SendEvent {
    return this.reply(this.ask(src, dest, request), reply);
  }

  /** Lets a client request an operation, at n0 by default. The node runs `handle` before it replies. */
  operation(step: Step, handle?: (request: SendEvent) => void): HistoryEntry {
    const { f, node = "n0", unanswered } = step;
    const index = this.history.length;
    const client = `c${index + 1}`;
    const operation: HistoryEntry = {
      index,
      process: `${client}.0`,
      node,
      invokedAt: this.#nowMs,
      completedAt: Infinity,
      status: unanswered ? "info" : "ok",
      final: false,
      ...step,
    };
    this.history.push(operation);
    const request = this.ask(client, node, { type: f });
    handle?.(request);
    if (!unanswered) {
      this.reply(request);
      operation.completedAt = this.#nowMs;
    }
    this.wait(1);
    return operation;
  }

  /** Lets a client add values to a set at n0, without an entry in the history. */
  broadcast(...values: unknown[]): this {
    for (const message of values) {
      this.send("c99", "n0", { type: "broadcast", message });
    }
    return this;
  }

  fault(kind: string, node: string, durationMs = 1): void {
    const fault = this.#events.length;
    this.event({ e: "fault", fault, kind, node });
    this.event({ t: this.#nowMs + durationMs, e: "heal", fault });
  }

  event(event: Partial<TraceEvent> & { e: string }): void {
    this.#events.push({ t: this.#nowMs, ...event });
  }

  trace(): TraceEvent[] {
    return this.#events.toSorted((a, b) => a.t - b.t);
  }

  table(facts: RunFacts = {}): MessageTable {
    const { history, dataKind = scriptedKind(history) } = this;
    return new MessageTable(this.trace(), { history, dataKind, ...facts });
  }

  /** By default, the last operation has a wrong result. */
  subject(problem: Partial<Subject["problem"]> = {}): Subject {
    const operations = [this.history.length - 1];
    return createSubject(this.table(), [{
      check: "",
      kind: "wrong-value",
      operations,
      ...problem,
    }]);
  }
}

/** Some steps of a run. */
export type Script = (run: Run) => unknown;

/** Returns a new run with some steps. */
export function play(script: Script): Run {
  const run = new Run();
  script(run);
  return run;
}

/** Returns the fields of an error reply. */
export function errorBody(code: number): object {
  return { type: "error", code };
}

/** Returns the numbers from 0 to `length - 1`. */
export function upTo(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}

/** Returns a message that belongs to no run. */
export function createMessage(
  fields: object = {},
  details: Partial<TracedMessage> = {},
): TracedMessage {
  const body = { type: "tell", ...fields };
  const delivery = { sentMs: 0, arrivedMs: 0, arrivals: 1, after: undefined };
  return { m: 0, src: "n0", dest: "n1", body, ...delivery, ...details };
}

/** Names a message, as in "n0>n1 tell". */
export function nameMessage({ src, dest, body }: TracedMessage): string {
  return `${src}>${dest} ${body.type}`;
}

/** Puts a cause into words, followed by the kind of its remedy. */
export function tell(cause: AnyCause | undefined): string | undefined {
  if (cause === undefined) return undefined;
  const sentence = joinPhrases(ALL_RULES[cause.kind].describe(cause));
  return cause.remedy ? `${sentence} [${cause.remedy.kind}]` : sentence;
}

/** Returns all that a cause's rule makes of it. */
export function present(
  cause: AnyCause | undefined,
  subject: Subject,
): { words: string | undefined; marks: string[]; blame: RuleBlame } {
  assert(cause, "no cause was found");
  const rule = ALL_RULES[cause.kind];
  const marks = rule.marks(cause, subject).map(({ m, role, labels }) => {
    const message = subject.table.at(m);
    assert(message);
    const texts = labels.map(({ kind, text }) => ` (${kind}: ${text})`);
    return `${role}: ${nameMessage(message)}${texts.join("")}`;
  });
  return { words: tell(cause), marks, blame: rule.blame(cause, subject) };
}
