/** The network between processes, clients and services. It accepts what Maelstrom accepts. */
import type { Timeline } from "../util/timeline.ts";
import type { Facts } from "../checkers/facts.ts";
import { isClient } from "../explain/traffic.ts";
import type { Message } from "../rpc/message.ts";
import type { Random } from "../util/random.ts";
import { drawLatencyUs, type Latency } from "../maelstrom/latency.ts";
import type { Service } from "../maelstrom/services.ts";
import { isSetUpClient } from "../maelstrom/clients.ts";
import { parseExact, stringifyExact } from "./exact_json.ts";

/** A message that was sent during a test. */
export interface SentMessage {
  /** When it was sent, in µs. */
  sentUs: number;
  /** When it arrived, in µs; `undefined` if it did not. */
  arrivedUs?: number;
  /** Why it got lost. */
  lost?: "partition" | "down";
  /** The sender's id. */
  src: string;
  /** The receiver's id. */
  dest: string;
  /** The message as JSON. */
  line: string;
}

/** An output of a node that Maelstrom does not accept. */
export interface Fault extends Facts {
  /** The problem, and its fix. */
  text: string;
  /** The line that the node printed. */
  line: string;
}

/** Options of {@linkcode TestNetwork}. */
export interface TestNetworkOptions {
  /** Real time. */
  time: Timeline;
  /** Draws latencies. */
  random: Random;
  /** Latency between nodes, and between nodes and services. Clients have none. */
  latency: Latency;
  /** The services, by id. */
  services: Readonly<Record<string, Service>>;
  /** A message was sent. */
  onSend(message: SentMessage): void;
  /** A message has arrived. */
  onArrive(message: SentMessage): void;
  /** A node printed a line that Maelstrom doesn't accept. Its output is ignored from now on, as in Maelstrom. */
  onFault(fault: Fault): void;
  /** Whether a node has been set up since it was last started. Before that it gets no requests. */
  isReady(node: string): boolean;
}

/** The fields that a message may have. */
const FIELDS = ["id", "src", "dest", "body"];
const NODE_HINT = "only messages may go to stdout; print logs to stderr";

/** Delivers each message, after its latency, unless a partition separates sender and receiver. */
export class TestNetwork {
  /** Writes a line to a node's process, by node id; missing while it is down. */
  readonly nodes: Map<string, (line: string) => void> = new Map();
  /** Delivers a message to a client, by client id. */
  readonly clients: Map<string, (message: Message) => void> = new Map();
  /** Clients that are gone, with the reason. */
  readonly goneClients: Map<string, string> = new Map();
  /** By receiving node: the nodes whose messages get lost. */
  drops: Readonly<Record<string, readonly string[]>> = {};
  /** Nodes whose output is ignored. */
  readonly ignored: Set<string> = new Set();
  /** The message that is being delivered to a client. */
  delivering: SentMessage | undefined;
  readonly #options: TestNetworkOptions;
  readonly #nodeIds: ReadonlySet<string>;

  /**
   * A network without processes and clients.
   *
   * @param nodeIds The nodes' ids.
   * @param options What it works with.
   */
  constructor(nodeIds: readonly string[], options: TestNetworkOptions) {
    this.#nodeIds = new Set(nodeIds);
    this.#options = options;
  }

  /**
   * Takes a line that a node printed.
   *
   * @param node The node's id.
   * @param line The line.
   */
  fromNode(node: string, line: string): void {
    if (this.ignored.has(node)) return;
    let message: unknown;
    try {
      message = JSON.parse(line);
    } catch {
      return this.#reject(node, line, notJson(line));
    }
    const problem = this.#problemWith(message, node);
    if (problem !== undefined) return this.#reject(node, line, problem);
    const { src, dest } = message as Message;
    this.#carry(src, dest, line);
  }

  /**
   * Sends a message of a client or service.
   *
   * @param message The message.
   */
  send(message: Message): void {
    this.#carry(message.src, message.dest, stringifyExact(message));
  }

  #reject(node: string, line: string, problem: string): void {
    this.ignored.add(node);
    const text =
      `${node} printed ${problem}. Maelstrom ignores all later output of ${node}`;
    this.#options.onFault({
      kind: "invalid-output",
      nodes: [node],
      text,
      line,
    });
  }

  /** Why Maelstrom would not deliver a message. */
  #problemWith(message: unknown, node: string): string | undefined {
    if (!isObject(message)) return `a line that is no message: ${NODE_HINT}`;
    for (const field of ["src", "dest"]) {
      if (message[field] === undefined) return `a message without '${field}'`;
      if (typeof message[field] !== "string") {
        return `a message whose '${field}' is not a string`;
      }
    }
    if (!isObject(message["body"])) return "a message without a 'body' object";
    const extra = Object.keys(message).find((key) => !FIELDS.includes(key));
    if (extra !== undefined) {
      return `a message with the field '${extra}', which belongs into 'body'`;
    }
    const { src, dest } = message as unknown as Message;
    if (!this.#exists(src)) {
      return `a message whose 'src' is '${src}' instead of '${node}'`;
    }
    if (this.#exists(dest)) return undefined;
    const gone = this.goneClients.get(dest);
    return gone === undefined
      ? `a message to '${dest}', which does not exist`
      : `a message to ${dest}, which is gone: ${gone}`;
  }

  #exists(id: string): boolean {
    return this.#nodeIds.has(id) || this.clients.has(id) ||
      Object.hasOwn(this.#options.services, id);
  }

  #carry(src: string, dest: string, line: string): void {
    const { time, latency, random } = this.#options;
    const sentUs = time.nowUs();
    const message: SentMessage = { sentUs, src, dest, line };
    this.#options.onSend(message);
    const isImmediate = latency.meanMs === 0 || isClient(src) || isClient(dest);
    if (isImmediate) return this.#arrive(message);
    const us = sentUs + drawLatencyUs(latency, random);
    time.schedule(us, () => this.#arrive(message));
  }

  #arrive(message: SentMessage): void {
    const { src, dest, line } = message;
    if (this.drops[dest]?.includes(src)) {
      message.lost = "partition";
      return;
    }
    const write = this.nodes.get(dest);
    if (this.#nodeIds.has(dest) && !(write && this.#accepts(dest, src))) {
      message.lost = "down";
      return;
    }
    message.arrivedUs = this.#options.time.nowUs();
    this.#options.onArrive(message);
    if (write !== undefined) return write(line);
    const parsed = parseExact(line) as Message;
    const receive = this.clients.get(dest);
    if (receive === undefined) return this.#serve(parsed);
    this.delivering = message;
    receive(parsed);
    this.delivering = undefined;
  }

  #accepts(node: string, src: string): boolean {
    return !isClient(src) || isSetUpClient(src) || this.#options.isReady(node);
  }

  #serve(request: Message): void {
    const { src, dest, body } = request;
    const reply = this.#options.services[dest]?.handle(request);
    if (reply === undefined) return;
    const in_reply_to = body.msg_id!;
    this.send({ src: dest, dest: src, body: { ...reply, in_reply_to } });
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Describes a line that is not JSON. */
function notJson(line: string): string {
  if (!/^\s*\{\s*("|$)/.test(line)) return `text to stdout: ${NODE_HINT}`;
  return /[{[,]\s*$/.test(line)
    ? "an incomplete JSON object: print each message on one line, without indentation"
    : "invalid JSON: each line must be exactly one message";
}
