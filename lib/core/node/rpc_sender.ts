/**
 * Sends the requests of RPCs. A program may override `Node.send` to intercept its
 * messages, and may drop, delay, repeat or change a request. To recognize the
 * request when the override forwards it, a ticket with the RPC's id is attached to
 * the body under a symbol key.
 */
import { mistakeLoggerOf } from "../../util/mistakes.ts";
import type { SendBody } from "./handler.ts";
import type { Identity } from "./init.ts";
import { type Sender, withMsgId } from "./sender.ts";

/** The parts of a node that an {@linkcode RpcSender} uses. */
export interface RpcSenderParts {
  node: { send(dest: string, body: SendBody): void };
  isSendOverridden: () => boolean;
  identity: Identity;
  sender: Sender;
}

/** Identifies an RPC's request while it passes through an override of `send`. */
interface Ticket {
  /** The RPC's `msg_id`. */
  readonly id: number;
  /** The only node that may reply; `undefined` if any may. */
  readonly expectedReplier: string | undefined;
  /**
   * A ticket is revoked if the override throws before using it. Its id may then
   * be reused.
   */
  state: "unused" | "used" | "revoked";
  /** Whether a body without the ticket was assumed to be the request. */
  wasGuessed?: true;
}

type TicketedBody = SendBody & { [key: symbol]: Ticket | undefined };

/** Logged if the real request is sent after another message was mistaken for it. */
const WRONG_GUESS_WARNING =
  "an override of send has sent another message ahead of an RPC's request, so the RPC may get the reply to that message: pass the request on first";

/** Sends RPC requests, through the override of `Node.send` if there is one. */
export class RpcSender {
  readonly #parts: RpcSenderParts;
  /** The ticket's key in a body. A spread copies it, and JSON leaves it out. */
  readonly #ticketKey = Symbol("RPC");
  /** The ticket of the request that the override is working on right now. */
  #currentTicket: Ticket | undefined;

  constructor(parts: RpcSenderParts) {
    this.#parts = parts;
  }

  /**
   * Sends a request. If an error is thrown before the request is sent, its id
   * is released.
   */
  send(id: number, dest: string, body: SendBody, mayForward: boolean): void {
    const { isSendOverridden, identity, sender } = this.#parts;
    if (isSendOverridden()) {
      const expectedReplier = mayForward ? undefined : dest;
      this.#callOverride(dest, body, { id, expectedReplier, state: "unused" });
    } else {
      sender.writeOrReleaseId(identity.nodeId, dest, withMsgId(body, id), id);
    }
  }

  #callOverride(dest: string, body: SendBody, ticket: Ticket): void {
    const outerTicket = this.#currentTicket; // set if the override itself started this RPC
    this.#currentTicket = ticket;
    try {
      this.#parts.node.send(dest, { ...body, [this.#ticketKey]: ticket });
    } catch (error) {
      if (ticket.state === "unused") {
        ticket.state = "revoked";
        this.#parts.sender.releaseMsgId(ticket.id);
      }
      throw error;
    } finally {
      this.#currentTicket = outerTicket;
    }
  }

  /**
   * Sends a body passed to `Node.send`, but only if it is an RPC request that an
   * override is forwarding.
   *
   * @returns The RPC's id; `undefined` for any other body.
   */
  sendIfRpcRequest(dest: string, body: SendBody): number | undefined {
    const attachedTicket = (body as TicketedBody)[this.#ticketKey];
    const ticket = attachedTicket ?? this.#claimTicketByGuess(dest);
    if (ticket === undefined || ticket.state === "revoked") return undefined;
    // This body carries the ticket, so the body that claimed it earlier was not
    // the request.
    const wasGuessWrong = attachedTicket?.wasGuessed;
    if (wasGuessWrong) {
      const key = WRONG_GUESS_WARNING; // the text never varies
      mistakeLoggerOf(this.#parts.node).warn(key, WRONG_GUESS_WARNING);
    }
    const { identity, sender } = this.#parts;
    const { id, state: previousState } = ticket;
    ticket.state = "used"; // set first, because a transport may deliver synchronously
    try {
      sender.write(identity.nodeId, dest, withMsgId(body, id));
    } catch (error) {
      ticket.state = previousState;
      throw error;
    }
    return id;
  }

  /**
   * Finds the ticket for a body that has none, and marks the ticket as guessed. An
   * override that builds a new body loses the ticket, so the first message that it
   * sends synchronously to the RPC's destination is assumed to be the request.
   * With `mayForward`, any destination qualifies.
   */
  #claimTicketByGuess(dest: string): Ticket | undefined {
    const ticket = this.#currentTicket;
    if (ticket?.state !== "unused") return undefined;
    if (!acceptsReplyFrom(ticket, dest)) return undefined;
    ticket.wasGuessed = true;
    return ticket;
  }
}

function acceptsReplyFrom(
  { expectedReplier }: Ticket,
  nodeId: string,
): boolean {
  return expectedReplier === undefined || expectedReplier === nodeId;
}
