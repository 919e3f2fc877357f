/** The links of the network. */
import type { Cut, Frame } from "../frame.ts";

/** The maximum number of nodes with lines between them. More lines would hide everything. */
export const MOST_LINKED = 9;

/** The line between two nodes. */
export interface Link {
  a: string;
  b: string;
  /** Whether messages from `a` to `b`, and from `b` to `a`, are lost. */
  cut: readonly [there: boolean, back: boolean];
}

/**
 * Returns one line for each pair of nodes.
 *
 * @param isApart Whether the groups of a partition are apart. There are no lines between them.
 */
export function linksOf(
  { nodes, cuts }: Pick<Frame, "nodes" | "cuts">,
  isApart: boolean,
): Link[] {
  if (nodes.length > MOST_LINKED) return [];
  const groups = isApart ? groupsOf({ nodes, cuts }) : [];
  const key = ({ src, dest }: Cut) => `${src} ${dest}`;
  const cut = new Set(cuts.map(key));
  return nodes.flatMap(({ id: a }, i) =>
    nodes.slice(i + 1).map(({ id: b }): Link => ({
      a,
      b,
      cut: [
        cut.has(key({ src: a, dest: b })),
        cut.has(key({ src: b, dest: a })),
      ],
    }))
  ).filter(({ a, b }) =>
    groups.length === 0 ||
    groups.some((group) => group.includes(a) && group.includes(b))
  );
}

/** Returns the nodes that can reach each other, also through others. */
export function groupsOf(
  { nodes, cuts }: Pick<Frame, "nodes" | "cuts">,
): string[][] {
  if (cuts.length === 0) return [];
  const cut = new Set(cuts.map(({ src, dest }) => `${src} ${dest}`));
  let groups: string[][] = [];
  for (const { id } of nodes) {
    const isNear = (group: string[]) =>
      group.some((one) => !cut.has(`${one} ${id}`) || !cut.has(`${id} ${one}`));
    const near = groups.filter(isNear);
    groups = groups.filter((group) => !near.includes(group));
    groups.push([...near.flat(), id]);
  }
  const order = nodes.map(({ id }) => id);
  const first = ([id]: string[]) => order.indexOf(id!);
  return groups
    .map((group) => order.filter((id) => group.includes(id)))
    .sort((a, b) => first(a) - first(b));
}

/**
 * Returns the groups, if the cut links divide the nodes. Otherwise empty. Links
 * inside a group may be cut, too. The groups keep their order, and so their names,
 * when the user moves a node.
 *
 * @param frame The nodes, the cut links and the latest partition.
 */
export function partitionOf(
  frame: Pick<Frame, "nodes" | "cuts" | "partition">,
): readonly (readonly string[])[] {
  const found = groupsOf(frame);
  if (found.length < 2) return [];
  const key = (groups: readonly (readonly string[])[]) =>
    groups.map((group) => [...group].sort().join()).sort().join(" ");
  const { partition: made = [] } = frame;
  return key(made) === key(found) ? made : found;
}
