/** Moves nodes between the groups of a partition. */
import { groups, moved } from "../views/groups.ts";
import { words } from "./model.ts";
import { intervene } from "./intervene.ts";

/**
 * Moves a node to another group. Links inside a group stay cut if the user has cut
 * only them.
 *
 * @param to The number of its new group. A new number adds a group.
 */
export function regroup(node: string, to: number): Promise<void> {
  // Each move starts from the groups that the one before has left.
  return last = last.then(() => move(node, to));
}

let last = Promise.resolve();

async function move(node: string, to: number): Promise<void> {
  const now = groups.value;
  const next = moved(node, to);
  const areTogether = (
    groups: readonly (readonly string[])[],
    ids: readonly string[],
  ) =>
    groups.length === 0 ||
    groups.some((group) => ids.every((id) => group.includes(id)));
  const cuts = (words.value?.cuts ?? []).filter(({ src, dest }) =>
    areTogether(now, [src, dest]) && areTogether(next, [src, dest])
  );
  await intervene({ kind: "partition", groups: next });
  for (const { src, dest } of cuts) {
    const isBoth = cuts.some((one) => one.src === dest && one.dest === src);
    if (isBoth && src > dest) continue;
    await intervene({
      kind: "cut",
      src,
      dest,
      ...isBoth ? {} : { oneWay: true },
    });
  }
}
