/** Lets the user click a node for its menu, or drag it into another group. */
import { useRef } from "preact/hooks";
import { menuOpen, select } from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { areaAt } from "./drop_areas.tsx";
import type { Point } from "./geometry.ts";
import { selectedNode } from "./selection.ts";
import { dragged } from "./stage.ts";

/** The pointer must move this many px before a press counts as a drag. */
const MIN_DRAG = 8;
const MAIN_BUTTON = 0;

interface Handlers {
  onClick(event: MouseEvent): void;
  onPointerDown(event: PointerEvent & { currentTarget: HTMLElement }): void;
}

/** Returns the event handlers for the button of a node at a place. */
export function useDrag(id: string, place: Point): Handlers {
  // A drag ends with a click, which must not open the menu.
  const wasDragged = useRef(false);
  return {
    onClick({ detail: clickCount }) {
      const isFromKeyboard = clickCount === 0;
      if (wasDragged.current && !isFromKeyboard) return;
      const isOpen = menuOpen.value && selectedNode() === id;
      select(isOpen ? undefined : { kind: "node", id }, { opensMenu: true });
    },
    onPointerDown(press) {
      wasDragged.current = false;
      if (press.button !== MAIN_BUTTON) return;
      const move = ({ clientX, clientY }: PointerEvent) => {
        const [dx, dy] = [clientX - press.clientX, clientY - press.clientY];
        if (!wasDragged.current && Math.hypot(dx, dy) < MIN_DRAG) return;
        wasDragged.current = true;
        menuOpen.value = false;
        dragged.value = { id, at: { x: place.x + dx, y: place.y + dy } };
      };
      const end = ({ type }: PointerEvent) => {
        listening.abort();
        const group = dragged.value ? areaAt(dragged.value.at) : undefined;
        dragged.value = undefined;
        if (type === "pointerup" && group !== undefined) regroup(id, group);
      };
      const listening = new AbortController();
      const options = { signal: listening.signal };
      const button = press.currentTarget;
      button.setPointerCapture(press.pointerId);
      button.addEventListener("pointermove", move, options);
      button.addEventListener("pointerup", end, options);
      button.addEventListener("pointercancel", end, options);
    },
  };
}
