/**
 * Finds the clients that have waited so long for a reply that the picture marks
 * them.
 */
import type { Frame, WaitingClient } from "../frame.ts";

/** The time after which a client is shown as waiting, in ms. */
const LONG_WAIT_MS = 400;

/**
 * Returns the pending request of the client `id` if it has waited for at least
 * `longMs`.
 */
export function findLongWait(
  id: string,
  { waitingClients, nowMs }: Frame,
  longMs: number = LONG_WAIT_MS,
): WaitingClient | undefined {
  return waitingClients
    .find((client) => client.id === id && nowMs - client.sinceMs >= longMs);
}
