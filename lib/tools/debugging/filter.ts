/** Selects the events that `gyre show` prints. */
import { Linker } from "../../testing/causes/messages/linker.ts";
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import { contains } from "../../testing/causes/messages/relevance.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import type { Conditions } from "../../testing/causes/pointers.ts";
import { logText } from "../diagnosis/words/log_lines.ts";
import type {
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import { confirmRequest } from "./lost_requests.ts";
import {
  isCoincidence,
  keysIn,
  parseValue,
  type WantedValue,
  wordPattern,
} from "./mentions.ts";

/**
 * Decides which events match. It tracks open requests, so it must be given the
 * events in order. Faults pass the conditions on type, value and key.
 */
export class Filter {
  /**
   * The requests of the selected operations that were sent, but not yet
   * answered.
   */
  readonly #openRequests = new Set<StoredMessage>();
  /**
   * The numbers of the selected operations whose replies haven't been seen yet.
   */
  readonly #unansweredOperations: Set<number>;
  readonly #conditions: Conditions;
  readonly #value: WantedValue | undefined;
  readonly #keyPattern: RegExp | undefined;
  /**
   * Links replies to the requests of the selected operations or key. A reply
   * rarely contains the key, so it is selected through its request.
   */
  readonly #linker = new Linker<StoredMessage>();
  readonly #table: MessageTable | undefined;
  /** The end of the time range. The last reply to a selected operation lowers it. */
  #toMs: number;

  /**
   * Creates a filter from the user's conditions.
   *
   * @param table The run's messages. If given, `--value` skips messages that
   * contain the value only by coincidence, such as in a counter.
   */
  constructor(conditions: Conditions, table?: MessageTable) {
    this.#table = table;
    this.#conditions = conditions;
    const { value, key } = conditions;
    this.#toMs = conditions.toMs ?? Infinity;
    this.#unansweredOperations = new Set(conditions.operations);
    this.#value = value === undefined ? undefined : parseValue(value);
    this.#keyPattern = key === undefined ? undefined : wordPattern(key);
  }

  /**
   * Whether the user has selected this node, client or service, or it is
   * serving a selected operation. If so, its incoming messages are listed at
   * the time they arrived.
   */
  follows(id: string): boolean {
    if (this.#conditions.ends?.includes(id)) return true;
    return [...this.#openRequests].some(({ dest }) => dest === id);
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
   * Records the run's next event, and returns whether it meets all conditions
   * except the time range. The caller checks the range with `overlaps`, because
   * a message is sent and received at different times.
   */
  consume(event: StoredEvent): boolean {
    const hasOwnKey = this.#hasKey(event);
    // These two steps track open requests, so they must run for every event.
    const request = event.e === "send"
      ? this.#link(event, hasOwnKey)
      : undefined;
    const isOfOperation = this.#trackOperations(event, request);
    const hasKey = hasOwnKey ||
      (request !== undefined && this.#hasKey(request));
    return isOfOperation && hasKey && this.#hasType(event) &&
      this.#hasValue(event) && this.#hasParticipant(event);
  }

  /** Remembers a selected request. For a reply to such a request, it returns that request. */
  #link(message: StoredMessage, hasKey: boolean): StoredMessage | undefined {
    const isSelected = (this.#keyPattern !== undefined && hasKey) ||
      this.#startsOperation(message);
    const matched = this.#linker.add(message, isSelected ? message : undefined);
    return confirmRequest(message, matched);
  }

  #startsOperation({ op }: StoredMessage): boolean {
    return op !== undefined && this.#unansweredOperations.has(op);
  }

  /**
   * Updates the open requests of the selected operations, and returns whether
   * the event belongs to such an operation: as its request, as its reply, or as
   * anything that happened at its node in between.
   *
   * @param answered The request that the event answers, if it is a reply.
   */
  #trackOperations(
    event: StoredEvent,
    answered: StoredMessage | undefined,
  ): boolean {
    if (!this.#conditions.operations?.length) return true;
    if (event.e === "send" && this.#startsOperation(event)) {
      this.#openRequests.add(event);
    }
    const isOfOperation = [...this.#openRequests].some(({ dest }) =>
      concerns(event, dest)
    );
    if (answered?.op !== undefined && this.#openRequests.has(answered)) {
      this.#openRequests.delete(answered);
      this.#completeOperation(answered.op, event.t);
    }
    return isOfOperation;
  }

  /** Records the reply to a selected operation. The last such reply ends the time range. */
  #completeOperation(operation: number, t: number): void {
    this.#unansweredOperations.delete(operation);
    if (this.#unansweredOperations.size === 0) {
      this.#toMs = Math.min(this.#toMs, t);
    }
  }

  #hasParticipant(event: StoredEvent): boolean {
    const { ends: participants = [] } = this.#conditions;
    return participants.length === 0 ||
      participants.some((id) => concerns(event, id));
  }

  #hasType(event: StoredEvent): boolean {
    const { types = [] } = this.#conditions;
    if (types.length === 0 || event.e === "fault") return true;
    return event.e === "send" && types.includes(typeLabelOf(event.body));
  }

  #hasValue(event: StoredEvent): boolean {
    if (this.#value === undefined || event.e === "fault") return true;
    const { text, pattern, forms } = this.#value;
    if (event.e !== "send") return pattern.test(logText(event.text));
    if (!forms.some((form) => contains(event.body, form))) return false;
    return this.#table === undefined ||
      !isCoincidence(text, event.m, this.#table);
  }

  #hasKey(event: StoredEvent | StoredMessage): boolean {
    const pattern = this.#keyPattern;
    if (pattern === undefined || event.e === "fault") return true;
    if (event.e !== "send") return pattern.test(logText(event.text));
    return keysIn(event.body).some((key) => pattern.test(key));
  }
}

/**
 * Whether an event involves a node, client or service. Network faults, such as
 * partitions, involve all of them.
 */
function concerns(event: StoredEvent, id: string): boolean {
  if (event.e === "send") return event.src === id || event.dest === id;
  return !("node" in event) || event.node === id;
}
