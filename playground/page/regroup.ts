/** Moves nodes between the groups of a partition. */
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Cut } from "../frame.ts";
import { groups, groupsAfterMove } from "../views/groups.ts";
import { intervene } from "./intervene.ts";
import { textFrame } from "./model.ts";

type Groups = readonly (readonly string[])[];

let lastMove = Promise.resolve();

/**
 * Moves a node to another group. Single links that the user has cut inside a
 * group stay cut.
 *
 * @param to The index of the node's new group. An unused index adds a group.
 */
export function regroup(node: string, to: number): Promise<void> {
  // Queue the moves, because each starts from the groups that the previous move
  // has left.
  lastMove = lastMove.then(() => move(node, to));
  return lastMove;
}

async function move(node: string, to: number): Promise<void> {
  const before = groups.value;
  const after = groupsAfterMove(node, to);
  const cuts = (textFrame.value?.cuts ?? []).filter((cut) =>
    isInsideGroup(cut, before) && isInsideGroup(cut, after)
  );
  // A partition restores all links inside its groups, so cut those links again.
  await intervene({ kind: "partition", groups: after });
  for (const action of toActions(cuts)) await intervene(action);
}

function isInsideGroup({ src, dest }: Cut, partition: Groups): boolean {
  return partition.length === 0 ||
    partition.some((group) => group.includes(src) && group.includes(dest));
}

/** Returns one action for each link, whether it is cut in one direction or in both. */
function toActions(cuts: readonly Cut[]): InterventionAction[] {
  return cuts.flatMap(({ src, dest }): InterventionAction[] => {
    const isTwoWay = cuts.some((cut) => cut.src === dest && cut.dest === src);
    if (!isTwoWay) return [{ kind: "cut", src, dest, oneWay: true }];
    // Both directions are in `cuts`, so only one of them yields the action.
    return src > dest ? [] : [{ kind: "cut", src, dest }];
  });
}
