/** The table of a run's messages: their links, and the meaning of their fields. */
import { canonical } from "../../../util/canonical.ts";
import { Links, once } from "./links.ts";
import {
  isBetweenNodes,
  isClient,
  isInternal,
  isStore,
  type TracedMessage,
} from "./message.ts";
import { type Payload, payloadsOf } from "./payloads.ts";
import { contains, dataOf, hasData, isCollection } from "./relevance.ts";
import { SetValues } from "./set_values.ts";

/** The fields that a store reads, by the type of the request. */
const STORE_FIELDS = new Map([
  ["read", ["key"]],
  ["write", ["key", "value"]],
  ["cas", ["key", "from", "to"]],
]);

export class MessageTable extends Links {
  readonly #values = once(() => new SetValues(this));
  readonly #payloads = once(() => payloadsOf(this, this.values));

  /** The values of a set, and the fields that carry them. Other workloads have none. */
  get values(): SetValues {
    return this.#values();
  }

  /** Returns a message's fields without its bookkeeping. */
  payloadOf(message: TracedMessage): Payload {
    if (isBetweenNodes(message)) return this.#payloads().get(message) ?? {};
    const { dest, body } = message;
    const names = isStore(dest) && STORE_FIELDS.get(body.type);
    return names
      ? Object.fromEntries(names.map((name) => [name, body[name]]))
      : dataOf(body);
  }

  /** Returns a text that the copies of a message share. */
  contentOf(message: TracedMessage): string {
    return canonical([message.body.type, this.payloadOf(message)]);
  }

  /** Whether a message has one of the workload's values. False if that is unclear. */
  carries(message: TracedMessage, value: unknown): boolean {
    if (isClient(message.dest)) {
      return contains(this.operationOf(message)?.result, value);
    }
    if (this.values.rankOf(value) !== undefined) {
      return this.values.carriersOf(value).has(message);
    }
    if (isCollection(value)) return contains(message.body, value);
    return [value, `${value}`].some((form) =>
      contains(this.payloadOf(message), form)
    );
  }

  /** Whether a message may have a set's values in a form that Gyre can't read. */
  mayEncode(message: TracedMessage): boolean {
    const { isClear, found, firsts } = this.values;
    const isUnread = !isClear || firsts.size > 0 && found.length === 0;
    return isUnread && hasData(message);
  }

  /** Returns the first arrivals that brought a set's value from its client's node to a node. None if that is unclear. */
  routeTo(node: string, value: unknown): TracedMessage[] {
    const route: TracedMessage[] = [];
    let hop = this.values.isClear && this.values.firstAt(node, value);
    for (; hop && isInternal(hop); hop = this.values.firstAt(hop.src, value)) {
      route.unshift(hop);
    }
    return route;
  }
}
