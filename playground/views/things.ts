/** The nodes, clients and services of a network, and which of them belong together. */

/** The objects of the network. */
export interface Things {
  nodes: readonly string[];
  clients: readonly string[];
  /** The nodes of the clients that the user has added, by client. */
  homes?: Readonly<Record<string, string>>;
  services: readonly string[];
  /** The nodes of each group of a partition. Empty if there is none. */
  groups: readonly (readonly string[])[];
}

/** Returns the workload's only client. Clients that the user has added don't count. */
export function onlyClient(
  { clients, homes = {} }: Pick<Things, "clients" | "homes">,
): string | undefined {
  const ofWorkload = clients.filter((id) => !(id in homes));
  return ofWorkload.length === 1 ? ofWorkload[0] : undefined;
}

/** Returns the client that is in the middle of the nodes, if one is. */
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
  return homes[client] ?? nodes[(Number(client.slice(1)) - 1) % nodes.length];
}
