/**
 * Ids of members and clusters. A cluster's id is derived from its founders: the
 * members of its initial configuration.
 */
import { Random } from "../../util/random.ts";
import { type Member, memberOf, serverOf } from "./messages.ts";

/** The size of a random name. A weak generator may supply fewer bits of entropy. */
const NAME_BITS = 48;

/** Returns a random base-36 name that is unique with high probability. */
export function uniqueName(random: () => number): string {
  return Math.ceil(random() * 2 ** NAME_BITS).toString(36);
}

/**
 * Returns the member id of a server's first incarnation, such as "n1/0". Only
 * under Maelstrom can a process know that it is the first. Every other process
 * picks a random incarnation.
 */
export function firstMemberOf(server: string): Member {
  return memberOf(server, "0");
}

/**
 * Derives the cluster id that Raft messages carry.
 *
 * @returns `undefined` if all founders are first incarnations, as under
 * Maelstrom. Such a cluster has no id.
 */
export function clusterIdOf(founders: readonly Member[]): string | undefined {
  const isFirstMember = (member: Member) =>
    member === firstMemberOf(serverOf(member));
  if (founders.every(isFirstMember)) return undefined;
  // The seeded generator serves as a hash, so all nodes compute the same id.
  const random = new Random(0, founders.join());
  return uniqueName(() => random.fraction());
}

/**
 * Returns the cluster name shown to operators: the id, or "0" for a cluster
 * without an id.
 */
export function clusterNameOf(clusterId: string | undefined): string {
  return clusterId ?? "0";
}
