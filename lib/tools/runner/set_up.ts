/**
 * The steps before a test's first operation: starts, `init`, and the workload's
 * own request, such as `topology`.
 */
import {
  findSchemaErrors,
  type ReplySchema,
} from "../../testing/maelstrom/reply_schema.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { topology } from "../../testing/maelstrom/topology.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { TestTime } from "../process/machine.ts";
import type { Body } from "../../core/rpc/message.ts";
import { ErrorCode } from "../../util/errors.ts";
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";

/** Maelstrom's time limit for the reply to `init`, in ms. */
export const INIT_MS = 10_000;
/** Maelstrom's time limit for the reply to any other request, in ms. */
const REQUEST_MS = 5000;
/** The `msg_id` of a client's first request. */
const MSG_ID = 1;
/**
 * The nodes' starts, and then their `init` requests, are spread over this many
 * ms per node. Maelstrom takes 50 to 320 ms to start 25 processes.
 */
const SPREAD_PER_NODE_MS = 10;
/** The longest time over which they are spread, in ms. */
const MAX_SPREAD_MS = 500;

/** A node has failed a request of the set-up. */
export class SetUpFailure extends Error {
  /** The id of the node if it has not replied, rather than replied wrongly. */
  readonly silent: string | undefined;

  constructor(message: string, silent?: string) {
    super(message);
    this.silent = silent;
  }
}

/** The parts of a test that its set-up needs. */
export interface SetUpContext {
  options: Pick<TestOptions, "nodeIds" | "topology" | "seed">;
  workload: Workload;
  network: TestNetwork;
  time: TestTime;
}

/**
 * Starts all nodes. Once all have answered `init`, each gets the workload's own
 * request.
 *
 * @param start Starts the process of a node.
 * @throws {SetUpFailure}
 */
export async function setUpNodes(
  context: SetUpContext,
  start: (node: string) => Promise<void>,
): Promise<void> {
  const { options, workload, network, time } = context;
  const { nodeIds } = options;
  const random = new Random(options.seed, "start");
  const init = (node: string) => sendInit(context, node);
  await startNodes(nodeIds, time, random, { start, init });

  const request = workload.prepare?.(topology(options.topology, nodeIds));
  const prepareNode = (node: string) => {
    // Maelstrom opens a client even if it has nothing to ask.
    if (!request) return network.connect(() => {});
    const schema = workload.replies?.[request.type];
    return askOnce(network, time, node, request, schema);
  };
  await Promise.all(nodeIds.map(prepareNode));
}

/**
 * Sends `init` to a node, and waits for its reply.
 *
 * @throws {SetUpFailure}
 */
export function sendInit(
  { options: { nodeIds }, workload: { peer }, network, time }: SetUpContext,
  node: string,
): Promise<void> {
  // A peer is a node that the workload plays itself.
  const allIds = peer ? [...nodeIds, peer.id] : nodeIds;
  const request = { type: "init", node_id: node, node_ids: allIds };
  return askOnce(network, time, node, request);
}

/**
 * Starts all processes, and then sends `init` to all. As in Maelstrom, each
 * node gets a random delay in both steps. Otherwise the nodes' timers would be
 * in sync, which changes the latencies of gossip.
 */
export async function startNodes(
  nodeIds: readonly string[],
  time: TestTime,
  random: Random,
  steps: Record<"start" | "init", (node: string) => Promise<void>>,
): Promise<void> {
  const spreadMs = Math.min(SPREAD_PER_NODE_MS * nodeIds.length, MAX_SPREAD_MS);
  for (const step of [steps.start, steps.init]) {
    await Promise.all(nodeIds.map(async (node) => {
      await time.sleep(random.fraction() * spreadMs);
      await step(node);
    }));
  }
}

/**
 * Sends a request from a new client, and checks the reply.
 *
 * Promise: A node answers `init` and `topology` correctly, and in time.
 * Source: docs/reference/verdicts.md#what-fails-a-test
 *
 * @param schema The reply's fields. Without it, the reply may have any.
 * @throws {SetUpFailure} There is no correct reply in time.
 */
export async function askOnce(
  network: TestNetwork,
  time: Scheduler,
  node: string,
  request: SendBody,
  schema?: ReplySchema,
): Promise<void> {
  const { type } = request;
  const reply = await sendFromNewClient(network, time, node, request);
  if (reply === undefined) {
    const limit = network.isIgnored(node)
      ? ""
      : ` within ${timeoutMsOf(request) / 1000} s`;
    throw new SetUpFailure(
      `${node} has not replied to "${type}"${limit}`,
      node,
    );
  }
  const problem = findReplyProblem(reply, type, schema);
  if (problem === undefined) return;
  throw new SetUpFailure(`${node} replied to "${type}" with ${problem}`);
}

function timeoutMsOf({ type }: SendBody): number {
  return type === "init" ? INIT_MS : REQUEST_MS;
}

/**
 * Sends a request from a new client. As in Maelstrom, the client of `init`
 * disconnects once it has its reply, and any other client stays.
 *
 * @returns The reply, or `undefined` if the request has timed out or the network
 * has begun to ignore the node's output.
 */
function sendFromNewClient(
  network: TestNetwork,
  time: Scheduler,
  node: string,
  request: SendBody,
): Promise<Body | undefined> {
  return new Promise((resolve) => {
    const giveUp = () => resolve(undefined);
    time.schedule(time.nowUs() + timeoutMsOf(request) * 1000, giveUp);
    network.whenIgnored(node).then(giveUp);
    const client: string = network.connect(({ body }) => {
      if (body.in_reply_to !== MSG_ID) return;
      if (request.type === "init") {
        network.disconnect(client, 'it had got its reply to "init"');
      }
      resolve(body);
    });
    const numbered = { ...request, msg_id: MSG_ID };
    network.send({ src: client, dest: node, body: numbered });
  });
}

/** Describes a wrong reply, in words that can follow "replied with". */
function findReplyProblem(
  reply: Body,
  type: string,
  schema: ReplySchema | undefined,
): string | undefined {
  if (reply.type === "error") {
    const advice = reply["code"] === ErrorCode.notSupported
      ? ". This workload's nodes must reply to it, even if they don't need it"
      : "";
    const text = reply["text"] == null ? "" : `: ${reply["text"]}`;
    return `error ${reply["code"] ?? "(no code)"}${text}${advice}`;
  }
  if (reply.type !== `${type}_ok`) {
    return `"${reply.type}" instead of "${type}_ok"`;
  }
  if (schema === undefined) return undefined;
  const detail = findSchemaErrors(reply, schema);
  if (detail === undefined) return undefined;
  return `a malformed "${type}_ok": ${detail}`;
}
