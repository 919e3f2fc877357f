/** Counts the messages between nodes, and with services, by their types. */
import { isInternal, labelOf, type TracedMessage } from "./traffic.ts";

/** The parts of a message that figures need. */
export type Passage = Pick<
  TracedMessage,
  "src" | "dest" | "body" | "sentMs" | "arrivedMs"
>;

export interface MessageType {
  type: string;
  /** The service that gets these requests. */
  service?: string;
  count: number;
  /** The number of them that got an error as their reply. */
  failed: number;
  /** The number of values in all of them. It is missing if the type has none, or Gyre can't find them. */
  values?: number;
  /** The number of them that arrived with no value that was new to their receiver. */
  nothingNew?: number;
}

export class TypeCounts {
  /** The number of messages that neither come from a service nor go to one. */
  betweenNodes = 0;
  readonly #nodes: ReadonlySet<string>;
  readonly #types = new Map<string, MessageType>();
  /** The types of the requests without a reply, by sender, receiver and `msg_id`. */
  readonly #open = new Map<string, MessageType>();

  constructor(nodes: readonly string[]) {
    this.#nodes = new Set(nodes);
  }

  /** The types, the most frequent first. */
  get all(): MessageType[] {
    return [...this.#types.values()].sort((a, b) => b.count - a.count);
  }

  /** Counts a message, and returns its type. A client's message has none. */
  add(message: Passage): MessageType | undefined {
    if (!isInternal(message)) return undefined;
    const { src, dest, body } = message;
    const type = labelOf(body);
    const service = this.#nodes.has(dest) ? "" : dest;
    const key = `${service} ${type}`;
    const counted = this.#types.get(key) ??
      { type, ...service && { service }, count: 0, failed: 0 };
    this.#types.set(key, counted);
    counted.count++;
    if (!service && this.#nodes.has(src)) this.betweenNodes++;
    if (body.in_reply_to != null) {
      const id = `${dest} ${src} ${body.in_reply_to}`;
      const request = this.#open.get(id);
      if (request && type === "error") request.failed++;
      this.#open.delete(id);
    } else if (body.msg_id != null) {
      this.#open.set(`${src} ${dest} ${body.msg_id}`, counted);
    }
    return counted;
  }
}
