/**
 * Arranges the lanes of a sequence diagram. A lane is the column of one client,
 * node or service.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { isClient } from "../../../testing/causes/messages/message.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";

/** If a diagram would have more lanes than this, all clients share one lane. */
const MAX_LANES = 6;
const CLIENTS = "clients";

/** The lanes for the senders and receivers of some messages. */
export class Lanes {
  /**
   * The names of the lanes, from left to right: clients, nodes, and services.
   */
  readonly names: readonly string[];
  /** Whether all clients share one lane. */
  readonly sharesClients: boolean;

  constructor(arrows: readonly Pick<Arrow, "src" | "dest">[]) {
    const ids = [...new Set(arrows.flatMap(({ src, dest }) => [src, dest]))];
    ids.sort((a, b) =>
      rankOf(a) - rankOf(b) || a.localeCompare(b, "en", { numeric: true })
    );
    this.sharesClients = ids.length > MAX_LANES;
    this.names = [...new Set(ids.map((id) => this.#nameOf(id)))];
  }

  /** Returns the middle of the lane of a client, a node or a service, in % of the width. */
  xOf(id: string): number {
    return this.toPercent(this.names.indexOf(this.#nameOf(id)) + 0.5);
  }

  /** Converts a number of lanes to % of the width, with one decimal. */
  toPercent(lanes: number): number {
    return Math.round(1000 * lanes / this.names.length) / 10;
  }

  #nameOf(id: string): string {
    return this.sharesClients && isClient(id) ? CLIENTS : id;
  }
}

/**
 * Returns the sort key of a lane: 0 for a client, 1 for a node, and 2 for a
 * service.
 */
function rankOf(id: string): number {
  if (isClient(id)) return 0;
  return SERVICES.has(id) ? 2 : 1;
}
