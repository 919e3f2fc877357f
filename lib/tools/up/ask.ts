/** `gyre ask`: sends one request to a node of a cluster on NATS. */
import { type Body, decode } from "../../core/rpc/message.ts";
import { deferred } from "../../util/deferred.ts";
import { UsageError } from "../../util/command_line.ts";
import { ErrorCode, type RpcError } from "../../util/errors.ts";
import { orElse } from "../../util/or_else.ts";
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
 * @returns The reply's body, even if it is an error.
 */
export async function ask(
  connection: Connection,
  subjects: Subjects,
  dest: string,
  body: Record<string, unknown>,
): Promise<Body> {
  const src = `c${crypto.randomUUID().slice(0, 8)}`;
  const { promise: reply, resolve } = deferred<Body>();
  const fail = (code: number, text: string) =>
    resolve({ type: "error", code, text });
  const endpoint = new Endpoint(
    connection,
    subjects,
    src,
    (line) => resolve(decode(line).body),
  );
  await openForReplies(endpoint, connection);
  // The server reports a missing node only if nobody subscribes to its
  // subjects, so silence must also count as "not running". That error promises
  // that the request had no effect, so the request is sent only after a ping
  // has succeeded.
  let timer = setTimeout(() => resolve(notRunning(dest)), PING_MS);
  try {
    const alive = pingNode(connection, subjects, endpoint, dest);
    const earlyResult = await Promise.race([reply, alive]);
    if (earlyResult !== undefined) return earlyResult;
    clearTimeout(timer);
    timer = setTimeout(
      () => fail(ErrorCode.timeout, noReplyText(dest)),
      TIMEOUT_MS,
    );
    const line = JSON.stringify({ src, dest, body: { ...body, msg_id: 1 } });
    endpoint.send(line, { dest, msgId: 1 });
    return await reply;
  } catch (error) {
    const { code, message } = error as RpcError;
    fail(code, message);
    return await reply;
  } finally {
    clearTimeout(timer);
    endpoint.close();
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

function noReplyText(dest: string): string {
  const seconds = TIMEOUT_MS / 1000;
  return `no reply from ${dest} within ${seconds} s: its gyre up shows whether it crashed`;
}

/**
 * Pings a node, and resolves when it answers. Nodes of earlier Gyre versions
 * don't answer pings, so this also requests the node's presence.
 */
function pingNode(
  { client }: Connection,
  subjects: Subjects,
  endpoint: Endpoint,
  dest: string,
): Promise<void> {
  return new Promise((resolve, reject) => {
    endpoint.ping(dest).then(resolve, reject);
    // A failure of this request proves nothing, because the ping may still succeed.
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
 * Formats the body of a reply as a line, such as `read_ok value=1`.
 */
export function showReply(
  { type, code, text, msg_id: _id, in_reply_to: _request, ...fields }: Body,
): string {
  if (type === "error") return `error ${code}: ${text}`;
  const shown = Object.entries({ code, text, ...fields })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [type, ...shown].join(" ");
}
