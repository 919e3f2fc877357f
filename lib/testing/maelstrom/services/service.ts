/** The interface of the services that Maelstrom offers to nodes, such as `lin-kv`. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Message } from "../../../core/rpc/message.ts";

/** A service: answers one request at a time. */
export interface Service {
  /**
   * Handles a request. The service may keep or change the request, and may reply with
   * its own data. It must be synchronous: a promise causes a `TypeError`.
   *
   * @returns The reply's body, without its ids; `undefined` to send no reply.
   */
  handle(request: Message): SendBody | undefined;
}
