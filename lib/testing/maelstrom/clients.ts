/** Ids of Maelstrom's clients. */

/** The prefix of the ids of the clients that set nodes up, with `init` and `topology`. */
export const SET_UP_CLIENT = "c0";

/**
 * Whether an id belongs to a client that sets nodes up, such as "c0" or "c02".
 * Clients of the workload are numbered from "c1".
 */
export function isSetUpClient(id: string): boolean {
  return id.startsWith(SET_UP_CLIENT);
}
