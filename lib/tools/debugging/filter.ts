/** Selects the events that `gyre show` prints. */
import type { Conditions } from "../../testing/explain/pointers.ts";
import { Linker } from "../../testing/explain/messages/linker.ts";
import {
  isClient,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import {
  contains,
  isCollection,
} from "../../testing/explain/messages/relevance.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";
import type {
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import { logText } from "../diagnosis/words/event_words.ts";
import { canonical } from "../../util/canonical.ts";
import { parseUnsafeInteger } from "../../util/exact_json.ts";

/**
 * Decides which events match. It tracks open requests, so it must be given the
 * events in order.
 */
export class Filter {
  /**
   * The requests of the selected operations that were sent, but not yet
   * answered.
   */
  readonly #requests = new Set<StoredMessage>();
  /**
   * The numbers of the selected operations whose replies haven't been seen yet.
   */
  readonly #unanswered: Set<number>;
  readonly #conditions: Conditions;
  readonly #value: RegExp | undefined;
  /**
   * The forms in which `--value` may appear in a message: a string and, for an
   * integer, a number.
   */
  readonly #forms: unknown[];
  readonly #key: RegExp | undefined;
  /** The requests of the selected operations or key. Their replies rarely contain the key. */
  readonly #linker = new Linker<StoredMessage>();
  readonly #table: MessageTable | undefined;
  #toMs: number;

  /** @param table The run's table. With it, a set's value matches no bookkeeping. */
  constructor(conditions: Conditions, table?: MessageTable) {
    this.#table = table;
    const { value, key } = this.#conditions = conditions;
    this.#toMs = conditions.toMs ?? Infinity;
    this.#unanswered = new Set(conditions.operations);
    this.#value = value === undefined ? undefined : wordPattern(value);
    this.#forms = value && /^-?\d+$/.test(value)
      ? [parseUnsafeInteger(value) ?? Number(value), value]
      : [value];
    this.#key = key === undefined ? undefined : wordPattern(key);
  }

  /**
   * Whether the filter focuses on this node, client or service. If so, its
   * incoming messages are listed at the time they arrived.
   */
  follows(id: string): boolean {
    return this.#conditions.ends?.includes(id) ||
      [...this.#requests].some(({ dest }) => dest === id);
  }

  /**
   * Whether a period overlaps the selected time range. With `--operation`, the
   * range ends once all selected operations have their replies.
   */
  overlaps(fromMs: number, toMs: number): boolean {
    return (this.#conditions.fromMs ?? -Infinity) <= toMs &&
      fromMs <= this.#toMs;
  }

  /** Whether no event from this time on can match. */
  isOver(t: number): boolean {
    return t > this.#toMs;
  }

  /**
   * Checks all conditions except the time range. The caller checks that with
   * `overlaps`, because a message is sent and received at different times.
   */
  matches(event: StoredEvent): boolean {
    const { ends = [] } = this.#conditions;
    // These steps also track open requests, so they must run for every event.
    const hasOwnKey = this.#hasKey(event);
    const isWanted = (one: StoredMessage) =>
      this.#key && hasOwnKey || this.#unanswered.has(one.op!);
    const request = event.e === "send"
      ? this.#linker.add(event, isWanted(event) ? event : undefined)
      : undefined;
    const isPart = this.#isOfOperation(event, request);
    const hasKey = hasOwnKey || request !== undefined && this.#hasKey(request);
    return isPart && hasKey && this.#hasType(event) && this.#hasValue(event) &&
      (ends.length === 0 || ends.some((id) => concerns(event, id)));
  }

  /**
   * Whether an event belongs to a selected operation: its request, its reply,
   * or anything that happened at its node in between.
   */
  #isOfOperation(event: StoredEvent, answered?: StoredMessage): boolean {
    if (!this.#conditions.operations?.length) return true;
    if (event.e === "send" && this.#unanswered.has(event.op!)) {
      this.#requests.add(event);
    }
    const requests = [...this.#requests];
    if (answered && this.#requests.delete(answered)) {
      this.#unanswered.delete(answered.op!);
      if (this.#unanswered.size === 0) {
        this.#toMs = Math.min(this.#toMs, event.t);
      }
    }
    return requests.some(({ dest }) => concerns(event, dest));
  }

  #hasType(event: StoredEvent): boolean {
    const { types = [] } = this.#conditions;
    return types.length === 0 || event.e === "fault" ||
      event.e === "send" && types.includes(typeLabelOf(event.body));
  }

  #hasValue(event: StoredEvent): boolean {
    const { value } = this.#conditions;
    if (value === undefined || event.e === "fault") return true;
    if (event.e !== "send") return this.#value!.test(logText(event.text));
    return this.#forms.some((form) => contains(event.body, form)) &&
      !(this.#table && isBookkeeping(value, event.m, this.#table));
  }

  #hasKey(event: StoredEvent | StoredMessage): boolean {
    if (this.#key === undefined || event.e === "fault") return true;
    if (event.e !== "send") return this.#key.test(logText(event.text));
    return keysIn(event.body).some((key) => this.#key!.test(key));
  }
}

/** Whether the message with the number `m` can have an added value only in its bookkeeping. */
function isBookkeeping(
  value: unknown,
  m: number,
  table: MessageTable,
): boolean {
  const { values } = table;
  const message = table.at(m);
  if (!message || !values.has(value)) return false;
  if (values.findCarriers(value).has(message)) return false;
  const { dest, body } = message;
  if (isClient(dest)) {
    const read = [body["messages"], body["value"]].flat().map(String);
    return !contains(read, `${value}`);
  }
  return values.isTraceable && values.valueFields.length > 0 &&
    (table.isAcknowledgement(message) ||
      !values.unconfirmedFields.some(({ field }) => field.type === body.type));
}

/**
 * Whether an event involves a node, client or service. Network faults, such as
 * partitions, involve all of them.
 */
function concerns(event: StoredEvent, id: string): boolean {
  if (event.e === "send") return event.src === id || event.dest === id;
  return !("node" in event) || event.node === id;
}

/**
 * Collects the keys that a message body mentions: the values of the fields
 * `key` and `keys`, the property names of nested maps such as `offsets`, and
 * the keys in a transaction's steps.
 */
function keysIn(value: unknown, depth = 0): string[] {
  if (!isCollection(value)) return [];
  if (Array.isArray(value)) {
    const isStep = ["r", "w", "append"].includes(value[0]);
    return isStep
      ? [String(value[1])]
      : value.filter(isCollection).flatMap((item) => keysIn(item, depth + 1));
  }
  return Object.entries(value).flatMap(([field, inner]) =>
    field === "key" || field === "keys"
      ? [inner].flat().map(canonical)
      : [...depth > 0 ? [field] : [], ...keysIn(inner, depth + 1)]
  );
}

/** Matches a text that is not part of a longer word or number: 7 in "log_7", but not in "n7", "17" or "0.7". */
function wordPattern(text: string): RegExp {
  const escaped = text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return new RegExp(`(?<![a-zA-Z\\d]|\\d\\.)${escaped}(?![a-zA-Z\\d]|\\.\\d)`);
}
