/**
 * Tests nodes without a network and without waiting. Start with
 * {@linkcode TestNode}: it runs a node with a virtual clock, delivers messages
 * to it, and returns the messages that it sends.
 *
 * @example Test the timeout of an RPC
 * ```ts
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   node.on("ask", async () => ({ answer: (await node.rpc("n2", { type: "get" })).value }));
 * });
 * await test.deliver({ src: "c1", body: { type: "ask", msg_id: 1 } });
 * assertEquals(test.sent()[0]?.dest, "n2");
 * await test.advance(2000);
 * assertEquals(test.sent()[0]?.body.code, 0); // timeout
 * ```
 *
 * @module
 */
import { optionsOrEmpty } from "../../util/call_form.ts";
import { checkNames } from "../../util/check_names.ts";
import { stringifyJson } from "../../util/json.ts";
import { MISTAKE_PREFIX } from "../../util/mistakes.ts";
import { requireSync } from "../../util/require_sync.ts";
import { warnIfAsync } from "../../util/warn_if_async.ts";
import { MemoryJournal } from "../../protocols/raft/journal.ts";
import {
  type Body,
  decode,
  findShapeProblem,
  type Message,
  show,
} from "../../core/rpc/message.ts";
import { avoidOldIdsAfterRestart, idOf } from "../../core/node/hooks.ts";
import {
  type AnyNode,
  type LogLevel,
  Node,
  type NodeOptions,
} from "../../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import { FORMS } from "./call_forms.ts";
import { checkServices, NODE_OPTIONS } from "./check_options.ts";
import { nextMacrotask } from "./macrotask.ts";
import { SetUpProcess, type SimulatedProcess } from "./simulated_process.ts";
import { RealTimers } from "./real_timers.ts";
import { type Chooser, Random } from "../../util/random.ts";
import { maelstromServices, type Service } from "../maelstrom/services.ts";
import { VirtualClock } from "./virtual_clock.ts";

export type {
  Body,
  Chooser,
  LogLevel,
  Message,
  NodeOptions,
  Service,
  SimulatedProcess,
};
export { VirtualClock };

/**
 * Options of a {@linkcode TestNode}: the usual node options, and the node's
 * place in the cluster.
 */
export interface TestNodeOptions extends Omit<NodeOptions, "clock"> {
  /**
   * The node's id.
   *
   * @default {"n1"}
   */
  nodeId?: string | undefined;
  /**
   * The ids of all nodes in the cluster.
   *
   * @default `n1`, `n2`, `n3`, and `nodeId`
   */
  nodeIds?: string[] | undefined;
  /**
   * Whether to initialize the node at once. {@linkcode TestNode.sent} doesn't
   * return the `init_ok` reply.
   *
   * @default {true}
   */
  init?: boolean | undefined;
  /**
   * Adds services to Maelstrom's four built-in services, or replaces a service
   * with the same id. `null` removes a service. In a test, the built-in
   * services never return stale data.
   */
  services?: Record<string, Service | null> | undefined;
  /**
   * The seed of the node's random numbers.
   *
   * @default {0}
   */
  seed?: number | undefined;
}

const OPTION_NAMES: Readonly<Record<keyof TestNodeOptions, true>> = {
  nodeId: true,
  nodeIds: true,
  init: true,
  services: true,
  seed: true,
  ...NODE_OPTIONS,
};

/** A message to deliver. The default `dest` is the node under test. */
export type Delivery = { src: string; dest?: string | undefined; body: Body };

/** A request that a service has yet to answer. */
interface ServiceRequest {
  service: Service;
  message: Message;
}

const DEFAULT_NODE_ID = "n1";
const DEFAULT_CLUSTER = ["n1", "n2", "n3"];
/** The client that sends `init`. */
const INIT_CLIENT = "c0";

/**
 * A weakly consistent service picks one of its states at random. Always picking
 * the last state prevents stale reads.
 */
const chooseNewest: Chooser = { int: (count) => count - 1 };

/** A node that gets its `init` from a `TestNode`, and so has certainly not run before. */
class FirstProcess extends Node {
  override get isToldOfRestarts(): boolean {
    return true;
  }
}

/**
 * A node under test. It receives only `init`, the replies of services, and the
 * messages that a test delivers. Time passes only when a test advances it.
 */
export class TestNode {
  /** The node under test. */
  readonly node: Node;
  /** The node's clock. {@linkcode TestNode.advance} advances it. */
  readonly clock: VirtualClock = new VirtualClock();
  /**
   * The node's log lines, unless the option `log` is set. Warnings about misuse
   * of the library are also printed.
   */
  readonly logged: [level: LogLevel, text: string][] = [];
  readonly #services: ReadonlyMap<string, Service | null>;
  readonly #realTimers: RealTimers = new RealTimers();
  /**
   * Resolves once the node has answered `init`, or its `init` handler is
   * waiting for a message or a timer. It is `undefined` if the constructor sent
   * no `init`, or the node answered synchronously.
   */
  readonly #initSettled: Promise<void> | undefined;
  #hasAnsweredInit = false;
  #serviceRequests: ServiceRequest[] = [];
  readonly #messages: Message[] = [];
  /** The messages for the next call of `sent`. */
  #unread: Message[] = [];

  /**
   * Creates a node and initializes it. {@linkcode TestNode.deliver} and
   * {@linkcode TestNode.advance} wait for an async `init` handler.
   *
   * @param setUp Adds the node's handlers. Use the same function as your
   *   `main.ts`. An async function is not awaited, and causes a warning.
   * @throws {RangeError} An option of the node is out of range.
   * @throws {TypeError} An option doesn't exist or has the wrong type, or
   *   `nodeIds` doesn't contain `nodeId`.
   */
  constructor(
    setUp: (node: AnyNode, process: SimulatedProcess) => void,
    options: TestNodeOptions = {},
  ) {
    FORMS.create.check(arguments);
    options = optionsOrEmpty(options);
    checkNames(options, OPTION_NAMES, "a TestNode");
    const {
      nodeId = DEFAULT_NODE_ID,
      nodeIds = [...new Set([nodeId, ...DEFAULT_CLUSTER])].sort(),
      init = true,
      services,
      seed = 0,
      // Replies have no latency here, so they may take the client's whole timeout.
      replyLimitMs = CLIENT_TIMEOUT_MS,
      log = (level, text) => this.#log(level, text),
      ...nodeOptions
    } = options;
    checkIds(nodeId, nodeIds);
    checkServices(services);
    const initLine = formatInit(nodeId, nodeIds);
    const allServices = { ...maelstromServices(chooseNewest), ...services };
    this.#services = new Map(Object.entries(allServices));
    const nodeRandom = new Random(seed, `numbers ${nodeId}`);
    const { random = () => nodeRandom.fraction() } = nodeOptions;
    this.node = new (init ? FirstProcess : Node)({
      ...nodeOptions,
      firstMsgId: nodeOptions.firstMsgId ?? 0,
      random,
      replyLimitMs,
      log,
      clock: this.clock,
    });
    if (nodeOptions.firstMsgId === undefined) {
      avoidOldIdsAfterRestart(this.node);
    }
    this.node.connect({ send: (line) => this.#capture(line) });
    const process = new SetUpProcess({
      random: new Random(seed, `node ${nodeId}`),
      wallNow: () => this.clock.now(),
      journal: new MemoryJournal(),
      show: () => {},
    });
    const result = this.#realTimers.run(() => setUp(this.node, process));
    warnIfAsync(result, "setUp", this.node);
    if (!init) return;
    this.#passToNode(initLine);
    if (!this.#hasAnsweredInit) this.#initSettled = this.#settle();
  }

  /**
   * All messages that the node has sent, including its `init_ok`. The list grows as
   * the node sends. Changing it affects neither {@linkcode TestNode.sent} nor a service.
   */
  get messages(): readonly Message[] {
    return this.#messages;
  }

  /**
   * Delivers a message to the node. Synchronous handlers have run when this
   * method returns, unless an async `init` handler delays the delivery. Await
   * the promise if handlers are async or call a service.
   *
   * @param message The message, or a line of text, which may be invalid.
   * @throws {TypeError} The message is invalid, for example without `src`, or
   *   is for another node.
   */
  deliver(message: Delivery | string): Promise<void> {
    FORMS.deliver.check(arguments);
    const line = typeof message === "string" ? message : this.#toLine(message);
    const receive = () => {
      this.#passToNode(line);
      return this.#settle();
    };
    if (this.#hasAnsweredInit || this.#initSettled === undefined) {
      return receive();
    }
    return this.#initSettled.then(receive);
  }

  /**
   * Returns the messages that the node has sent since the last call, except its
   * `init_ok`.
   *
   * @throws {Error} No message was sent, and a handler is waiting for a real
   *   timer.
   */
  sent(): Message[] {
    FORMS.sent.check(arguments);
    const messages = this.#unread;
    this.#unread = [];
    if (messages.length === 0) this.#checkRealTimers();
    return messages;
  }

  /**
   * Advances the node's clock, and fires its timers.
   *
   * @param ms The time to advance by, in ms.
   * @throws {RangeError} `ms` is negative or not a finite number.
   * @throws {Error} A handler waits for a real timer, which virtual time can't
   *   fire.
   */
  async advance(ms: number): Promise<void> {
    FORMS.advance.check(arguments);
    await this.#initSettled;
    await this.#realTimers.run(() =>
      this.clock.advanceSettled(ms, () => this.#settle())
    );
    this.#checkRealTimers();
  }

  #log(level: LogLevel, text: string): void {
    this.logged.push([level, text]);
    if (text.startsWith(MISTAKE_PREFIX)) console.warn(`${level}: ${text}`);
  }

  #passToNode(line: string): void {
    this.#realTimers.run(() => this.node.receive(line));
  }

  /** Throws if a handler waits for a real timer. */
  #checkRealTimers(): void {
    const hasRunningHandler = this.node.stats().running > 0;
    if (hasRunningHandler) this.#realTimers.check();
  }

  #toLine(delivery: Delivery | null): string {
    const nodeId = idOf(this.node);
    // Before `init`, the node has no id, so any `dest` is accepted.
    const dest = delivery?.dest ?? nodeId ?? DEFAULT_NODE_ID;
    const message = { ...delivery, dest };
    const problem = findShapeProblem(message);
    if (problem !== undefined) {
      const json = stringifyJson(delivery);
      throw new TypeError(
        `Cannot deliver ${json}: ${problem}. Use a message such as { src: "c1", body: { type: "ping", msg_id: 1 } }, or a string for invalid input`,
      );
    }
    if (nodeId !== undefined && message.dest !== nodeId) {
      throw new TypeError(
        `Cannot deliver a message to ${message.dest}: the node under test is ${nodeId}. Omit 'dest'`,
      );
    }
    return stringifyJson(message);
  }

  /**
   * Records a message from the node, and queues it if it is a request to a service.
   * Each reader gets its own copy.
   */
  #capture(line: string): void {
    const message = decode(line);
    this.#messages.push(decode(line));
    const { dest, body } = message;
    const isInitOk = dest === INIT_CLIENT && body.type === "init_ok";
    if (isInitOk && !this.#hasAnsweredInit) this.#hasAnsweredInit = true;
    else this.#unread.push(decode(line));
    const service = this.#services.get(dest);
    const isRequest = body.in_reply_to === undefined;
    if (service && isRequest) {
      this.#serviceRequests.push({ service, message });
    }
  }

  /** Lets services reply and promises settle. */
  async #settle(): Promise<void> {
    while (true) {
      await nextMacrotask();
      const requests = this.#serviceRequests;
      if (requests.length === 0) return;
      this.#serviceRequests = [];
      for (const request of requests) this.#answer(request);
    }
  }

  #answer({ service, message: { src, dest, body } }: ServiceRequest): void {
    const { msg_id } = body; // the service may change the request
    const reply = requireSync(
      service.handle({ src, dest, body }),
      `services["${dest}"].handle`,
    );
    if (reply === undefined) return;
    this.#passToNode(stringifyJson({
      src: dest,
      dest: src,
      body: { ...reply, in_reply_to: msg_id },
    }));
  }
}

function checkIds(nodeId: unknown, nodeIds: unknown): void {
  const shownId = show(nodeId);
  if (typeof nodeId !== "string" || nodeId === "") {
    throw new TypeError(`'nodeId' must be a non-empty string, got ${shownId}`);
  }
  const shownIds = JSON.stringify(nodeIds);
  const areStrings = Array.isArray(nodeIds) &&
    nodeIds.every((item) => typeof item === "string");
  if (!areStrings) {
    throw new TypeError(
      `'nodeIds' must be an array of strings, got ${shownIds}`,
    );
  }
  if (!nodeIds.includes(nodeId)) {
    throw new TypeError(
      `'nodeIds' must contain 'nodeId', ${shownId}, got ${shownIds}`,
    );
  }
}

function formatInit(nodeId: string, nodeIds: string[]): string {
  const body = { type: "init", msg_id: 1, node_id: nodeId, node_ids: nodeIds };
  return JSON.stringify({ src: INIT_CLIENT, dest: nodeId, body });
}
