/** A cluster of `lin-kv` nodes with journals in a directory, in virtual time. */
import { FileJournal } from "../../../../lib/protocols/raft/file_journal.ts";
import { type Body, linKv, Node, type SendBody } from "../../../../lib/mod.ts";
import { raftOf } from "../../../../lib/protocols/raft/inspection.ts";
import { nextMacrotask } from "../../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../../lib/testing/unit/virtual_clock.ts";
import { parseJson, stringifyJson } from "../../../../lib/util/json.ts";

export const NODE_IDS = ["n1", "n2", "n3"];
const LATENCY_MS = 1;

/** Nodes that can be killed and started, and a client that asks them. */
export class Cluster {
  /** The warnings and errors of all nodes. */
  readonly logged: string[] = [];
  readonly #nodeIds: readonly string[];
  readonly #directory: string;
  readonly #clock = new VirtualClock();
  readonly #nodes = new Map<string, Node>();
  readonly #replies = new Map<number, Body>();
  /** Numbers all messages, as Maelstrom does. */
  #messageId: number;
  #msgId = 0;
  readonly #launch: { restarted?: boolean };

  /**
   * @param directory Where the journals are, in a file for each node.
   * @param messageId The number of the first message: 0 in a new cluster.
   * @param isIndependent Whether nodes start as under `gyre up`.
   */
  constructor(
    directory: string,
    messageId = 0,
    isIndependent = false,
    nodeIds = NODE_IDS,
  ) {
    this.#nodeIds = nodeIds;
    this.#launch = isIndependent ? { restarted: false } : {};
    this.#directory = directory;
    this.#messageId = messageId;
  }

  /** Starts the processes of nodes. */
  start(...ids: string[]): void {
    for (const id of ids) {
      const node = new Node({
        clock: this.#clock,
        firstMsgId: this.#messageId * 1000,
        log: (level, text) => {
          if (level === "warn" || level === "error") this.logged.push(text);
        },
      });
      linKv(node, {
        compactAfter: 20,
        journal: () => new FileJournal(`${this.#directory}/${id}`),
      });
      node.connect({ send: (line) => this.#deliver(node, line) });
      this.#nodes.set(id, node);
      const body = {
        type: "init",
        node_id: id,
        node_ids: this.#nodeIds,
        ...this.#launch,
      };
      node.receive(this.#envelope("c0", id, body));
    }
  }

  /** Ends the processes of nodes, which write nothing more. */
  kill(...ids: string[]): void {
    for (const id of ids) {
      this.#nodes.get(id)?.close(0);
      this.#nodes.delete(id);
    }
  }

  /** The node that leads now; `undefined` if none does. */
  get leader(): string | undefined {
    const isLeader = (node: Node) => raftOf(node)?.role === "leader";
    return this.#nodeIds.find((id) => {
      const node = this.#nodes.get(id);
      return node !== undefined && isLeader(node);
    });
  }

  /** Lets time pass. */
  async advance(ms: number): Promise<void> {
    await this.#clock.advanceSettled(ms, nextMacrotask);
  }

  /** Asks a node, again until it answers without a passing error. */
  async ask(id: string, body: SendBody): Promise<Body> {
    for (let attempt = 0; attempt < 100; attempt++) {
      const reply = await this.askOnce(id, body);
      if (reply["code"] !== 0 && reply["code"] !== 11) return reply;
    }
    throw new Error(`${id} does not answer ${stringifyJson(body)}`);
  }

  /** Sends a request, and returns the reply. */
  async askOnce(id: string, body: SendBody): Promise<Body> {
    const msg_id = this.send(id, body);
    while (!this.#replies.has(msg_id)) await this.advance(LATENCY_MS);
    return this.#replies.get(msg_id)!;
  }

  /** Sends a request, and returns the reply that has come after `ms`, if any. */
  async askFor(
    ms: number,
    id: string,
    body: SendBody,
  ): Promise<Body | undefined> {
    const msg_id = this.send(id, body);
    await this.advance(ms);
    return this.#replies.get(msg_id);
  }

  /** Sends a request, and returns its `msg_id`. */
  send(id: string, body: SendBody): number {
    const msg_id = ++this.#msgId;
    const line = this.#envelope("c1", id, { ...body, msg_id });
    this.#nodes.get(id)!.receive(line);
    return msg_id;
  }

  #deliver(from: Node, line: string): void {
    const { src, dest, body } = parseJson(line);
    if (this.#nodes.get(src) !== from) return; // killed
    if (dest === "c1") this.#replies.set(body.in_reply_to, body);
    this.#clock.setTimer(
      () => this.#nodes.get(dest)?.receive(this.#envelope(src, dest, body)),
      LATENCY_MS,
    );
  }

  #envelope(src: string, dest: string, body: SendBody): string {
    return stringifyJson({ id: this.#messageId++, src, dest, body });
  }
}
