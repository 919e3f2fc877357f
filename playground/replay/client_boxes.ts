/**
 * Groups the clients of a recording into the boxes that the picture shows. A
 * test replaces a client after each timeout, so all clients of a node share one
 * box.
 */
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import type { Flying } from "../frame.ts";

/** Maps clients to boxes. The id of a box is the id of its first client. */
export class ClientBoxes {
  /** The node of each box. */
  readonly homes: Record<string, string> = {};
  /** The box of each client. */
  readonly #boxes = new Map<string, string>();
  /** The requests from each box, in the order of time. */
  readonly #requests = new Map<string, Flying[]>();

  /**
   * Records a client's request. A new client gets the box at the node that it
   * asks.
   */
  addRequest(request: Flying): void {
    const { src: client, dest: node } = request;
    const box = getOrInsert(
      this.#boxes,
      client,
      () => this.#boxAt(node) ?? client,
    );
    this.homes[box] ??= node;
    getOrInsert(this.#requests, box, () => []).push(request);
  }

  #boxAt(node: string): string | undefined {
    return Object.keys(this.homes).find((box) => this.homes[box] === node);
  }

  /**
   * Returns a copy of a message in which a client's id is replaced with the id
   * of its box.
   */
  redirect<T extends Pick<Flying, "src" | "dest">>(message: T): T {
    const { src, dest } = message;
    return {
      ...message,
      src: this.#boxes.get(src) ?? src,
      dest: this.#boxes.get(dest) ?? dest,
    };
  }

  /** Returns the client that has sent the latest request from each box. */
  sendersAt(nowMs: number): Record<string, string | undefined> {
    const senders: Record<string, string | undefined> = {};
    for (const [box, requests] of this.#requests) {
      senders[box] = requests.findLast(({ sentMs }) => sentMs <= nowMs)?.src;
    }
    return senders;
  }
}
