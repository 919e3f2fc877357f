/** The identity of a cluster follows from its founders: the members of its initial configuration. */
import { Random } from "../../util/random.ts";
import { type Member, memberOf, serverOf } from "./messages.ts";

/** The size of a name, in bits. How many of them are random depends on the generator. */
const BITS = 48;

/** Returns a name that no other process chooses. */
export function uniqueName(random: () => number): string {
  return Math.ceil(random() * 2 ** BITS).toString(36);
}

/**
 * Returns the member id of a server's first process under Maelstrom. Only there does
 * a process know that it is the first. All others choose a random incarnation.
 */
export function firstMemberOf(server: string): Member {
  return memberOf(server, "0");
}

/**
 * Returns the id of a cluster, which all of its messages contain.
 *
 * @returns `undefined` if all founders are first members: such messages have no id.
 */
export function clusterIdOf(founders: readonly Member[]): string | undefined {
  const isFirstMember = (member: Member) =>
    member === firstMemberOf(serverOf(member));
  if (founders.every(isFirstMember)) return undefined;
  // The seeded generator serves as a hash, so all nodes compute the same id.
  const random = new Random(0, founders.join());
  return uniqueName(() => random.fraction());
}

/** Returns the name of a cluster for operators. Clusters of earlier versions have no id. */
export function clusterNameOf(clusterId: string | undefined): string {
  return clusterId ?? "0";
}
