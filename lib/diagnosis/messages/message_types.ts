/** Counts the messages between nodes, and with services, by their types. */
import { ByRequest } from "./by_request.ts";
import { isInternal, labelOf, type TracedMessage } from "./table.ts";

/** The parts of a message that figures need. */
export type Passage = Pick<
  TracedMessage,
  "m" | "src" | "dest" | "body" | "sentMs" | "arrivedMs"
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
  readonly #types: MessageType[] = [];
  /** By service and name. Types between nodes have the service "". */
  readonly #byService = new Map<string, Map<string, MessageType>>();
  /** The types of the requests without a reply. */
  readonly #open: ByRequest<MessageType | undefined> | undefined;

  /** @param mayHaveErrors Without errors, replies need not be matched with their requests. */
  constructor(nodes: readonly string[], mayHaveErrors: boolean) {
    this.#open = mayHaveErrors ? new ByRequest() : undefined;
    this.#nodes = new Set(nodes);
  }

  /** The types, the most frequent first. */
  get all(): MessageType[] {
    return this.#types.toSorted((a, b) => b.count - a.count);
  }

  /** Counts a message, and returns its type. A client's message has none. */
  add(message: Passage): MessageType | undefined {
    if (!isInternal(message)) return undefined;
    const { src, dest, body } = message;
    const type = labelOf(body);
    const service = this.#nodes.has(dest) ? "" : dest;
    const counted = this.#typeOf(service, type);
    counted.count++;
    if (!service && this.#nodes.has(src)) this.betweenNodes++;
    if (this.#open === undefined) return counted;
    if (body.in_reply_to != null) {
      const request = this.#open.get(dest, src, body.in_reply_to);
      if (request && type === "error") request.failed++;
      if (request) this.#open.set(dest, src, body.in_reply_to, undefined);
    } else if (body.msg_id != null) {
      this.#open.set(src, dest, body.msg_id, counted);
    }
    return counted;
  }

  #typeOf(service: string, type: string): MessageType {
    let byName = this.#byService.get(service);
    if (!byName) this.#byService.set(service, byName = new Map());
    let counted = byName.get(type);
    if (!counted) {
      counted = { type, ...service && { service }, count: 0, failed: 0 };
      byName.set(type, counted);
      this.#types.push(counted);
    }
    return counted;
  }
}
