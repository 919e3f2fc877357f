/** A node in the network: a button with labels below it. */
import { useComputed } from "@preact/signals";
import type { VNode } from "preact";
import type { NodeView } from "../frame.ts";
import { warnings } from "../page/lesson.ts";
import { frame, recorded } from "../page/model.ts";
import { termColours } from "./colours.ts";
import { classNames } from "./elements.ts";
import { clamp, type Point } from "./geometry.ts";
import { groupOf } from "./groups.ts";
import { useDrag } from "./node_drag.ts";
import { type Label, nodeLabels } from "./node_labels.ts";
import { FINGER_RADIUS } from "./node_size.ts";
import { CALLBACK_PITCH, CROWN, TIMER_PITCH } from "./paint/nodes.ts";
import { palette } from "./palette.ts";
import { selectedNode } from "./selection.ts";
import { layout } from "./stage.ts";

/** Labels make room for this many rings at a time, so that they rarely move. */
const RINGS_PER_STEP = 2;
/** A node with a radius below this many px shows its name in small letters. */
const TINY_RADIUS = 14;
/** The gap between a node's rings and its labels, in px. */
const LABEL_GAP = 5;

/**
 * A node that the user can click or drag, with its labels. In a recording, the
 * node is only an image.
 */
export function NodeButton(
  { node, place }: { node: NodeView; place: Point },
): VNode {
  const { id, state } = node;
  const { nodeRadius, ringRoom } = layout.value;
  const labels = nodeLabels(node, {
    layout: layout.value,
    place,
    group: groupOf(id),
    isWrong: warnings.value.some((warning) => warning.id === id),
  });
  const ringsWidth = useRingsWidth(node);
  const handlers = useDrag(id, place);
  const spoken = new Set([id, state, ...labels.map(({ text }) => text)]);
  const attributes = {
    class: classNames({
      "thing node": true,
      tiny: nodeRadius < TINY_RADIUS,
      leader: isLeader(node),
    }),
    "aria-label": [...spoken].join(", "),
    style: {
      left: `${place.x}px`,
      top: `${place.y}px`,
      width: `${2 * nodeRadius}px`,
      height: `${2 * nodeRadius}px`,
      // Extend the touch target of a small node over its rings.
      "--reach": `${clamp(FINGER_RADIUS - nodeRadius, 0, ringRoom)}px`,
    },
  };
  return (
    <>
      {recorded.value ? <span role="img" {...attributes}>{id}</span> : (
        <button
          type="button"
          aria-pressed={selectedNode() === id}
          aria-haspopup="menu"
          {...attributes}
          {...handlers}
        >
          {id}
        </button>
      )}
      {labels.length > 0 && (
        <Labels
          labels={labels}
          term={node.term ?? 1}
          x={place.x}
          top={place.y + nodeRadius + ringsWidth + LABEL_GAP}
        />
      )}
    </>
  );
}

/** A node's labels, centred on `x`, and narrow enough to stay in the picture. */
function Labels({ labels, term, x, top }: {
  labels: readonly Label[];
  term: number;
  x: number;
  top: number;
}): VNode {
  const maxWidth = 2 * Math.min(x, layout.value.width - x);
  return (
    <span
      class="labels"
      aria-hidden="true"
      style={{ left: `${x}px`, top: `${top}px`, maxWidth: `${maxWidth}px` }}
    >
      {labels.map((label) => (
        <LabelLine key={label.text} label={label} term={term} />
      ))}
    </span>
  );
}

function LabelLine(
  { label: { text, kind }, term }: { label: Label; term: number },
): VNode {
  const color = termColours(term, palette.value).strong;
  return (
    <span class={kind} style={kind === "term" ? { color } : undefined}>
      {text}
    </span>
  );
}

function isLeader({ role, state }: NodeView): boolean {
  return role === "leader" && state !== "down";
}

/**
 * Returns the total width of the rings around a node, in px. Each ring shows a
 * timer or a pending RPC, and the labels go below the rings.
 */
function useRingsWidth(node: NodeView): number {
  const { id, timers, counts: { replied, reaped } } = node;
  // This signal follows each frame, but renders the node again only when its
  // value changes.
  const steps = useComputed(() => {
    const latest = frame.value?.nodes.find((other) => other.id === id);
    return Math.ceil((latest?.pending ?? 0) / RINGS_PER_STEP);
  });
  // After its first RPC, a node always keeps room for some rings.
  const minSteps = replied + reaped > 0 ? 1 : 0;
  const rings = RINGS_PER_STEP * Math.max(steps.value, minSteps);
  const width = timers === undefined
    ? Math.min(layout.value.ringRoom, CALLBACK_PITCH * rings)
    : TIMER_PITCH * timers.length;
  if (isLeader(node)) return Math.max(TIMER_PITCH, CROWN + width);
  return timers === undefined ? width : Math.max(TIMER_PITCH, width);
}
