/**
 * The network between processes, clients and services. It accepts what
 * Maelstrom accepts.
 */
import type { Facts } from "../../testing/checkers/facts.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import {
  drawLatencyUs,
  type Latency,
} from "../../testing/maelstrom/latency.ts";
import type { Service } from "../../testing/maelstrom/services.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { Body, Message } from "../../core/rpc/message.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { parsesExactly, stringifyExact } from "../../util/exact_json.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { Random } from "../../util/random.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import {
  type Addresses,
  type BadLine,
  describeBadLine,
  describeMisreading,
  judgeAddresses,
  judgeLongLine,
  judgeSyntax,
} from "./bad_output.ts";
import { isEmptyLine, parseLine } from "./parse_line.ts";
import {
  describeSharedLine,
  LATE_LINE_BREAK,
  type SharedLine,
  toSharedLine,
} from "./shared_lines.ts";
import { Mailbox } from "./mailbox.ts";
import { excerpt } from "../../testing/util/shorten.ts";

/** A message that was sent during a test. */
export interface SentMessage {
  /** The time of sending, in µs. */
  sentUs: number;
  /** The time of arrival, in µs; `undefined` if the message did not arrive. */
  arrivedUs?: number;
  /** The number of messages that had arrived before it. */
  turn?: number;
  /** The time at which a duplicate arrived, in µs. */
  againUs?: number;
  /**
   * The reason why the message got lost, such as "partition", "down" or "loss".
   */
  lost?: string;
  /** The sender's id. */
  src: string;
  /** The receiver's id. */
  dest: string;
  /** The message as JSON, as its receiver gets it. */
  line: string;
  /**
   * If a node has printed it: the number of lines that all nodes had printed
   * before.
   */
  printed?: number | undefined;
  /**
   * The body in `line`, if it is kept to save parsing it again. It must not be
   * changed.
   */
  body?: TracedBody | undefined;
}

/** An output of a node that Maelstrom does not accept, or misreads. */
export interface Rejection extends Facts {
  nodes: readonly [printer: string];
  /** The problem, and its fix. */
  text: string;
  /** The line that the node printed. */
  line: string;
  /** The client that was gone, if the line was rejected for that reason. */
  goneClient?: string;
  /** The key of a runtime's advice that may explain the rejection. */
  pitfall?: "secondInit";
  /** Set if the line has several messages. */
  sharedLine?: SharedLine;
  /** The time of a line that made Maelstrom ignore its node, in µs. */
  atUs?: number;
}

/** Options of {@linkcode TestNetwork}. */
export interface TestNetworkOptions {
  /** The test's time, real or virtual. */
  time: Scheduler;
  /** Draws latencies. */
  random: Random;
  /**
   * Latency between nodes, and between nodes and services. Clients have none.
   */
  latency: Latency;
  /** The services, by id. */
  services: Readonly<Record<string, Service>>;
  /**
   * Returns the extra delay of each copy of a message between nodes and
   * services, in µs. An empty list loses the message.
   */
  delaysUs?: ((message: Message) => number[]) | undefined;
  /** Calls `deliver` when a copy from `delaysUs` may go on. By default, it goes on at once. */
  route?: ((message: Message, deliver: () => void) => void) | undefined;
  /** Returns the time for which a service holds back a reply, in µs. */
  holdsUs?: ((request: Message, reply: SendBody) => number) | undefined;
  /** Whether clients stay, so that a late reply is accepted. */
  keepsClients?: boolean;
  /**
   * Whether only Gyre has the workload. Rejections then don't say what
   * Maelstrom would do.
   */
  isGyreOnlyWorkload?: boolean;
  /** Called when a message is sent. */
  onSend(message: SentMessage): void;
  /** Called when a message arrives. */
  onArrive?(message: SentMessage): void;
  /**
   * Called when a node prints a line that Maelstrom rejects, or reads in part.
   */
  onRejection(rejection: Rejection): void;
}

/** Passes a message from `src` to a node. */
type Write = (line: string, src: string) => void;

/** A message on its way. */
interface Parcel {
  sent: SentMessage;
  message: Message;
}

/** The maximum length of a line in a rejection. */
export const MAX_SHOWN = 1000;

/**
 * Delivers each message, after its latency, unless a partition separates sender
 * and receiver.
 */
export class TestNetwork {
  /**
   * Writes a line to a node's process, by node id; missing while it is down.
   */
  readonly nodes: Map<string, Write> = new Map();
  /** By receiving node: the nodes whose messages get lost. */
  drops: Readonly<Record<string, readonly string[]>> = {};
  /** The message that is being delivered to a client. */
  delivering: SentMessage | undefined;
  readonly #options: TestNetworkOptions;
  /**
   * The mailboxes of nodes and services. Clients get their messages at once.
   */
  readonly #mailboxes = new Map<string, Mailbox<Parcel>>();
  readonly #clients = new Map<string, (message: Message) => void>();
  /** The clients that are gone, with the reason. */
  readonly #goneClients = new Map<string, string>();
  readonly #addresses: Addresses = {
    exists: (id) => this.#mailboxes.has(id) || this.#clients.has(id),
    whyGone: (id) => this.#goneClients.get(id),
  };
  /**
   * The nodes whose output is ignored: as in Maelstrom, those that have printed
   * a wrong line.
   */
  readonly #ignored = new Set<string>();
  readonly #whenIgnored = new Map<string, PromiseWithResolvers<void>>();
  /** The nodes whose process has printed several messages on one line. */
  readonly #withSharedLine = new Set<string>();
  /** The nodes that were killed, and have not started again. */
  readonly #killed = new Set<string>();
  #nextClient = 0;
  #nextMessageId = 0;
  #arrivalCount = 0;
  /** The number of lines that all nodes have printed. */
  #lineCount = 0;

  constructor(nodeIds: readonly string[], options: TestNetworkOptions) {
    this.#options = options;
    for (const id of [...nodeIds, ...Object.keys(options.services)]) {
      this.#mailboxes.set(
        id,
        new Mailbox(options.time, {
          loses: ({ sent }) => this.#dropIfPartitioned(sent),
          receive: (parcel) => this.#arrive(parcel),
        }),
      );
    }
  }

  /** Connects a node's new process. */
  started(node: string, write: Write): void {
    this.nodes.set(node, write);
    this.#killed.delete(node);
    this.#withSharedLine.delete(node);
    const wasIgnored = this.#ignored.delete(node);
    // The promise has resolved for the old process, so the new one needs another.
    if (wasIgnored) this.#whenIgnored.delete(node);
  }

  /**
   * Drops the rest of a killed process's output, which may end in the middle of
   * a line through no fault of the node.
   */
  killed(node: string): void {
    this.#killed.add(node);
  }

  /**
   * Connects a client. Returns its id: by default c0, c1, …, as in Maelstrom.
   */
  connect(
    receive: (message: Message) => void,
    id = `c${this.#nextClient++}`,
  ): string {
    this.#clients.set(id, receive);
    return id;
  }

  /** Removes a client. A message to it is rejected from now on. */
  disconnect(id: string, reason: string): void {
    if (this.#options.keepsClients) return;
    this.#clients.delete(id);
    this.#goneClients.set(id, reason);
  }

  /**
   * Passes the messages for all clients so far to one function, also those for
   * clients that are gone.
   */
  replaceClients(receive: (message: Message) => void): void {
    for (const id of [...this.#clients.keys(), ...this.#goneClients.keys()]) {
      if (isClient(id)) this.#clients.set(id, receive);
    }
  }

  /** Whether the output of a node is ignored. */
  isIgnored(node: string): boolean {
    return this.#ignored.has(node);
  }

  /** Resolves once the output of a node is ignored. */
  whenIgnored(node: string): Promise<void> {
    return this.#ignoringOf(node).promise;
  }

  #ignoringOf(node: string): PromiseWithResolvers<void> {
    return getOrInsert(this.#whenIgnored, node, () => Promise.withResolvers());
  }

  /**
   * Sends the message in a line that a node has printed, or rejects the line.
   */
  fromNode(node: string, line: string): void {
    const printed = this.#lineCount++;
    if (this.isIgnored(node) || this.#killed.has(node)) return;
    const parsed = parseLine(line);
    if ("problem" in parsed) {
      const isLate = this.#withSharedLine.has(node) && isEmptyLine(line);
      const problem = isLate ? LATE_LINE_BREAK : parsed.problem;
      return this.#reject(node, line, judgeSyntax(node, problem));
    }
    const { message, rest } = parsed;
    const badLine = judgeAddresses(node, message, this.#addresses);
    if (badLine !== undefined) return this.#reject(node, line, badLine);
    const misreading = describeMisreading(message, rest);
    if (misreading !== undefined) this.#reportMisread(node, line, misreading);
    this.send(message, printed);
  }

  /** Reports a line that Maelstrom accepts, but reads in another way than its node means it. */
  #reportMisread(node: string, line: string, misreading: string): void {
    const kind = "misread-output";
    const sharedLine = toSharedLine(line);
    if (sharedLine === undefined) {
      this.#options.onRejection({ kind, ...quoteLine(node, line, misreading) });
      return;
    }
    this.#withSharedLine.add(node);
    const quote = quoteLine(node, line, describeSharedLine(sharedLine));
    this.#options.onRejection({ kind, ...quote, sharedLine });
  }

  /**
   * Rejects a line that has grown too long, and ignores the node from now on.
   */
  lineTooLong(node: string, start: string): void {
    if (this.isIgnored(node)) return;
    this.#reject(node, start, judgeLongLine());
  }

  /**
   * Sends a message. It gets the next `id`, as in Maelstrom.
   *
   * @param printed See {@linkcode SentMessage.printed}.
   */
  send({ src, dest, body }: Message, printed?: number): void {
    const message = { id: this.#nextMessageId++, src, dest, body };
    const sent = this.#createRecord(message, printed);
    this.#options.onSend(sent);
    const mailbox = this.#mailboxes.get(dest);
    if (mailbox === undefined) this.#arrive({ sent, message }); // at a client
    else this.#post({ sent, message }, mailbox);
  }

  #createRecord(message: Message, printed: number | undefined): SentMessage {
    const { src, dest, body } = message;
    const sentUs = this.#options.time.nowUs();
    const line = stringifyExact(message);
    // Keeping the body saves parsing the line later. Nodes and services have
    // mailboxes, and never change a body. Clients may change the bodies that
    // they send or receive.
    const isReusable = this.#mailboxes.has(dest) && this.#mailboxes.has(src);
    const kept = isReusable ? body : copyIfFlat(body);
    return {
      sentUs,
      src,
      dest,
      line,
      printed,
      body: kept && parsesExactly(line) ? kept : undefined,
    };
  }

  /** Puts a message into its receiver's mailbox, with latency, loss and delays. */
  #post(parcel: Parcel, mailbox: Mailbox<Parcel>): void {
    const { time, latency, random, delaysUs, route } = this.#options;
    const { sent, message } = parcel;
    const { src, sentUs } = sent;
    if (isClient(src)) return mailbox.put(parcel, sentUs);
    // As in Maelstrom, latencies are whole ms.
    const latencyUs = Math.floor(drawLatencyUs(latency, random) / 1000) * 1000;
    if (delaysUs === undefined) return mailbox.put(parcel, sentUs + latencyUs);
    const delays = delaysUs(message);
    if (delays.length === 0) sent.lost = "loss";
    // A delayed message waits outside the mailbox, where it would hold up all
    // others.
    const put = () => mailbox.put(parcel, time.nowUs() + latencyUs);
    const depart = route ? () => route(message, put) : put;
    for (const us of delays) {
      if (us === 0) depart();
      else time.schedule(sentUs + us, depart);
    }
  }

  /** Reports a bad line, and ignores its node from now on. */
  #reject(node: string, line: string, badLine: BadLine): void {
    this.#ignored.add(node);
    this.#options.onRejection({
      ...badLine.lateMessage,
      atUs: this.#options.time.nowUs(),
      kind: "invalid-output",
      ...quoteLine(node, line, describeBadLine(badLine, this.#options)),
    });
    this.#ignoringOf(node).resolve();
  }

  #dropIfPartitioned(sent: SentMessage): boolean {
    const isCut = this.drops[sent.dest]?.includes(sent.src) ?? false;
    if (isCut) sent.lost = "partition";
    return isCut;
  }

  #arrive({ sent, message }: Parcel): void {
    const { services, time } = this.#options;
    const { src, dest } = message;
    const write = this.nodes.get(dest);
    const receive = this.#clients.get(dest);
    const service = Object.hasOwn(services, dest) ? services[dest] : undefined;
    if (!write && !receive && !service) {
      sent.lost = "down";
      return;
    }
    if (sent.arrivedUs === undefined) sent.arrivedUs = time.nowUs();
    else sent.againUs = time.nowUs();
    sent.turn ??= this.#arrivalCount++;
    this.#options.onArrive?.(sent);
    if (write) {
      write(sent.line, src);
    } else if (receive) {
      this.delivering = sent;
      receive(message);
      this.delivering = undefined;
    } else if (service) {
      this.#serve(service, message);
    }
  }

  #serve(service: Service, message: Message): void {
    const { time, holdsUs } = this.#options;
    const { src, dest, body } = message;
    const reply = service.handle(message);
    if (reply === undefined) return;
    // Maelstrom's services answer a request without an id with `null`. `Body`
    // doesn't allow that, because Gyre's own nodes never send it.
    const in_reply_to = (body.msg_id ?? null) as number;
    const send = () =>
      this.send({ src: dest, dest: src, body: { ...reply, in_reply_to } });
    const heldUs = holdsUs?.(message, reply);
    if (heldUs) time.schedule(time.nowUs() + heldUs, send);
    else send();
  }
}

/** Returns the fields of a rejection that show the line, its node and its problem. */
function quoteLine(
  node: string,
  line: string,
  problem: string,
): Pick<Rejection, "nodes" | "text" | "line"> {
  return {
    nodes: [node],
    text: `${node} printed ${problem}`,
    line: excerpt(line, 0, MAX_SHOWN),
  };
}

/**
 * Copies a body that has only strings and numbers, which is faster than parsing
 * it later.
 */
function copyIfFlat(body: Body): Body | undefined {
  for (const field in body) {
    const value = body[field];
    if (typeof value !== "string" && !Number.isFinite(value)) return undefined;
  }
  return { ...body };
}
