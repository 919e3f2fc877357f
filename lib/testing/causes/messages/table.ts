/** The table of a run's messages, which all explanations query. */
import { canonical } from "../../../util/canonical.ts";
import { Links } from "./links.ts";
import {
  isBetweenNodes,
  isClient,
  isInternal,
  isStore,
  type TracedFault,
  type TracedMessage,
} from "./message.ts";
import { extractPayloads, type Payload } from "./payloads.ts";
import { contains, dataOf, hasData, isCollection } from "./relevance.ts";
import { SetValues } from "./set_values.ts";

/** The fields that a key-value store reads, by the type of the request. */
const STORE_FIELDS = new Map([
  ["read", ["key"]],
  ["write", ["key", "value"]],
  ["cas", ["key", "from", "to"]],
]);

/**
 * The linked messages of a run, and the data that they carry. Users design
 * their own messages, so the table infers the meaning of each field from the
 * whole run. The inference runs on first use and is cached, so add the whole
 * trace before querying the table.
 */
export class MessageTable extends Links {
  #values: SetValues | undefined;
  #payloads: Map<TracedMessage, Payload> | undefined;

  /**
   * The values that clients added to a set, if any, and the fields that carry
   * them.
   */
  get values(): SetValues {
    this.#values ??= new SetValues(this);
    return this.#values;
  }

  /** Returns the last message that a node received before sending `output`. */
  lastInputBefore(output: TracedMessage): TracedMessage | undefined {
    return this.at(output.after);
  }

  /** Returns the first reply sent to a request, even if the reply was lost. */
  firstReplyTo(request: TracedMessage): TracedMessage | undefined {
    return this.at(request.reply);
  }

  /** Returns the request that a message answers, if any. */
  requestAnsweredBy(message: TracedMessage): TracedMessage | undefined {
    return this.at(message.request);
  }

  /** Returns a node's first crash at or before `untilMs`. */
  findCrashUntil(node: string, untilMs: number): TracedFault | undefined {
    const runStartMs = 0;
    return this.findCrash(node, runStartMs, untilMs);
  }

  /**
   * Returns a message's data without bookkeeping such as ids and timestamps.
   * Bookkeeping is inferred only for messages between nodes. A request to a
   * store yields the fields that the store reads, and any other message yields
   * all of its data fields.
   */
  payloadOf(message: TracedMessage): Payload {
    if (isBetweenNodes(message)) {
      this.#payloads ??= extractPayloads(this, this.values);
      return this.#payloads.get(message) ?? {};
    }
    const { dest, body } = message;
    const fieldNames = isStore(dest) ? STORE_FIELDS.get(body.type) : undefined;
    if (fieldNames === undefined) return dataOf(body);
    return Object.fromEntries(fieldNames.map((name) => [name, body[name]]));
  }

  /** Whether a message has any data besides its bookkeeping. */
  hasPayload(message: TracedMessage): boolean {
    return Object.keys(this.payloadOf(message)).length > 0;
  }

  /**
   * Returns a comparison key that is equal for messages with the same type and
   * payload.
   */
  contentOf(message: TracedMessage): string {
    return canonical([message.body.type, this.payloadOf(message)]);
  }

  /** Whether a message is known to carry the client-supplied `value`. */
  carries(message: TracedMessage, value: unknown): boolean {
    if (isClient(message.dest)) {
      return contains(this.operationOf(message)?.result, value);
    }
    if (this.values.has(value)) {
      return this.values.findCarriers(value).has(message);
    }
    // Payloads are flattened, so search the original body for a collection.
    if (isCollection(value)) return contains(message.body, value);
    const payload = this.payloadOf(message);
    // A value may also travel as text, for example as the key of an object.
    return contains(payload, value) || contains(payload, `${value}`);
  }

  /**
   * Whether a message may carry a set's values in a form that the table can't
   * decode, such as ranges or compressed text.
   */
  mayEncodeValues(message: TracedMessage): boolean {
    const { isTraceable, valueFields, firstArrivals } = this.values;
    // `isTraceable` also holds if no read returned a value from another node.
    // Encoding is then still possible if clients added values that no field
    // carries.
    const hasDeliveredValues = firstArrivals.size > 0;
    const lacksValueFields = hasDeliveredValues && valueFields.length === 0;
    const hasUntracedValues = !isTraceable || lacksValueFields;
    return hasUntracedValues && hasData(message);
  }

  /**
   * Returns the chain of messages by which a set's value first reached a node,
   * starting at the node where a client added it. Returns an empty array if the
   * values can't be traced.
   */
  routeTo(node: string, value: unknown): TracedMessage[] {
    if (!this.values.isTraceable) return [];
    const route: TracedMessage[] = [];
    let hop = this.values.firstArrivalAt(node, value);
    while (hop && isInternal(hop)) {
      route.unshift(hop);
      hop = this.values.firstArrivalAt(hop.src, value);
    }
    return route;
  }
}
