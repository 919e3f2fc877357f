/** Serves Maelstrom's key-value stores and timestamps on NATS. */
import {
  maelstromServices,
  type Service,
} from "../../testing/maelstrom/services.ts";
import { keepsValue } from "../../core/rpc/exact_numbers.ts";
import { decodeForRouting, type Message } from "../../core/rpc/message.ts";
import { parseVerbatim } from "../../util/exact_json.ts";
import { Random } from "../../util/random.ts";
import type { Connection } from "../../protocols/nats/connection.ts";
import { Endpoint } from "../../protocols/nats/endpoint.ts";
import type { Subjects } from "../../protocols/nats/subjects.ts";

/**
 * Answers requests to `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. Their data is lost
 * when the connection closes.
 *
 * @param connection The connection to the server.
 * @param subjects The cluster's subjects.
 * @param admits Returns whether a message may reach a service.
 * @returns The services' names.
 */
export async function serveServices(
  connection: Connection,
  subjects: Subjects,
  admits: (line: string, endpoint: Endpoint) => boolean,
): Promise<string[]> {
  const random = new Random(Math.floor(Math.random() * 2 ** 32), "services");
  const services = Object.entries(maelstromServices(random));
  await Promise.all(services.map(([name, service]) => {
    const endpoint: Endpoint = new Endpoint(
      connection,
      subjects,
      name,
      (line) => {
        if (admits(line, endpoint)) answer(endpoint, service, line);
      },
    );
    return endpoint.open();
  }));
  return services.map(([name]) => name);
}

/** Answers a request. The endpoint drops an invalid one, as Maelstrom's services do. */
function answer(endpoint: Endpoint, service: Service, line: string): void {
  const { src, body: { msg_id } } = decodeForRouting(line);
  const body = service.handle(parseVerbatim(line, mayRespell) as Message);
  if (body === undefined || msg_id === undefined) return;
  endpoint.reply(src, { ...body, in_reply_to: msg_id });
}

/**
 * Nodes in other languages may store numbers that JavaScript would change. To them, and
 * to Maelstrom, 1.50 is 1.5, but 2.0 is not 2.
 */
function mayRespell(literal: string): boolean {
  return keepsValue(literal) && !Number.isInteger(Number(literal));
}
