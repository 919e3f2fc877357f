/**
 * Chooses the lanes of a diagram: a vertical line for each client, node and
 * service.
 */
import { show } from "../../core/rpc/message.ts";
import { OptionError } from "../util/option_error.ts";
import { isClient } from "../causes/messages/message.ts";
import { isSetUpClient } from "../maelstrom/clients.ts";
import type { KnownEvent } from "../trace/known_event.ts";

/** The x coordinate of each lane, by the id of its client, node or service. */
export type Lanes = ReadonlyMap<string, number>;

/**
 * Returns the lanes' ids from left to right: clients, nodes, and then services
 * and unknown receivers. The clients that only initialize nodes get no lane.
 *
 * @param wantedIds The ids to keep, in any order. By default, all are kept.
 * @throws {OptionError} A wanted id is not in the trace, or belongs to a client
 *   that only initializes nodes.
 */
export function chooseLanes(
  events: readonly KnownEvent[],
  wantedIds: readonly string[] | undefined,
): string[] {
  const ids = listParticipants(events);
  if (!wantedIds) return ids;
  const unknownId = wantedIds.find((id) => !ids.includes(id));
  if (unknownId !== undefined) {
    throw new OptionError(
      "lanes",
      `has ${show(unknownId)}, but in the trace are ${ids.join(", ")}`,
    );
  }
  return ids.filter((id) => wantedIds.includes(id));
}

function listParticipants(events: readonly KnownEvent[]): string[] {
  const nodes = new Set<string>();
  const addresses = new Set<string>();
  for (const event of events) {
    if (event.e === "start") nodes.add(event.node);
    if (event.e === "send") addresses.add(event.src).add(event.dest);
  }
  const nonNodeIds = [...addresses].filter((id) =>
    !nodes.has(id) && !isSetUpClient(id)
  );
  return [
    ...nonNodeIds.filter(isClient).sort(compareIds),
    ...[...nodes].sort(compareIds),
    ...nonNodeIds.filter((id) => !isClient(id)).sort(),
  ];
}

/** Orders ids that share a prefix numerically, so that "n2" precedes "n10". */
function compareIds(a: string, b: string): number {
  if (a.length !== b.length) return a.length - b.length;
  return a < b ? -1 : 1;
}
