/** Records who sends which types of messages in a trace. */
import {
  baseType,
  looksLikeReply,
} from "../../lib/testing/diagram/message_colours.ts";
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import type { Elected } from "../frame.ts";
import { isNodeId } from "../ids.ts";
import type { SendEvent } from "./trace_event.ts";

/** Names, each with the trace line in which it first occurs. */
class FirstLines {
  readonly lines: Map<string, number> = new Map();

  add(name: string, line: number): void {
    if (!this.lines.has(name)) this.lines.set(name, line);
  }

  /**
   * Returns the names that occur in the first `lineCount` lines, in order of
   * their first occurrence.
   */
  within(lineCount: number): string[] {
    return [...this.lines].filter(([, line]) => line < lineCount)
      .map(([name]) => name);
  }
}

/** A summary of the messages that were sent. */
export class Traffic {
  /** The senders and receivers. */
  readonly endpoints: FirstLines = new FirstLines();
  /**
   * The types of messages, without the suffix "_ok". Errors and the messages
   * that set nodes up are left out.
   */
  readonly types: FirstLines = new FirstLines();
  /** The types that nodes have sent, other than as replies. */
  readonly nodeTypes: FirstLines = new FirstLines();
  /** The types that nodes have sent each other without expecting a reply. */
  readonly oneWayTypes: FirstLines = new FirstLines();
  /** The names of the fields that were sent to nodes, by the type of the message. */
  readonly fields: Map<string, Set<string>> = new Map();
  /** The leaders of Raft, with the lines of their first messages. */
  readonly leaders: (Elected & { line: number })[] = [];
  /** Whether any node has sent a message to another node. */
  hasPeers = false;

  /** Reads the next message of the trace. `line` is its index there. */
  add(message: SendEvent, line: number): void {
    const { src, dest, body } = message;
    this.endpoints.add(src, line);
    this.endpoints.add(dest, line);
    this.#addType(message, line);
    this.#addLeader(message, line);
    if (isNodeId(dest)) this.#addFields(body);
    if (isNodeId(src) && isNodeId(dest)) this.#addBetweenNodes(message, line);
  }

  #addFields(body: SendEvent["body"]): void {
    const names = getOrInsert(this.fields, body.type, () => new Set());
    for (const name in body) names.add(name);
  }

  #addBetweenNodes({ src, dest, body }: SendEvent, line: number): void {
    this.hasPeers ||= src !== dest;
    if (body.msg_id === undefined && body.in_reply_to === undefined) {
      this.oneWayTypes.add(body.type, line);
    }
  }

  #addType({ src, dest, body }: SendEvent, line: number): void {
    const type = baseType(body.type);
    if (isNodeId(src) && !looksLikeReply(body)) this.nodeTypes.add(type, line);
    const isSetUp = isSetUpClient(src) || isSetUpClient(dest);
    if (!isSetUp && type !== "error") this.types.add(type, line);
  }

  /** Only a leader sends "appendEntries", so the first one of a term reveals it. */
  #addLeader({ t, src, body: { type, term } }: SendEvent, line: number): void {
    if (type !== "appendEntries" || typeof term !== "number") return;
    const lastTerm = this.leaders.at(-1)?.term ?? 0;
    if (term > lastTerm) this.leaders.push({ line, node: src, term, atMs: t });
  }
}
