/** The columns of a sequence diagram. */
import { SERVICES } from "../../../core/node/services.ts";
import { isClient } from "../../../testing/explain/messages/message.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";

/** With more lanes, all clients share one. */
const MAX_LANES = 6;
const CLIENTS = "clients";

export class Lanes {
  /** Clients come first, and services last. */
  readonly names: readonly string[];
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

function rankOf(id: string): number {
  if (isClient(id)) return 0;
  return SERVICES.has(id) ? 2 : 1;
}
