/**
 * Decides for which client operation a node has called a peer or a service.
 * That operation is the owner of the call.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import type { Links } from "../../testing/causes/messages/links.ts";
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import { REACTION_MS } from "../../testing/causes/messages/timing.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/** Maps each call to the operation for which its node made it. */
export type Owners = ReadonlyMap<TracedMessage, HistoryEntry>;

/**
 * Returns the calls whose operation is certain. That requires three things:
 * - The operation's request is the only one that the node has not answered
 *   yet.
 * - The call is a reaction to that request, or to the reply to an earlier
 *   call for it.
 * - No node ever sends a call of that type in the background, that is,
 *   without an open request.
 */
export function findOwners(table: Links): Owners {
  const owners = new Map<TracedMessage, HistoryEntry>();
  const backgroundTypes = findBackgroundTypes(table);
  for (const [call, [request, secondRequest]] of withOpenRequests(table)) {
    if (!request || secondRequest) continue;
    const owner = findOwner(call, request, table, owners);
    if (owner) owners.set(call, owner);
  }
  return new Map(
    [...owners].filter(([{ body }]) => !backgroundTypes.has(body.type)),
  );
}

/** Returns the types of the calls that any node has sent without an open request. */
export function findBackgroundTypes(table: Links): Set<string> {
  const types = new Set<string>();
  for (const [{ src, body }, open] of withOpenRequests(table)) {
    if (open.size === 0 && table.roleOf(src) === "node") types.add(body.type);
  }
  return types;
}

/** Yields each message that is no reply, with the requests that its sender had not answered yet. */
function* withOpenRequests(
  table: Links,
): Generator<[TracedMessage, ReadonlySet<TracedMessage>]> {
  const openRequests = new Map<string, Set<TracedMessage>>();
  const openAt = (node: string) =>
    getOrInsert(openRequests, node, () => new Set());
  for (const message of table.messages) {
    const { src, dest, arrivals } = message;
    const answered = table.at(message.request);
    if (answered) openAt(src).delete(answered);
    else yield [message, openAt(src)];
    if (arrivals > 0 && table.isRequest(message)) openAt(dest).add(message);
  }
}

/** Returns the operation of a node's only open request, if `call` is the next step in serving it. */
function findOwner(
  call: TracedMessage,
  request: TracedMessage,
  table: Links,
  owners: Owners,
): HistoryEntry | undefined {
  const input = table.at(call.after);
  if (!input || call.sentMs > input.arrivedMs + REACTION_MS) return undefined;
  const operation = table.operationOf(request);
  const previousCall = table.at(input.request);
  const isNextStep = previousCall
    ? owners.get(previousCall) === operation
    : input === request;
  return isNextStep ? operation : undefined;
}

/** Returns the calls that certainly belong to an operation, in the order of their sending. */
export function listOwnedCalls(
  entry: HistoryEntry,
  owners: Owners,
): TracedMessage[] {
  return [...owners.keys()].filter((call) => owners.get(call) === entry);
}
