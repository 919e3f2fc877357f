/** Functions that send one request to several nodes. */
import type {
  Answer,
  HedgeOptions,
  QuorumOptions,
  RpcOptions,
} from "../../core/node/call_options.ts";
import { optionsOrEmpty } from "../../util/call_form.ts";
import { checkDuration } from "../../util/check_range.ts";
import type { Body } from "../../core/rpc/message.ts";
import type { AnyNode, AskingNode, SendBody } from "../../core/node/node.ts";
import type {
  ReplyOf,
  RequestBody,
  RequestType,
  Untyped,
} from "../../core/node/protocol.ts";
import { FORMS } from "./call_forms.ts";
import { QuorumCall, type QuorumRequest } from "./quorum_call.ts";

const DEFAULT_HEDGE_MS = 100;

/**
 * Sends a request to several nodes, and resolves with all replies, in the order of
 * the nodes. If one node fails, it rejects immediately and cancels the other RPCs.
 *
 * @example
 * ```ts
 * import { rpcAll } from "@gyre/node";
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   node.on("sum", async (_, limits) => {
 *     const answers = await rpcAll<{ n: number }>(node, node.peers, { type: "get" }, limits);
 *     return { sum: answers.reduce((sum, { reply }) => sum + reply.n, 0) };
 *   });
 * });
 * await test.deliver({ src: "c1", body: { type: "sum", msg_id: 1 } });
 * for (const { dest, body } of test.sent()) {
 *   await test.deliver({ src: dest, body: { type: "get_ok", in_reply_to: body.msg_id!, n: 4 } });
 * }
 * assertEquals(test.sent()[0]?.body.sum, 8);
 * ```
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask.
 * @param body The request.
 * @param options Options of each RPC.
 * @throws {RpcError} A node failed: see {@linkcode rpcQuorum}.
 */
export function rpcAll<R = Body>(
  node: AskingNode<Untyped>,
  dests: readonly string[],
  body: SendBody,
  options?: RpcOptions,
): Promise<Answer<R & Body>[]>;
/**
 * Sends a request of the node's protocol to several nodes, and resolves with all
 * replies.
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask.
 * @param body The request.
 * @param options Options of each RPC.
 * @throws {RpcError} A node failed: see {@linkcode rpcQuorum}.
 */
export function rpcAll<Asked, T extends RequestType<Asked>>(
  node: AskingNode<Asked>,
  dests: readonly string[],
  body: RequestBody<Asked, T>,
  options?: RpcOptions,
): Promise<Answer<ReplyOf<Asked, T>>[]>;
export async function rpcAll(
  node: AnyNode,
  dests: readonly string[],
  body: SendBody,
  options: RpcOptions = {},
): Promise<Answer[]> {
  FORMS.rpcAll.check(arguments, node);
  const request = { dests: [...dests], body, quorumSize: dests.length };
  const answers = await collectAnswers(node, request, optionsOrEmpty(options));
  // Sort the answers into the order of `dests`. Each match is removed, so that
  // a node that is listed twice gets both of its replies. There is always a match,
  // because the quorum consists of all nodes.
  return request.dests.flatMap((dest) => {
    const index = answers.findIndex(({ from }) => from === dest);
    return answers.splice(index, 1);
  });
}

/**
 * Sends a request to several nodes, and resolves with the first `n` good
 * replies, in the order in which they were accepted. A reply is good unless it is
 * an error or `isGood` rejects it. The remaining RPCs are cancelled. Rejects as
 * soon as the quorum is out of reach.
 *
 * The error is definite (the request had no effect) only if every node refused
 * with a definite error. It then has their common code, or 14 (abort) if the
 * codes differ. Otherwise its code is 0 (timeout), even if no RPC timed out.
 * The error's `cause` is an `AggregateError` of all failures.
 *
 * @example A majority
 * ```ts
 * import { rpcQuorum } from "@gyre/node";
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   node.on("campaign", async (_, limits) => {
 *     const votes = Math.floor(node.nodeIds.length / 2); // plus this node's own
 *     await rpcQuorum(node, node.peers, { type: "vote" }, votes, limits);
 *     return { elected: true };
 *   });
 * }, { nodeIds: ["n1", "n2", "n3"] });
 * await test.deliver({ src: "c1", body: { type: "campaign", msg_id: 1 } });
 * const [toN2, toN3] = test.sent();
 * assertEquals([toN2?.dest, toN3?.dest], ["n2", "n3"]);
 * await test.deliver({ src: "n3", body: { type: "vote_ok", in_reply_to: toN3!.body.msg_id! } });
 * assertEquals(test.sent()[0]?.body.elected, true);
 * assertEquals(test.node.pendingCount, 0);
 * ```
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask.
 * @param body The request.
 * @param n The number of good replies needed, from 0 to the number of nodes.
 * With 0, nothing is sent.
 * @param options Options of each RPC, and `isGood`.
 * @throws {RangeError} `n` is not an integer from 0 to `dests.length`, or
 * `dests` contains a node twice.
 * @throws {RpcError} There were not enough good replies.
 */
export function rpcQuorum<R = Body>(
  node: AskingNode<Untyped>,
  dests: readonly string[],
  body: SendBody,
  n: number,
  options?: QuorumOptions<R & Body>,
): Promise<Answer<R & Body>[]>;
/**
 * Sends a request of the node's protocol to several nodes, and resolves with the
 * first `n` good replies.
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask.
 * @param body The request.
 * @param n The number of good replies needed, from 0 to the number of nodes.
 * With 0, nothing is sent.
 * @param options Options of each RPC, and `isGood`.
 * @throws {RangeError} `n` is not an integer from 0 to `dests.length`, or
 * `dests` contains a node twice.
 * @throws {RpcError} There were not enough good replies.
 */
export function rpcQuorum<Asked, T extends RequestType<Asked>>(
  node: AskingNode<Asked>,
  dests: readonly string[],
  body: RequestBody<Asked, T>,
  n: number,
  options?: QuorumOptions<ReplyOf<Asked, T>>,
): Promise<Answer<ReplyOf<Asked, T>>[]>;
export async function rpcQuorum(
  node: AnyNode,
  dests: readonly string[],
  body: SendBody,
  n: number,
  options: QuorumOptions = {},
): Promise<Answer[]> {
  FORMS.rpcQuorum.check(arguments, node);
  if (!Number.isInteger(n) || n < 0 || n > dests.length) {
    throw new RangeError(
      `'n' must be a whole number from 0 to ${dests.length}, the number of nodes in 'dests', got ${n}`,
    );
  }
  const repeated = dests.find((dest, i) => dests.indexOf(dest) < i);
  if (repeated !== undefined) {
    throw new RangeError(
      `'dests' must be different nodes, got "${repeated}" twice`,
    );
  }
  const request = { dests: [...dests], body, quorumSize: n };
  return await collectAnswers(node, request, optionsOrEmpty(options));
}

/**
 * Sends a request to one node, and to the next one as soon as a node fails or has
 * not replied for `hedgeMs`. It resolves with the first good reply, and cancels the
 * other RPCs. Several nodes may execute the request. Later changes to `dests` and
 * `body` don't affect the call.
 *
 * @example
 * ```ts
 * import { rpcHedged } from "@gyre/node";
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   node.on("get", async () => {
 *     const { from } = await rpcHedged(node, ["n2", "n3"], { type: "read" }, { hedgeMs: 50 });
 *     return { from };
 *   });
 * });
 * await test.deliver({ src: "c1", body: { type: "get", msg_id: 1 } });
 * await test.advance(50); // no reply from n2 yet
 * const [, second] = test.sent();
 * await test.deliver({ src: "n3", body: { type: "read_ok", in_reply_to: second!.body.msg_id! } });
 * assertEquals(test.sent()[0]?.body.from, "n3");
 * assertEquals(test.node.pendingCount, 0);
 * ```
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask, in this order: at least one.
 * @param body The request.
 * @param options Options of each RPC, `isGood` and `hedgeMs`.
 * @throws {RangeError} `hedgeMs` is not between 1 ms and 24 days, or `dests` is empty.
 * @throws {RpcError} No node sent a good reply: see {@linkcode rpcQuorum}.
 */
export function rpcHedged<R = Body>(
  node: AskingNode<Untyped>,
  dests: readonly string[],
  body: SendBody,
  options?: HedgeOptions<R & Body>,
): Promise<Answer<R & Body>>;
/**
 * Sends a request of the node's protocol to one node after another, and resolves with
 * the first good reply.
 *
 * @param node The node that sends the RPCs.
 * @param dests The nodes to ask, in this order: at least one.
 * @param body The request.
 * @param options Options of each RPC, `isGood` and `hedgeMs`.
 * @throws {RangeError} `hedgeMs` is not between 1 ms and 24 days, or `dests` is empty.
 * @throws {RpcError} No node sent a good reply: see {@linkcode rpcQuorum}.
 */
export function rpcHedged<Asked, T extends RequestType<Asked>>(
  node: AskingNode<Asked>,
  dests: readonly string[],
  body: RequestBody<Asked, T>,
  options?: HedgeOptions<ReplyOf<Asked, T>>,
): Promise<Answer<ReplyOf<Asked, T>>>;
export async function rpcHedged(
  node: AnyNode,
  dests: readonly string[],
  body: SendBody,
  options: HedgeOptions = {},
): Promise<Answer> {
  FORMS.rpcHedged.check(arguments, node);
  const { hedgeMs = DEFAULT_HEDGE_MS, ...callOptions } = optionsOrEmpty(
    options,
  );
  checkDuration(hedgeMs, "hedgeMs");
  if (dests.length === 0) {
    throw new RangeError("'dests' must contain at least one node, got none");
  }
  const request = { dests: Array.from(dests), body, quorumSize: 1, hedgeMs };
  const [answer] = await new QuorumCall(node, request, callOptions).start();
  return answer;
}

/** Runs a quorum call. If no replies are needed, it only validates the options. */
function collectAnswers(
  node: AnyNode,
  request: QuorumRequest,
  options: QuorumOptions,
): Promise<Answer[]> {
  const call = new QuorumCall(node, request, options); // validates the options
  return request.quorumSize === 0 ? Promise.resolve([]) : call.start();
}
