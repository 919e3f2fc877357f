/** Starts a single node, sends it a request, and records how it reacts. */
import {
  isInternal,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import { maelstromServices } from "../../testing/maelstrom/services.ts";
import type { SendBody } from "../../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import { openMachine } from "../process/open_machine.ts";
import type { Body } from "../../core/rpc/message.ts";
import { deferred } from "../../util/deferred.ts";
import { onAbort } from "../../util/on_abort.ts";
import { Random } from "../../util/random.ts";
import { TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import { Processes } from "./processes.ts";
import { INIT_MS } from "./set_up.ts";

const NODE = "n0";
/** The wait for log lines, which may arrive after a later message, in ms. */
const SETTLE_MS = 30;
const MAX_LINES = 200;
/** If more processes started at once, a slow runtime could miss the time limit of `init`. */
const MAX_STARTING = 6;

export interface Reaction {
  /** The type of the last request that the node got. The other fields start with that request. */
  type: string;
  reply: Body | undefined;
  hasExited: boolean;
  exitCode?: number | null | undefined;
  /** The first lines of its log, and its rejected line. */
  lines: string[];
  /** The types of its messages to services. */
  sent: Set<string>;
}

/**
 * Sends a request to a new process, as a program may choose its workload by its first request.
 *
 * @param lingers Whether to watch the process until the timeout, even if it replies.
 */
export type Ask = (request: SendBody, lingers?: boolean) => Promise<Reaction>;

/**
 * Returns a function that asks one program, in real time.
 *
 * @param patienceMs The wait for the reply to a request.
 */
export function asker(
  test: Omit<TestOptions, "seed">,
  signal: AbortSignal,
  patienceMs: number = CLIENT_TIMEOUT_MS,
): Ask {
  const starts: Promise<void>[] = [];
  return async (request, lingers = false) => {
    const { promise, resolve: started } = deferred<void>();
    starts.push(promise);
    await starts.at(-1 - MAX_STARTING);
    try {
      signal.throwIfAborted();
      return await reactionTo(request, test, {
        signal,
        lingers,
        patienceMs,
        started,
      });
    } finally {
      started();
    }
  };
}

/** Sends `init`, and then the request if that has succeeded. */
async function reactionTo(
  request: SendBody,
  test: Omit<TestOptions, "seed">,
  { signal, lingers, patienceMs, started }: {
    signal: AbortSignal;
    lingers: boolean;
    patienceMs: number;
    started(): void;
  },
): Promise<Reaction> {
  const options = { ...test, seed: 0, pace: undefined };
  const machine = await openMachine(options);
  const { time } = machine;
  const random = new Random(0, "reaction");
  const ended = deferred<undefined>();
  const stopListening = onAbort(signal, () => ended.resolve(undefined));
  let hasExited = false;
  let lines: string[] = [];
  let sent = new Set<string>();
  const network = new TestNetwork([NODE], {
    time,
    random,
    latency: { ...test.latency, meanMs: 0 },
    services: maelstromServices(random),
    keepsClients: true,
    onSend(message) {
      if (message.src === NODE && isInternal(message)) {
        sent.add(typeLabelOf(JSON.parse(message.line).body));
      }
    },
    onRejection: ({ line }) => void lines.push(line),
  });
  const onExit = () => {
    hasExited = true;
    ended.resolve(undefined);
  };
  const processes = new Processes(options, {
    machine,
    network,
    onLog: (_, line) => lines.length < MAX_LINES && lines.push(line),
    failed: onExit,
    unsupported: onExit,
  });
  const ask = async (body: SendBody, timeoutMs: number): Promise<Reaction> => {
    const replied = deferred<Body>();
    const src = network.connect((message) => replied.resolve(message.body));
    network.send({ src, dest: NODE, body: { ...body, msg_id: 1 } });
    const over = Promise.race([
      ended.promise,
      time.sleep(timeoutMs).then(() => undefined),
    ]);
    const reply = await Promise.race([replied.promise, over]);
    if (lingers && body === request) await over;
    await time.sleep(SETTLE_MS);
    const exit = hasExited ? await processes.get(NODE)?.exited : undefined;
    const reaction = {
      exitCode: exit?.code,
      type: body.type,
      reply,
      hasExited,
      lines,
      sent,
    };
    [lines, sent] = [[], new Set()];
    return reaction;
  };
  try {
    await processes.start(NODE);
    const reaction = await ask(
      { type: "init", node_id: NODE, node_ids: [NODE] },
      INIT_MS,
    );
    started();
    return hasSucceeded(reaction) && !hasExited
      ? await ask(request, patienceMs)
      : reaction;
  } finally {
    stopListening();
    time.stop();
    await processes.stop();
    machine.close();
  }
}

export function hasSucceeded({ type, reply }: Reaction): boolean {
  return reply?.type === `${type}_ok`;
}
