/** The links of the network, and the groups into which cut links divide it. */
import type { Cut, Frame } from "../frame.ts";
import { pairs } from "./geometry.ts";

/** The maximum number of nodes with lines between them. More lines would hide everything. */
export const MAX_LINKED = 9;

/** The line between two nodes. */
export interface Link {
  a: string;
  b: string;
  /** Whether messages from `a` to `b`, and from `b` to `a`, are lost. */
  cut: readonly [there: boolean, back: boolean];
}

type Network = Pick<Frame, "nodes" | "cuts">;
type Groups = readonly (readonly string[])[];

/** Returns a function that says whether messages from one node to another are lost. */
export function createCutTest(
  cuts: readonly Cut[],
): (src: string, dest: string) => boolean {
  const keys = new Set(cuts.map(({ src, dest }) => `${src} ${dest}`));
  return (src, dest) => keys.has(`${src} ${dest}`);
}

/**
 * Returns one link for each pair of nodes, or none if there are too many nodes.
 *
 * @param isApart Whether the groups of a partition are drawn apart. If so,
 * there are no links between groups.
 */
export function linksOf(network: Network, isApart: boolean): Link[] {
  if (network.nodes.length > MAX_LINKED) return [];
  const isCut = createCutTest(network.cuts);
  const links = pairs(network.nodes.map(({ id }) => id))
    .map(([a, b]): Link => ({ a, b, cut: [isCut(a, b), isCut(b, a)] }));
  const groups = isApart ? findConnectedGroups(network) : [];
  if (groups.length === 0) return links;
  return links.filter(({ a, b }) => areInOneGroup(groups, a, b));
}

/** Whether two nodes belong to the same group. */
export function areInOneGroup(groups: Groups, a: string, b: string): boolean {
  return groups.some((group) => group.includes(a) && group.includes(b));
}

/**
 * Returns the connected groups of nodes, in the order of the nodes. Two nodes
 * count as connected if messages pass in at least one direction, directly or
 * through other nodes. The result is empty if no link is cut.
 */
export function findConnectedGroups({ nodes, cuts }: Network): string[][] {
  if (cuts.length === 0) return [];
  const isCut = createCutTest(cuts);
  const ids = nodes.map(({ id }) => id);
  const groups: string[][] = [];
  for (const first of ids) {
    if (groups.some((group) => group.includes(first))) continue;
    // Iterating over a set also visits the members that the loop adds.
    const members = new Set([first]);
    for (const member of members) {
      for (const id of ids) {
        if (!isCut(member, id) || !isCut(id, member)) members.add(id);
      }
    }
    groups.push(ids.filter((id) => members.has(id)));
  }
  return groups;
}

/**
 * Returns the groups of the current partition, or an empty list if the cut
 * links don't divide the nodes. If the groups are those of the user's latest
 * partition, they keep the user's order, so that their names stay the same when
 * a node is moved.
 */
export function partitionOf(frame: Network & Pick<Frame, "partition">): Groups {
  const connected = findConnectedGroups(frame);
  if (connected.length < 2) return [];
  const { partition: chosenByUser = [] } = frame;
  return orderlessKey(chosenByUser) === orderlessKey(connected)
    ? chosenByUser
    : connected;
}

/** Returns a key that is equal for the same groups in any order. */
function orderlessKey(groups: Groups): string {
  return groups.map((group) => group.toSorted().join()).sort().join(" ");
}
