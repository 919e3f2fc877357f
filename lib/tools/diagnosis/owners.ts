/** Decides for which operation a node has called a peer or a service. */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import type { Links } from "../../testing/explain/messages/links.ts";
import { REACTION_MS } from "../../testing/explain/messages/timing.ts";
import type { TracedMessage } from "../../testing/explain/messages/message.ts";

export type Owners = ReadonlyMap<TracedMessage, HistoryEntry>;

/** Returns the calls whose operation is certain, as the README defines it. */
export function ownersOf(table: Links): Owners {
  const owners = new Map<TracedMessage, HistoryEntry>();
  const backgroundTypes = new Set<string>();
  const open = new Map<string, Set<TracedMessage>>();
  for (const message of table.messages) {
    const { src, dest, body, sentMs, arrivals } = message;
    const [request, other] = open.get(src) ?? [];
    const input = table.at(message.after);
    const answered = table.at(message.request);
    if (answered) open.get(src)?.delete(answered);
    else if (!request) {
      if (table.roleOf(src) === "node") backgroundTypes.add(body.type);
    } else if (!other && input && sentMs <= input.arrivedMs + REACTION_MS) {
      const entry = table.operationOf(request);
      const previous = table.at(input.request);
      const follows = previous
        ? owners.get(previous) === entry
        : input === request;
      if (entry && follows) owners.set(message, entry);
    }
    if (arrivals > 0 && table.isRequest(message)) {
      open.set(dest, (open.get(dest) ?? new Set()).add(message));
    }
  }
  return new Map(
    [...owners].filter(([{ body }]) => !backgroundTypes.has(body.type)),
  );
}

export function callsOf(entry: HistoryEntry, owners: Owners): TracedMessage[] {
  return [...owners.keys()].filter((call) => owners.get(call) === entry);
}
