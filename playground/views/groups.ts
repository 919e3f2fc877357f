/** The groups of nodes in a partition. */
import { computed } from "@preact/signals";
import { words } from "../page/model.ts";
import { partitionOf } from "./links.ts";

/** The maximum number of groups that are drawn apart. */
export const MOST_GROUPS = 4;
/** The names of the groups. */
export const GROUP_NAMES = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** The groups in the order of their names. Empty if there is no partition. */
export const groups = computed(() =>
  words.value === undefined ? [] : partitionOf(words.value)
);

/** Returns the name of a node's group; `undefined` if there is no partition. */
export function groupOf(id: string): string | undefined {
  const at = groups.value.findIndex((group) => group.includes(id));
  return at === -1 ? undefined : GROUP_NAMES[at];
}

/**
 * Returns the groups after a node has moved.
 *
 * @param to The number of its new group. A new number adds a group.
 */
export function moved(node: string, to: number): string[][] {
  const nodes = words.value?.nodes.map(({ id }) => id) ?? [];
  const now = groups.value.length === 0 ? [nodes] : groups.value;
  const next = now.map((group) => group.filter((id) => id !== node));
  if (to >= next.length) next.push([]);
  next[Math.min(to, next.length - 1)]!.push(node);
  return next.map((group) => group.toSorted()).filter(({ length }) =>
    length > 0
  );
}
