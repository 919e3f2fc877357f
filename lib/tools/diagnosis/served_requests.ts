/** Completes a timeline with the requests for which its nodes called a service. */
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import {
  createServingTest,
  isSentWhileOpen,
} from "../../testing/causes/messages/serving.ts";
import type { Case } from "./case.ts";
import { messageAt } from "./message_at.ts";
import { findBackgroundTypes } from "./owners.ts";

/** The largest number of requests that are added to a timeline. */
const MAX_ADDED = 4;

/**
 * Returns the numbers of the missing requests. If a call may serve several
 * requests, all of them are added, or none if they are too many.
 *
 * @param shown The numbers of the timeline's messages, by importance.
 */
export function findServedRequests(
  shown: ReadonlySet<number>,
  { table }: Pick<Case, "table">,
): number[] {
  const calls = [...shown].map((m) => messageAt(table, m))
    .filter(({ dest }) => table.roleOf(dest) === "service");
  if (calls.length === 0) return [];
  const backgroundTypes = findBackgroundTypes(table);
  const listServed = (call: TracedMessage) =>
    table.messages.filter((request) =>
      isSentWhileOpen(call, request) && table.isRequest(request) &&
      createServingTest(request, table)(call)
    ).map(({ m }) => m);
  // A call without any shown request needs one most.
  const hasShown = (requests: readonly number[]) =>
    Number(requests.some((m) => shown.has(m)));
  const candidates = calls
    .filter(({ body }) => !backgroundTypes.has(body.type))
    .map(listServed)
    .sort((a, b) => hasShown(a) - hasShown(b));
  let added = new Set<number>();
  for (const requests of candidates) {
    const missing = requests.filter((m) => !shown.has(m));
    const extended = new Set([...added, ...missing]);
    if (extended.size <= MAX_ADDED) added = extended;
  }
  return [...added];
}
