/**
 * Sends the requests of RPCs. A program may override `Node.send` to see all its
 * messages, and may then drop, delay, repeat or change a request. So the request
 * carries its id through the override, on a ticket.
 */
import { mistakesOf } from "../../util/mistakes.ts";
import type { SendBody } from "./handler.ts";
import type { Identity } from "./init.ts";
import { type Sender, withId } from "./sender.ts";

export interface RpcSenderParts {
  node: { send(dest: string, body: SendBody): void };
  isSendOverridden: () => boolean;
  identity: Identity;
  sender: Sender;
}

interface Ticket {
  readonly id: number;
  /** The only node that may reply; `undefined` if any may. */
  readonly replier: string | undefined;
  /** A void ticket's RPC has failed, and another message may have its id. */
  state: "unused" | "used" | "void";
  /** Whether a body without the ticket was taken for the request. */
  wasGuessed?: true;
}

type Ticketed = SendBody & { [key: symbol]: Ticket | undefined };

/** The warning if the real request follows a message that was taken for it. */
const WRONG_GUESS =
  "an override of send has sent another message ahead of an RPC's request, so the RPC may get the reply to that message: pass the request on first";

export class RpcSender {
  readonly #parts: RpcSenderParts;
  /** The ticket's key in a body. A spread copies it, and JSON leaves it out. */
  readonly #key = Symbol("RPC");
  /** The ticket of the request that the override is working on right now. */
  #current: Ticket | undefined;
  #latestId: number | undefined;

  constructor(parts: RpcSenderParts) {
    this.#parts = parts;
  }

  /** The id of the latest RPC that was sent; `undefined` after an override has thrown. */
  get latestId(): number | undefined {
    return this.#latestId;
  }

  /** Sends a request. If that throws before it has left, its id is free again. */
  send(id: number, dest: string, body: SendBody, mayForward = false): void {
    const { isSendOverridden, identity, sender } = this.#parts;
    if (isSendOverridden()) {
      const replier = mayForward ? undefined : dest;
      this.#callOverride(dest, body, { id, replier, state: "unused" });
    } else {
      sender.writeOrReleaseId(identity.nodeId, dest, withId(body, id), id);
    }
    this.#latestId = id;
  }

  #callOverride(dest: string, body: SendBody, ticket: Ticket): void {
    const outer = this.#current;
    this.#current = ticket;
    try {
      this.#parts.node.send(dest, { ...body, [this.#key]: ticket });
    } catch (error) {
      this.#latestId = undefined; // the override may have sent an RPC of its own
      if (ticket.state === "unused") {
        ticket.state = "void";
        this.#parts.sender.release(ticket.id);
      }
      throw error;
    } finally {
      this.#current = outer;
    }
  }

  /**
   * Sends a body of `Node.send` if it is a request that an override passes on.
   *
   * @returns The RPC's id; `undefined` for any other body.
   */
  sendPassedOn(dest: string, body: SendBody): number | undefined {
    const carried = (body as Ticketed)[this.#key];
    const ticket = carried ?? this.#guessTicket(dest);
    if (ticket === undefined || ticket.state === "void") return undefined;
    if (carried?.wasGuessed) {
      mistakesOf(this.#parts.node).warn(WRONG_GUESS, WRONG_GUESS);
    }
    const { identity, sender } = this.#parts;
    const { id, state: previousState } = ticket;
    ticket.state = "used"; // first, because a transport may deliver at once
    try {
      sender.write(identity.nodeId, dest, withId(body, id));
    } catch (error) {
      ticket.state = previousState;
      throw error;
    }
    return id;
  }

  /**
   * An override that builds a new body loses the ticket. Its first message to the
   * RPC's destination then counts as the request, if it sends that at once.
   */
  #guessTicket(dest: string): Ticket | undefined {
    const ticket = this.#current;
    if (ticket?.state !== "unused") return undefined;
    if (ticket.replier !== undefined && ticket.replier !== dest) {
      return undefined;
    }
    ticket.wasGuessed = true;
    return ticket;
  }
}
