/**
 * The groups into which a network partition divides the nodes. Nodes in
 * different groups can't reach each other.
 */
import { computed, type ReadonlySignal } from "@preact/signals";
import { textFrame } from "../page/model.ts";
import { partitionOf } from "./links.ts";
import type { Things } from "./things.ts";

/** The maximum number of groups that are drawn apart. */
export const MAX_GROUPS = 4;
/** The names of the groups, one letter each. */
export const GROUP_NAMES = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** The groups in the order of their names. Empty if there is no partition. */
export const groups: ReadonlySignal<Things["groups"]> = computed(() =>
  textFrame.value === undefined ? [] : partitionOf(textFrame.value)
);

/** Returns the name of a node's group; `undefined` if there is no partition. */
export function groupOf(id: string): string | undefined {
  const index = groups.value.findIndex((group) => group.includes(id));
  return index === -1 ? undefined : GROUP_NAMES[index];
}

/**
 * Returns the groups as they would be after moving a node.
 *
 * @param to The index of the node's new group. An unused index adds a group.
 */
export function groupsAfterMove(node: string, to: number): string[][] {
  const nodes = textFrame.value?.nodes.map(({ id }) => id) ?? [];
  const before = groups.value.length === 0 ? [nodes] : groups.value;
  const after = before.map((group) => group.filter((id) => id !== node));
  const target = after[to];
  if (target === undefined) after.push([node]);
  else target.push(node);
  return after
    .filter((group) => group.length > 0)
    .map((group) => group.toSorted());
}
