/** Clients that wait so long that the picture marks them. */
import type { Frame, WaitingClient } from "../frame.ts";

/** The time after which a client is shown as waiting, in ms. */
const WAITS_MS = 400;

/** Returns a client's request, if it has waited that long. */
export function waitsLong(
  id: string,
  { waitingClients, nowMs }: Frame,
  longMs: number = WAITS_MS,
): WaitingClient | undefined {
  return waitingClients
    .find((client) => client.id === id && nowMs - client.sinceMs >= longMs);
}
