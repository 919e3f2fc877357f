/** Selects the events that `gyre show` prints. */
import { contains, isCollection } from "../explain/relevance.ts";
import { labelOf } from "../explain/traffic.ts";
import { logText } from "../report/text/event_words.ts";
import type {
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import { canonical } from "../util/canonical.ts";
import { bigintOf } from "../util/exact_json.ts";

/** An event must meet all conditions that are given. */
export interface Conditions {
  /** Nodes, clients or services. An event needs one of them. */
  ends?: readonly string[] | undefined;
  operations?: readonly number[] | undefined;
  types?: readonly string[] | undefined;
  value?: string | undefined;
  key?: string | undefined;
  fromMs?: number | undefined;
  toMs?: number | undefined;
}

/** Looks at the events of a run, in their order. */
export class Filter {
  /** The requests of the chosen operations that have come, and have no reply yet. */
  readonly #requests = new Set<StoredMessage>();
  /** The chosen operations without a reply. */
  readonly #unanswered: Set<number>;
  readonly #conditions: Conditions;
  readonly #value: RegExp | undefined;
  /** The value as text, and as a number. */
  readonly #forms: unknown[];
  readonly #key: RegExp | undefined;
  /** The requests with the chosen key that have no reply yet. Replies rarely repeat a key. */
  readonly #open = new Set<string>();
  #toMs: number;

  constructor(conditions: Conditions) {
    const { value, key } = this.#conditions = conditions;
    this.#toMs = conditions.toMs ?? Infinity;
    this.#unanswered = new Set(conditions.operations);
    this.#value = value === undefined ? undefined : wordPattern(value);
    this.#forms = value && /^-?\d+$/.test(value)
      ? [bigintOf(value) ?? Number(value), value]
      : [value];
    this.#key = key === undefined ? undefined : wordPattern(key);
  }

  /** Whether the lines are about a node, client or service. Its messages are then shown at their arrival. */
  follows(id: string): boolean {
    return this.#conditions.ends?.includes(id) ||
      [...this.#requests].some(({ dest }) => dest === id);
  }

  /** Whether a period overlaps the chosen time. The reply to the last chosen operation ends that time. */
  overlaps(fromMs: number, toMs: number): boolean {
    return (this.#conditions.fromMs ?? -Infinity) <= toMs &&
      fromMs <= this.#toMs;
  }

  /** Whether no event from this time on can match. */
  isOver(t: number): boolean {
    return t > this.#toMs;
  }

  /** Checks all conditions except the time, as a message has several. */
  matches(event: StoredEvent): boolean {
    const { ends = [] } = this.#conditions;
    // The first two also keep track of requests, so they must see every event.
    const [isPart, hasKey] = [this.#isOfOperation(event), this.#hasKey(event)];
    return isPart && hasKey && this.#hasType(event) && this.#hasValue(event) &&
      (ends.length === 0 || ends.some((id) => concerns(event, id)));
  }

  /** An operation has its request, its reply, and all events of its node between them. */
  #isOfOperation(event: StoredEvent): boolean {
    if (!this.#conditions.operations?.length) return true;
    if (event.e === "send" && this.#unanswered.has(event.op!)) {
      this.#requests.add(event);
    }
    const requests = [...this.#requests];
    const answered = requests.find(({ src, body }) =>
      event.e === "send" && event.dest === src &&
      event.body.in_reply_to === body.msg_id
    );
    if (answered) {
      this.#requests.delete(answered);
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
      event.e === "send" && types.includes(labelOf(event.body));
  }

  #hasValue(event: StoredEvent): boolean {
    const { value } = this.#conditions;
    if (value === undefined || event.e === "fault") return true;
    if (event.e !== "send") return this.#value!.test(logText(event.text));
    return this.#forms.some((form) => contains(event.body, form));
  }

  #hasKey(event: StoredEvent): boolean {
    if (this.#key === undefined || event.e === "fault") return true;
    if (event.e !== "send") return this.#key.test(logText(event.text));
    const { src, dest, body } = event;
    const isReply = this.#open.delete(`${dest} ${src} ${body.in_reply_to}`);
    const hasKey = keysIn(body).some((key) => this.#key!.test(key));
    if (hasKey && body.msg_id != null && body.in_reply_to == null) {
      this.#open.add(`${src} ${dest} ${body.msg_id}`);
    }
    return hasKey || isReply;
  }
}

/** A fault of the network may concern any node. */
function concerns(event: StoredEvent, id: string): boolean {
  if (event.e === "send") return event.src === id || event.dest === id;
  return !("node" in event) || event.node === id;
}

/** Returns the fields `key` and `keys`, the keys of maps such as `offsets`, and those of a transaction's steps. */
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
