/** Completes a timeline with the requests for which its nodes called a service. */
import {
  isClient,
  isStore,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { guessKeyName } from "../../testing/causes/messages/relevance.ts";
import {
  hasKey,
  isSentWhileOpen,
} from "../../testing/causes/messages/serving.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { messageAt } from "./message_at.ts";
import { findBackgroundTypes } from "./owners.ts";

/** So many more requests fit into a timeline. A call may add more only if it would have none. */
const MAX_ADDED = 4;

/**
 * Returns the numbers of the missing requests. If a call may serve several
 * requests, all of them are added, or none if they are too many.
 *
 * @param shown The numbers of the timeline's messages, by importance.
 */
export function findServedRequests(
  shown: ReadonlySet<number>,
  table: MessageTable,
): number[] {
  const calls = [...shown].map((m) => messageAt(table, m))
    .filter(({ dest }) => table.roleOf(dest) === "service");
  if (calls.length === 0) return [];
  const backgroundTypes = findBackgroundTypes(table);
  const added = new Set<number>();
  for (const call of calls) {
    if (backgroundTypes.has(call.body.type)) continue;
    const requests = listServedRequests(call, table).map(({ m }) => m);
    const missing = requests.filter((m) => !shown.has(m) && !added.has(m));
    const hasNoRequest = missing.length === requests.length;
    const room = hasNoRequest ? MAX_ADDED : MAX_ADDED - added.size;
    if (missing.length <= room) missing.forEach((m) => added.add(m));
  }
  return [...added];
}

/** Returns the open requests of a call's node. If a client's request has the call's key, those without it are left out. */
function listServedRequests(
  call: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  const open = table.messages.filter((request) =>
    isSentWhileOpen(call, request) && table.isRequest(request)
  );
  const name = isStore(call.dest) ? guessKeyName(call) : undefined;
  if (name === undefined) return open;
  const withKey = open.filter((request) => hasKey(request, name));
  return withKey.some(({ src }) => isClient(src)) ? withKey : open;
}
