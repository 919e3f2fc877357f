/** Ids of Maelstrom's clients. */

/**
 * The id prefix of the set-up clients, which send `init` and `topology` to the
 * nodes.
 */
export const SET_UP_CLIENT = "c0";

/**
 * Whether an id belongs to a client that sets nodes up, such as "c0" or "c02".
 * Clients of the workload are numbered from "c1".
 */
export function isSetUpClient(id: string): boolean {
  return id.startsWith(SET_UP_CLIENT);
}
