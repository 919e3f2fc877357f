/** `gyre ask`: sends one request to a node of a cluster on NATS. */
import {
  type Body,
  decodeForRouting,
  type Message,
} from "../../core/rpc/message.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { parseVerbatim, stringifyExact } from "../../util/exact_json.ts";
import type { Connection } from "../../protocols/nats/connection.ts";
import { Endpoint } from "../../protocols/nats/endpoint.ts";
import { notRunning, type Subjects } from "../../protocols/nats/subjects.ts";

/** The time to wait for the reply, in ms. */
const TIMEOUT_MS = 5000;
/** The time to wait for a sign of life before the request is sent, in ms. */
const PING_MS = 3000;

/**
 * Sends a request, and waits for the reply.
 *
 * @param connection The connection to the server.
 * @param subjects The cluster's subjects.
 * @param dest The id of the node.
 * @param body The request's body, without its `msg_id`.
 * @returns The reply's body, even if it is an error. Its numbers keep their digits:
 * see {@linkcode parseVerbatim}.
 */
export async function ask(
  connection: Connection,
  subjects: Subjects,
  dest: string,
  body: Record<string, unknown>,
): Promise<Body> {
  const src = `c${crypto.randomUUID().slice(0, 8)}`;
  // The node's reply, or the server's notice that the node is not running.
  const incoming = Promise.withResolvers<Body>();
  const endpoint = new Endpoint(
    connection,
    subjects,
    src,
    (line) => {
      decodeForRouting(line); // the endpoint drops an invalid line
      incoming.resolve((parseVerbatim(line) as Message).body);
    },
  );
  await openForReplies(endpoint, connection);
  try {
    // The server reports a missing node only if nobody subscribes to its
    // subjects, so silence must also count as "not running". That error promises
    // that the request had no effect, so the request is sent only after a ping
    // has succeeded.
    const pingFailure = await withTimeout(
      Promise.race([incoming.promise, endpoint.ping(dest)]),
      PING_MS,
      notRunning(dest),
    );
    if (pingFailure !== undefined) return pingFailure;

    const line = stringifyExact({ src, dest, body: { ...body, msg_id: 1 } });
    endpoint.send(line, { dest, msgId: 1 });
    return await withTimeout(incoming.promise, TIMEOUT_MS, noReply(dest));
  } catch (error) {
    return notSent(error);
  } finally {
    endpoint.close();
  }
}

/** Returns the result of a promise, or `timeoutReply` if it takes more than `ms`. */
async function withTimeout<T>(
  promise: Promise<T>,
  ms: number,
  timeoutReply: Body,
): Promise<T | Body> {
  const timeout = Promise.withResolvers<Body>();
  const timer = setTimeout(() => timeout.resolve(timeoutReply), ms);
  try {
    return await Promise.race([promise, timeout.promise]);
  } finally {
    clearTimeout(timer);
  }
}

async function openForReplies(
  endpoint: Endpoint,
  { client }: Connection,
): Promise<void> {
  try {
    await endpoint.open();
  } catch (error) {
    // On an open connection, only a denied subscription fails.
    if (client.isClosed()) throw error;
    throw new Error(
      "the NATS server doesn't let this user ask nodes: log in as another one",
    );
  }
}

/** Returns the error reply for a request that has timed out. */
function noReply(dest: string): Body {
  const seconds = TIMEOUT_MS / 1000;
  const text =
    `no reply from ${dest} within ${seconds} s: its gyre up shows whether it crashed`;
  return { type: "error", code: ErrorCode.timeout, text };
}

/**
 * Returns the error reply for a ping or a request that could not be sent. The
 * endpoint throws an `RpcError`. The NATS client throws errors without a code,
 * for example if its connection has closed.
 */
function notSent(error: unknown): Body {
  const code = error instanceof RpcError ? error.code : undefined;
  return { type: "error", code, text: errorMessage(error) };
}
