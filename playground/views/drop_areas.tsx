/** The areas where a dragged node can be dropped. */
import type { VNode } from "preact";
import type { Area } from "./around_nodes.ts";
import type { Point } from "./geometry.ts";
import { GROUP_NAMES, groupOf } from "./groups.ts";
import { dragged, layout, things } from "./stage.ts";

/** The part of the picture in which a dropped node leaves the others, if there are no groups yet. */
const OUTSIDE = 0.22;

/** Returns the areas in the order of their groups. */
function dropAreas(): readonly Area[] {
  const { areas, width } = layout.value;
  if (areas.length > 0) return areas;
  const outside = width * OUTSIDE;
  return [
    { x: 0, width: width - outside },
    { x: width - outside, width: outside },
  ];
}

/** Returns the number of the group at a position, if the dragged node isn't in it. */
export function areaAt({ x }: Point): number | undefined {
  const id = dragged.value?.id;
  if (id === undefined || things.value.nodes.length < 2) return undefined;
  const areas = dropAreas();
  const found = areas.findIndex((area) => x < area.x + area.width);
  const target = found === -1 ? areas.length - 1 : found;
  const currentGroup = groupOf(id) ?? GROUP_NAMES[0];
  return GROUP_NAMES[target] === currentGroup ? undefined : target;
}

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
