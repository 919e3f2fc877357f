/** Serves Maelstrom's key-value stores and timestamps on NATS. */
import { maelstromServices, type Service } from "../maelstrom/services.ts";
import { decode, type Message } from "../rpc/message.ts";
import { Random } from "../util/random.ts";
import type { Connection } from "./connection.ts";
import { Endpoint } from "./endpoint.ts";
import type { Subjects } from "./subjects.ts";

/**
 * Answers requests to `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. Their data is lost
 * when the connection closes.
 *
 * @param connection The connection to the server.
 * @param subjects The cluster's subjects.
 * @param isMuted Returns whether to ignore requests, because another process answers them.
 * @returns The services' names.
 */
export async function serveServices(
  connection: Connection,
  subjects: Subjects,
  isMuted: () => boolean,
): Promise<string[]> {
  const random = new Random(Math.floor(Math.random() * 2 ** 32), "services");
  const services = Object.entries(maelstromServices(random));
  await Promise.all(services.map(([name, service]) => {
    const endpoint = new Endpoint(connection, subjects, name, (line) => {
      if (isMuted()) return;
      const reply = answer(name, service, line);
      if (reply === undefined) return;
      const recipient = { dest: reply.dest, msgId: undefined };
      endpoint.send(JSON.stringify(reply), recipient);
    });
    return endpoint.open();
  }));
  return services.map(([name]) => name);
}

/** Returns the reply to a request; `undefined` if it gets none. */
function answer(
  name: string,
  service: Service,
  line: string,
): Message | undefined {
  let request: Message;
  try {
    request = decode(line);
  } catch {
    return undefined; // as Maelstrom's services, which answer no invalid requests
  }
  const { src, body: { msg_id } } = request;
  const body = service.handle(request);
  if (body === undefined || msg_id === undefined) return undefined;
  return { src: name, dest: src, body: { ...body, in_reply_to: msg_id } };
}
