/**
 * The "things" that the picture of the network shows, which are its nodes,
 * clients and services, and the rules for where clients belong.
 */

/** The objects of the network. */
export interface Things {
  nodes: readonly string[];
  clients: readonly string[];
  /**
   * The node beside which each client that the user has added is drawn, by
   * client.
   */
  homes?: Readonly<Record<string, string>>;
  services: readonly string[];
  /** The nodes of each group of a partition. Empty if there is no partition. */
  groups: readonly (readonly string[])[];
}

/**
 * Returns the workload's client if it has exactly one. Clients that the user
 * has added don't count.
 */
export function onlyClient(
  { clients, homes = {} }: Pick<Things, "clients" | "homes">,
): string | undefined {
  const ofWorkload = clients.filter((id) => !(id in homes));
  return ofWorkload.length === 1 ? ofWorkload[0] : undefined;
}

/** Returns the client to draw in the middle of the nodes, if any. */
export function centralClient(things: Things): string | undefined {
  const isMiddleFree = things.services.length === 0 && things.nodes.length > 1;
  return isMiddleFree ? onlyClient(things) : undefined;
}

/** Returns the node that a client is next to. By default, c1 has the first node, c2 the second, and so on. */
export function homeOf(
  client: string,
  nodes: readonly string[],
  homes: Readonly<Record<string, string>>,
): string | undefined {
  const clientIndex = Number(client.slice("c".length)) - 1;
  return homes[client] ?? nodes[clientIndex % nodes.length];
}
