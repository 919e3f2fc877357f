/** Functions that send one request to several nodes. */
import { deferred } from "../../util/deferred.ts";
import {
  type Answer,
  checkCallOptions,
  type HedgeOptions,
  type QuorumOptions,
  type RpcOptions,
} from "../../core/node/call_options.ts";
import { orNoOptions } from "../../util/call_form.ts";
import { checkDuration } from "../../util/clock.ts";
import { ErrorCode, isDefinite, RpcError } from "../../util/errors.ts";
import { onAbort } from "../../util/on_abort.ts";
import type { Body } from "../../core/rpc/message.ts";
import type { AnyNode, AskingNode, SendBody } from "../../core/node/node.ts";
import type {
  ReplyOf,
  RequestBody,
  RequestType,
  Untyped,
} from "../../core/node/protocol.ts";
import { FORMS } from "./call_forms.ts";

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
  options = orNoOptions(options);
  const answers = await fanOut(node, dests, body, dests.length, options);
  return dests.map((dest) => {
    const index = answers.findIndex(({ from }) => from === dest);
    return answers.splice(index, 1)[0]!; // a node that is in the list twice has replied twice
  });
}

/**
 * Sends a request to several nodes, and resolves with the first `n` good replies, in
 * the order of their arrival. It cancels the other RPCs. It rejects as soon as `n`
 * good replies are impossible.
 *
 * The error is definite only if every node refused with a definite error. It then
 * has their code, or 14 if the codes differ. Otherwise a node has executed the
 * request, or may have. The error's `cause` is an `AggregateError` of all failures.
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
 * @param n The number of good replies needed, from 0 to the number of nodes. With 0, nothing is sent.
 * @param options Options of each RPC, and `isGood`.
 * @throws {RangeError} `n` is out of range, or `dests` contains a node twice.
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
 * @param n The number of good replies needed, from 0 to the number of nodes. With 0, nothing is sent.
 * @param options Options of each RPC, and `isGood`.
 * @throws {RangeError} `n` is out of range, or `dests` contains a node twice.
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
  if (!(Number.isInteger(n) && n >= 0 && n <= dests.length)) {
    throw new RangeError(
      `'n' must be a whole number from 0 to ${dests.length}, the number of nodes in 'dests', got ${n}`,
    );
  }
  const twice = dests.find((dest, i) => dests.indexOf(dest) < i);
  if (twice !== undefined) {
    throw new RangeError(
      `'dests' must be different nodes, got "${twice}" twice`,
    );
  }
  return await fanOut(node, dests, body, n, orNoOptions(options));
}

/**
 * Sends a request to one node, and to the next one as soon as a node fails or has
 * not replied for `hedgeMs`. It resolves with the first good reply, and cancels the
 * other RPCs. Several nodes may execute the request.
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
 * @throws {RangeError} `hedgeMs` is out of range, or `dests` is empty.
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
 * @throws {RangeError} `hedgeMs` is out of range, or `dests` is empty.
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
  const { hedgeMs = 100, ...others } = orNoOptions(options);
  checkDuration(hedgeMs, "hedgeMs");
  if (dests.length === 0) {
    throw new RangeError("'dests' must contain at least one node, got none");
  }
  const [answer] = await fanOut(node, dests, body, 1, others, hedgeMs);
  return answer!;
}

/**
 * Sends a request until there are `needed` good replies, or these are impossible. It
 * asks all nodes at once or, with `hedgeMs`, one after another.
 */
function fanOut(
  node: AnyNode,
  dests: readonly string[],
  body: SendBody,
  needed: number,
  options: QuorumOptions,
  hedgeMs?: number,
): Promise<Answer[]> {
  checkCallOptions(options, "an RPC to several nodes");
  const { isGood = () => true, signal, ...limits } = options;
  const { promise, resolve, reject } = deferred<Answer[]>();
  const rest = new AbortController();
  const good: Answer[] = [];
  const failures: unknown[] = [];
  let asked = 0;
  let over = false;
  let cancelHedge = () => {};
  let stopListening = () => {};

  function end(): void {
    over = true;
    cancelHedge();
    stopListening();
    rest.abort();
  }
  function abort(): void {
    end();
    reject(
      new RpcError(ErrorCode.crash, "RPCs cancelled: aborted", {
        cause: signal!.reason,
      }),
    );
  }
  function failed(error: unknown): void {
    failures.push(error);
    if (dests.length - failures.length >= needed) {
      if (hedgeMs !== undefined) askNext();
      return;
    }
    const noneDid = good.length === 0 && failures.length === asked;
    end();
    reject(notEnough(needed, dests, failures, noneDid));
  }
  function replied(answer: Answer): void {
    let isGoodOne;
    try {
      isGoodOne = isGood(answer);
    } catch (error) {
      end();
      return reject(error);
    }
    if (!isGoodOne) return failed(new NotGood(answer.from));
    good.push(answer);
    if (good.length < needed) return;
    end();
    resolve(good);
  }
  function askNext(): void {
    if (over || asked === dests.length) return;
    const from = dests[asked++]!;
    cancelHedge();
    if (hedgeMs !== undefined) cancelHedge = node.after(hedgeMs, askNext);
    const options = { ...limits, signal: rest.signal };
    try {
      node.rpc(from, body, (error, reply) => {
        if (over) return;
        if (error) failed(error);
        else replied({ from, reply: reply! });
      }, options);
    } catch (error) {
      if (error instanceof RpcError) return failed(error);
      end(); // the arguments are invalid
      reject(error);
    }
  }

  if (needed === 0) return Promise.resolve([]);
  stopListening = onAbort(signal, abort);
  askNext();
  if (hedgeMs === undefined) dests.forEach(askNext);
  return promise;
}

/** The failure of a node whose reply `isGood` rejected. */
class NotGood extends Error {
  override name = "NotGood";

  constructor(from: string) {
    super(`isGood rejected the reply from ${from}`);
  }
}

/** Creates the error. `noneDid`: all nodes that were asked have failed. */
function notEnough(
  needed: number,
  dests: readonly string[],
  failures: readonly unknown[],
  noneDid: boolean,
): RpcError {
  const codes = new Set(
    failures.map((error) => error instanceof RpcError ? error.code : NaN),
  );
  const [code] = codes;
  const definite = noneDid && [...codes].every(isDefinite);
  return new RpcError(
    !definite ? ErrorCode.timeout : codes.size === 1 ? code! : ErrorCode.abort,
    `${failures.length} of ${dests.length} nodes failed, but ${needed} must succeed: ${
      (failures[0] as Error).message
    }`,
    { cause: new AggregateError(failures) },
  );
}
