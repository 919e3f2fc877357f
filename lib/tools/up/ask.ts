/** `gyre ask`: sends one request to a node of a cluster on NATS. */
import { type Body, decode } from "../../core/rpc/message.ts";
import { deferred } from "../../util/deferred.ts";
import { UsageError } from "../../util/command_line.ts";
import type { RpcError } from "../../util/errors.ts";
import { orElse } from "../../util/or_else.ts";
import type { Connection } from "../../protocols/nats/connection.ts";
import { Endpoint } from "../../protocols/nats/endpoint.ts";
import { notRunning, type Subjects } from "../../protocols/nats/subjects.ts";

/** How long to wait for the reply, in ms. */
const TIMEOUT_MS = 5000;
/** How long to wait for a sign of life before the request is sent, in ms. */
const PING_MS = 3000;

/**
 * Sends a request, and waits for the reply.
 *
 * @param connection The connection to the server.
 * @param subjects The cluster's subjects.
 * @param dest The node.
 * @param body The request's body, without its `msg_id`.
 * @returns The reply's body, also if it is an error.
 */
export async function ask(
  connection: Connection,
  subjects: Subjects,
  dest: string,
  body: Record<string, unknown>,
): Promise<Body> {
  const src = `c${crypto.randomUUID().slice(0, 8)}`;
  const { promise, resolve } = deferred<Body>();
  const fail = (code: number, text: string) =>
    resolve({ type: "error", code, text });
  const endpoint = new Endpoint(
    connection,
    subjects,
    src,
    (line) => resolve(decode(line).body),
  );
  try {
    await endpoint.open();
  } catch {
    throw new Error(
      "the NATS server doesn't let this user ask nodes: log in as another one",
    );
  }
  // The server reports a missing node only if nobody watches its subjects. After
  // silence, error 1 is only true if the request has not been sent.
  let timer = setTimeout(() => resolve(notRunning(dest)), PING_MS);
  try {
    const alive = signOfLife(connection, subjects, endpoint, dest);
    const early = await Promise.race([promise, alive]);
    if (early !== undefined) return early;
    clearTimeout(timer);
    const text = `no reply from ${dest} within ${
      TIMEOUT_MS / 1000
    } s: its gyre up shows whether it crashed`;
    timer = setTimeout(() => fail(0, text), TIMEOUT_MS);
    const line = JSON.stringify({ src, dest, body: { ...body, msg_id: 1 } });
    endpoint.send(line, { dest, msgId: 1 });
    return await promise;
  } catch (error) {
    fail((error as RpcError).code, (error as RpcError).message);
    return await promise;
  } finally {
    clearTimeout(timer);
    endpoint.close();
  }
}

/** Resolves if a node answers a ping, or the question that earlier versions know. */
function signOfLife(
  { client }: Connection,
  subjects: Subjects,
  endpoint: Endpoint,
  dest: string,
): Promise<void> {
  return new Promise((resolve, reject) => {
    endpoint.ping(dest).then(resolve, reject);
    client.request(subjects.presence(dest), "", { timeout: PING_MS })
      .then(() => resolve(), () => {});
  });
}

/**
 * Reads a request from a command line.
 *
 * @param type The request's type.
 * @param fields Its fields, such as `key=x` or `value=1`. A value that is JSON is taken as such, any other as text.
 * @throws {UsageError} A field has no `=`, or is given twice.
 */
export function readRequest(
  type: string,
  fields: readonly string[],
): Record<string, unknown> {
  const body: Record<string, unknown> = { type };
  for (const field of fields) {
    const at = field.indexOf("=");
    if (at < 1) {
      throw new UsageError(`write fields as NAME=VALUE, not '${field}'`);
    }
    const [name, text] = [field.slice(0, at), field.slice(at + 1)];
    if (Object.hasOwn(body, name)) {
      throw new UsageError(`the field '${name}' is given twice`);
    }
    body[name] = orElse(() => JSON.parse(text), text);
  }
  return body;
}

/**
 * Formats a reply as a line.
 *
 * @param reply The reply's body.
 */
export function showReply(
  { type, code, text, msg_id: _id, in_reply_to: _request, ...fields }: Body,
): string {
  if (type === "error") return `error ${code}: ${text}`;
  const all = {
    ...code === undefined ? {} : { code },
    ...text === undefined ? {} : { text },
    ...fields,
  };
  return [
    type,
    ...Object.entries(all).map(([name, value]) =>
      `${name}=${JSON.stringify(value)}`
    ),
  ].join(" ");
}
