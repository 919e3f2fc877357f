/** The client that sends all requests of the set-up. */
import type { Message } from "../rpc/message.ts";
import type { TestNetwork } from "./network.ts";

/** Its id. Clients of the workload follow from "c1". */
export const SET_UP_ID = "c0";

/**
 * Sends the requests of several clients as one, "c0", with a `msg_id` of its own
 * for each. A {@linkcode SetUp} has clients such as "c00": programs that keep ids
 * as numbers would answer "c0".
 */
export class SetUpClient {
  readonly #network: Pick<TestNetwork, "send" | "clients">;
  /** The original requests: the first has the `msg_id` 1. */
  readonly #requests: Message[] = [];

  /**
   * Connects the client.
   *
   * @param network The network.
   * @param receive Gets the replies, addressed to the original clients.
   */
  constructor(
    network: Pick<TestNetwork, "send" | "clients">,
    receive: (reply: Message) => void,
  ) {
    this.#network = network;
    network.clients.set(SET_UP_ID, (reply) => {
      const { in_reply_to: id } = reply.body;
      // Programs may send it as a string, which Maelstrom ignores.
      const request = typeof id === "number"
        ? this.#requests[id - 1]
        : undefined;
      if (request === undefined) return;
      const in_reply_to = request.body.msg_id!;
      const body = { ...reply.body, in_reply_to };
      receive({ ...reply, dest: request.src, body });
    });
  }

  /**
   * Sends a request.
   *
   * @param request The request of any client.
   */
  send(request: Message): void {
    const msg_id = this.#requests.push(request);
    const body = { ...request.body, msg_id };
    this.#network.send({ ...request, src: SET_UP_ID, body });
  }
}
