/** Starts a single node, sends it a request, and records how it reacts. */
import type { SendBody } from "../../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { Body } from "../../core/rpc/message.ts";
import {
  isInternal,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import { maelstromServices } from "../../testing/maelstrom/services.ts";
import { onAbort } from "../../util/on_abort.ts";
import { Random } from "../../util/random.ts";
import type { Machine } from "../process/machine.ts";
import { openMachine } from "../process/open_machine.ts";
import { TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import { Processes } from "./processes.ts";
import { INIT_MS } from "./set_up.ts";

const NODE = "n0";
const INIT = { type: "init", node_id: NODE, node_ids: [NODE] };
/** The wait for log lines, which may arrive after a later message, in ms. */
const SETTLE_MS = 30;
const MAX_LINES = 200;
/**
 * If more processes started at once, a slow runtime could miss the time limit
 * of `init`.
 */
const MAX_STARTING = 6;

/** The behaviour of a node after one request. */
export interface Reaction {
  /**
   * The type of the last request that the node got: "init" if that failed. The
   * other fields describe the time since that request.
   */
  type: string;
  reply: Body | undefined;
  hasExited: boolean;
  exitCode?: number | null | undefined;
  /**
   * The first lines of the node's log, and any output line that was rejected.
   */
  lines: string[];
  /** The types of the node's messages to services. */
  sent: Set<string>;
}

interface AskOptions {
  /** Whether to watch the process until the timeout, even if it replies. */
  lingers?: boolean;
}

/**
 * Sends a request to a new process. Each request needs its own process, because
 * a program may choose its workload by its first request.
 */
export type Ask = (
  request: SendBody,
  options?: AskOptions,
) => Promise<Reaction>;

interface Question extends AskOptions {
  request: SendBody;
  /** The wait for the reply, in ms. */
  timeoutMs: number;
}

/**
 * Returns a function that asks one program, in real time.
 *
 * @param patienceMs The wait for the reply to a request.
 */
export function createAsker(
  test: Omit<TestOptions, "seed">,
  signal: AbortSignal,
  patienceMs: number = CLIENT_TIMEOUT_MS,
): Ask {
  const starts: Promise<void>[] = [];
  return async (request, { lingers = false } = {}) => {
    // This call takes the place of the one `MAX_STARTING` calls earlier, if any.
    const earlierStart = starts.at(-MAX_STARTING);
    const started = Promise.withResolvers<void>();
    starts.push(started.promise);
    await earlierStart;
    try {
      signal.throwIfAborted();
      const options = { ...test, seed: 0, pace: undefined };
      const question = { request, lingers, timeoutMs: patienceMs };
      const machine = await openMachine(options);
      const node = new LoneNode(options, machine);
      return await node.react(question, signal, started.resolve);
    } finally {
      started.resolve();
    }
  };
}

/** A node without peers, whose log and messages to services are recorded. */
export class LoneNode {
  readonly #machine: Machine;
  readonly #network: TestNetwork;
  readonly #processes: Processes;
  /** Resolves when no reply can come any more. */
  readonly #ended = Promise.withResolvers<undefined>();
  #hasExited = false;
  #lines: string[] = [];
  #sent = new Set<string>();

  /** @param machine Runs the program. {@linkcode LoneNode.react} closes it. */
  constructor(options: TestOptions, machine: Machine) {
    const random = new Random(0, "reaction");
    this.#machine = machine;
    this.#network = new TestNetwork([NODE], {
      time: machine.time,
      random,
      latency: { ...options.latency, meanMs: 0 },
      services: maelstromServices(random),
      keepsClients: true,
      onSend: (message) => {
        if (message.src === NODE && isInternal(message)) {
          this.#sent.add(typeLabelOf(JSON.parse(message.line).body));
        }
      },
      onRejection: ({ line }) => this.#lines.push(line),
    });
    const onExit = () => {
      this.#hasExited = true;
      this.#ended.resolve(undefined);
    };
    this.#processes = new Processes(options, {
      machine,
      network: this.#network,
      onLog: (_, line) => {
        if (this.#lines.length < MAX_LINES) this.#lines.push(line);
      },
      failed: onExit,
      unsupported: onExit,
    });
  }

  /**
   * Starts the node and sends `init`, and then the request if `init` has
   * succeeded.
   *
   * @param onStarted Called when `init` has been answered, or has failed.
   */
  async react(
    question: Question,
    signal: AbortSignal,
    onStarted: () => void,
  ): Promise<Reaction> {
    const stopListening = onAbort(signal, () => this.#ended.resolve(undefined));
    try {
      await this.#processes.start(NODE);
      const initReaction = await this.#ask({
        request: INIT,
        timeoutMs: INIT_MS,
      });
      onStarted();
      if (!hasSucceeded(initReaction) || this.#hasExited) return initReaction;
      return await this.#ask(question);
    } finally {
      stopListening();
      this.#machine.time.stop();
      await this.#processes.stop();
      this.#machine.close();
    }
  }

  async #ask({ request, timeoutMs, lingers }: Question): Promise<Reaction> {
    const { time } = this.#machine;
    const replied = Promise.withResolvers<Body>();
    const src = this.#network.connect(({ body }) => replied.resolve(body));
    this.#network.send({ src, dest: NODE, body: { ...request, msg_id: 1 } });
    const over = Promise.race([
      this.#ended.promise,
      time.sleep(timeoutMs).then(() => undefined),
    ]);
    const reply = await Promise.race([replied.promise, over]);
    if (lingers) await over;
    await time.sleep(SETTLE_MS);
    const process = this.#processes.get(NODE);
    const exit = this.#hasExited ? await process?.exited : undefined;
    const reaction = {
      exitCode: exit?.code,
      type: request.type,
      reply,
      hasExited: this.#hasExited,
      lines: this.#lines,
      sent: this.#sent,
    };
    this.#lines = [];
    this.#sent = new Set();
    return reaction;
  }
}

/** Whether the node has answered its request with the matching "_ok" type. */
export function hasSucceeded({ type, reply }: Reaction): boolean {
  return reply?.type === `${type}_ok`;
}
