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
export function cutTest(
  cuts: readonly Cut[],
): (src: string, dest: string) => boolean {
  const keys = new Set(cuts.map(({ src, dest }) => `${src} ${dest}`));
  return (src, dest) => keys.has(`${src} ${dest}`);
}

/**
 * Returns one line for each pair of nodes.
 *
 * @param isApart Whether the groups of a partition are apart. There are no lines between them.
 */
export function linksOf(network: Network, isApart: boolean): Link[] {
  if (network.nodes.length > MAX_LINKED) return [];
  const isCut = cutTest(network.cuts);
  const links = pairs(network.nodes.map(({ id }) => id))
    .map(([a, b]): Link => ({ a, b, cut: [isCut(a, b), isCut(b, a)] }));
  const groups = isApart ? groupsOf(network) : [];
  if (groups.length === 0) return links;
  return links.filter(({ a, b }) => areInOneGroup(groups, a, b));
}

export function areInOneGroup(groups: Groups, a: string, b: string): boolean {
  return groups.some((group) => group.includes(a) && group.includes(b));
}

/**
 * Returns the groups of nodes that can reach each other, also through others or in one
 * direction. They are in the order of the nodes. Empty if no link is cut.
 */
export function groupsOf({ nodes, cuts }: Network): string[][] {
  if (cuts.length === 0) return [];
  const isCut = cutTest(cuts);
  const ids = nodes.map(({ id }) => id);
  const groups: string[][] = [];
  for (const first of ids) {
    if (groups.some((group) => group.includes(first))) continue;
    // The loop also visits the members that it adds.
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
 * Returns the groups, if the cut links divide the nodes. Otherwise empty. Links
 * inside a group may be cut, too. The groups keep their order, and so their names,
 * when the user moves a node.
 *
 * @param frame The nodes, the cut links and the latest partition.
 */
export function partitionOf(frame: Network & Pick<Frame, "partition">): Groups {
  const found = groupsOf(frame);
  if (found.length < 2) return [];
  const { partition: made = [] } = frame;
  return orderlessKey(made) === orderlessKey(found) ? made : found;
}

function orderlessKey(groups: Groups): string {
  return groups.map((group) => group.toSorted().join()).sort().join(" ");
}
