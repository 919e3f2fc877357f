/** A node in the network: a button with labels, which can be dragged. */
import { useComputed } from "@preact/signals";
import { useRef } from "preact/hooks";
import type { NodeView } from "../frame.ts";
import { warnings } from "../page/lesson.ts";
import { frame, menuOpen, recorded, select, selected } from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { theme } from "../page/theme.ts";
import { termColours } from "./colours.ts";
import { areaAt } from "./drop_areas.tsx";
import { groupOf } from "./groups.ts";
import { FINGER } from "./node_size.ts";
import { CROWN, PITCH, TIMER } from "./paint.ts";
import { dragged, layout } from "./stage.ts";

/** The maximum number of nodes with labels. */
const MOST_LABELLED = 9;
/** The number of lines for which there is room below the lowest node, and the longest text that saves one. */
const MOST_LINES = 2;
const MOST_JOINED = 18;
/** The space of a node that has room for its term beside its role, and its distance to the border, in px. */
const TERM_ROOM = 60;
const TERM_BORDER = 80;
/** The width of the picture on a phone is smaller, in px. */
const PHONE = 400;
/** The number of rings for which labels leave room at once. */
const RINGS = 2;
/** The distance from which a movement is a drag, in px. */
const DRAG = 8;

export function NodeButton({ node }: { node: NodeView }) {
  const { id, state, term, role, timers } = node;
  const { places, nodeRadius, ringRoom, width } = layout.value;
  const place = places.get(id)!;
  const labels = labelsOf(node);
  const isLeader = role === "leader" && state !== "down";
  const callbacks = useRings(node);
  const rings = Math.max(
    isLeader || timers !== undefined ? TIMER : 0,
    (isLeader ? CROWN : 0) +
      (timers !== undefined
        ? TIMER * timers.length
        : Math.min(ringRoom, PITCH * callbacks)),
  );
  const diameter = `${2 * nodeRadius}px`;
  const drag = useDrag(id);
  const look = {
    class: `thing node${nodeRadius < 14 ? " tiny" : ""}${
      isLeader ? " leader" : ""
    }`,
    "aria-label": [...new Set([id, state, ...labels.map(({ text }) => text)])]
      .join(", "),
    style: {
      left: `${place.x}px`,
      top: `${place.y}px`,
      width: diameter,
      height: diameter,
      "--reach": `${Math.max(0, Math.min(ringRoom, FINGER - nodeRadius))}px`,
    },
  };
  return (
    <>
      {recorded.value ? <span role="img" {...look}>{id}</span> : (
        <button
          type="button"
          aria-pressed={selected.value?.kind === "node" &&
            selected.value.id === id}
          aria-haspopup="menu"
          {...look}
          {...drag}
        >
          {id}
        </button>
      )}
      {labels.length > 0 && (
        <span
          class="labels"
          aria-hidden="true"
          style={{
            left: `${place.x}px`,
            top: `${place.y + nodeRadius + rings + 5}px`,
            maxWidth: `${2 * Math.min(place.x, width - place.x)}px`,
          }}
        >
          {labels.map(({ text, kind }) => (
            <span
              key={text}
              class={kind}
              style={kind === "term"
                ? {
                  color: termColours(term ?? 1, theme.value === "dark").strong,
                }
                : undefined}
            >
              {text}
            </span>
          ))}
        </span>
      )}
    </>
  );
}

/** Returns the number of rings above the labels. It rarely changes, so that they rarely move. */
function useRings({ id, counts: { replied, reaped } }: NodeView): number {
  const rows = useComputed(() => {
    const node = frame.value?.nodes.find((one) => one.id === id);
    return Math.ceil((node?.pending ?? 0) / RINGS);
  });
  return RINGS * Math.max(rows.value, Math.min(1, replied + reaped));
}

interface Label {
  text: string;
  kind: "plain" | "term" | "bad" | "group";
}

/** Returns the texts below a node. */
function labelsOf(node: NodeView): Label[] {
  const { id, state, rate, wallAheadMs, role, term, shown, unread = 0 } = node;
  const isWrong = warnings.value.some((one) => one.id === id);
  const labels: Label[] = [];
  const add = (text: string, kind: Label["kind"] = "plain") =>
    labels.push({ text, kind });
  if (state === "down") add("down", "bad");
  else if (state !== "up") {
    add(unread > 0 ? `${state}: ${unread} unread` : state);
  }
  const { nodeRadius, ringRoom, places, width } = layout.value;
  const { x } = places.get(id)!;
  const isNarrow = nodeRadius + ringRoom < TERM_ROOM;
  // Their colours and rings show what they are. Phones have no room for terms, either.
  const isPlain = isNarrow &&
    (role === "follower" || role === "pre-candidate");
  const isSilent = isPlain && width < PHONE;
  if (state !== "down" && !isSilent) {
    const isOneLine = !isNarrow && Math.min(x, width - x) > TERM_BORDER;
    const parts = [
      ...role === undefined || isPlain ? [] : [role],
      ...term === undefined || isNarrow && width < PHONE
        ? []
        : [`term ${term}`],
    ];
    const lines = isOneLine && parts.length > 0 ? [parts.join(" · ")] : parts;
    for (const line of lines) add(line, "term");
  }
  if (layout.value.places.size > 2 * MOST_LABELLED + 1) return labels;
  if (shown !== undefined) add(shown, isWrong ? "bad" : "plain");
  if (rate !== 1) add(`clock × ${rate}`);
  if (wallAheadMs !== 0) {
    const seconds = Math.abs(wallAheadMs / 1000);
    add(`wall clock ${wallAheadMs > 0 ? "+" : "−"}${seconds} s`);
  }
  const group = groupOf(id);
  if (group === undefined) return labels;
  const last = labels.at(-1);
  const joined = `${last?.text} · group ${group}`;
  const isShort = joined.length <= MOST_JOINED && !isNarrow;
  if (labels.length >= MOST_LINES && last!.kind === "plain" && isShort) {
    last!.text = joined;
  } else add(`group ${group}`, "group");
  return labels;
}

/** Returns event handlers that open the menu, or drag the node into another group. */
function useDrag(id: string) {
  const wasDragged = useRef(false);
  return {
    onClick() {
      if (wasDragged.current) return;
      const isOpen = menuOpen.value && selected.value?.kind === "node" &&
        selected.value.id === id;
      select(isOpen ? undefined : { kind: "node", id }, true);
    },
    onPointerDown(event: PointerEvent) {
      wasDragged.current = false;
      if (event.button !== 0) return;
      const button = event.currentTarget as HTMLElement;
      const from = { x: event.clientX, y: event.clientY };
      const start = layout.value.places.get(id)!;
      button.setPointerCapture(event.pointerId);
      const move = ({ clientX, clientY }: PointerEvent) => {
        const [dx, dy] = [clientX - from.x, clientY - from.y];
        if (!wasDragged.current && Math.hypot(dx, dy) < DRAG) return;
        wasDragged.current = true;
        menuOpen.value = false;
        dragged.value = { id, at: { x: start.x + dx, y: start.y + dy } };
      };
      const end = ({ type }: PointerEvent) => {
        button.removeEventListener("pointermove", move);
        button.removeEventListener("pointerup", end);
        button.removeEventListener("pointercancel", end);
        const dropped = dragged.value;
        const area = dropped && areaAt(dropped.at);
        dragged.value = undefined;
        if (type !== "pointerup" || area === undefined) return;
        regroup(id, area);
      };
      button.addEventListener("pointermove", move);
      button.addEventListener("pointerup", end);
      button.addEventListener("pointercancel", end);
    },
  };
}
