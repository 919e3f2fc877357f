/**
 * The areas into which the user can drop a dragged node, to move it to another
 * group of a partition.
 */
import type { VNode } from "preact";
import type { Area } from "./placed_nodes.ts";
import type { Point } from "./geometry.ts";
import { GROUP_NAMES, groupOf } from "./groups.ts";
import { dragged, layout, things } from "./stage.ts";

/**
 * Without a partition, this fraction of the width, on the right, is the area
 * that cuts a dropped node off.
 */
const CUT_OFF_SHARE = 0.22;

/** Returns the areas in the order of their groups. */
function dropAreas(): readonly Area[] {
  const { areas, width } = layout.value;
  if (areas.length > 0) return areas;
  const outside = width * CUT_OFF_SHARE;
  return [
    { x: 0, width: width - outside },
    { x: width - outside, width: outside },
  ];
}

/**
 * Returns the index of the group at a position, or `undefined` if dropping the
 * dragged node there would change nothing.
 */
export function areaAt({ x }: Point): number | undefined {
  const id = dragged.value?.id;
  if (id === undefined || things.value.nodes.length < 2) return undefined;
  const areas = dropAreas();
  const index = areas.findIndex((area) => x < area.x + area.width);
  const target = index === -1 ? areas.length - 1 : index;
  const currentGroup = groupOf(id) ?? GROUP_NAMES[0];
  return GROUP_NAMES[target] === currentGroup ? undefined : target;
}

/** Shows the areas during a drag, and highlights the area under the node. */
export function DropAreas(): VNode | null {
  const node = dragged.value;
  if (node === undefined) return null;
  const target = areaAt(node.at);
  return (
    <div class="areas" aria-hidden="true">
      {dropAreas().map(({ x, width }, index) => (
        <div
          key={index}
          class={index === target ? "over" : ""}
          style={{ left: `${x}px`, width: `${width}px` }}
        >
          {areaLabel(index, node.id)}
        </div>
      ))}
    </div>
  );
}

function areaLabel(index: number, draggedId: string): string {
  if (layout.value.areas.length > 0) return `Group ${GROUP_NAMES[index]}`;
  return index === 0 ? "" : `Drop here to cut ${draggedId} off`;
}
