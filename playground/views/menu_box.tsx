/**
 * The box of a context menu. It is placed next to the selected node, link or
 * message, and inside the picture.
 */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { intervene } from "../page/intervene.ts";
import { menuOpen, type Selected, textFrame } from "../page/model.ts";
import { elementOf } from "./elements.ts";
import { useFocusInside } from "./focus.ts";
import { along, clamp, type Point, type Size } from "./geometry.ts";
import type { Layout } from "./layout.ts";
import type { MenuEntry } from "./menu_entries.ts";
import { messagePosition } from "./message_place.ts";
import { layout, pictureMs } from "./stage.ts";

/** The distance between a menu and its object, in px. */
const OFFSET = 14;
/** The minimum distance between a menu and the border of the picture, in px. */
const INSET = 4;

/** The radius that a menu keeps free around a message, in px. */
const MESSAGE_RADIUS = 4;
/** The assumed size of a menu until it has been measured. */
const USUAL_SIZE: Size = { width: 190, height: 180 };
/** The number of entries by which a key moves the focus. */
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowDown: 1,
  ArrowUp: -1,
};

/** Shows a heading, any `children`, and a button for each entry. */
export function MenuBox({ target, name, subtitle, entries, children }: {
  target: Selected;
  name: string;
  subtitle?: string | undefined;
  entries: readonly MenuEntry[];
  children?: ComponentChildren;
}): VNode {
  const box = useFocusInside<HTMLDivElement>();
  const size = useSignal(USUAL_SIZE);
  useLayoutEffect(() => {
    const { offsetWidth: width, offsetHeight: height } = elementOf(box);
    const previous = size.peek();
    if (width !== previous.width || height !== previous.height) {
      size.value = { width, height };
    }
  });
  const { x, y } = placeMenu(target, size.value);
  return (
    <div
      class="menu"
      ref={box}
      role="dialog"
      aria-label={`Change ${name}`}
      style={{ left: `${x}px`, top: `${y}px` }}
      onKeyDown={(event) => moveFocus(event.currentTarget, event)}
    >
      <p>
        <strong>{name}</strong> {subtitle}
      </p>
      {children}
      {entries.map((entry) => (
        <button
          key={entry.name}
          type="button"
          onClick={() => choose(entry)}
        >
          {entry.name}
        </button>
      ))}
    </div>
  );
}

function choose({ action }: MenuEntry): void {
  menuOpen.value = false;
  if (typeof action === "function") action();
  else intervene(action);
}

/** Moves the focus to the next or the previous entry, and wraps around at the ends. */
function moveFocus(menu: HTMLElement, event: KeyboardEvent): void {
  const step = KEY_STEPS[event.key];
  if (step === undefined) return;
  event.preventDefault(); // the key would also scroll the page
  const buttons = [...menu.querySelectorAll("button")];
  const index = buttons.findIndex((button) =>
    button === document.activeElement
  );
  // If no entry has the focus, ArrowUp goes to the last one, as from the first.
  const from = step < 0 ? Math.max(0, index) : index;
  buttons.at((from + step) % buttons.length)?.focus();
}

/** Returns a menu's top left corner: to the right of its object if there is room, and otherwise to the left. */
function placeMenu(target: Selected, { width, height }: Size): Point {
  const picture = layout.value;
  const middle = { x: picture.width / 2, y: picture.height / 2 };
  const { centre = middle, radius } = locate(target, picture);
  const right = centre.x + radius + OFFSET;
  const left = centre.x - radius - OFFSET - width;
  const x = right + width < picture.width ? right : left;
  return {
    x: clamp(x, INSET, picture.width - width - INSET),
    y: clamp(centre.y - height / 3, INSET, picture.height - height - INSET),
  };
}

/** Returns the centre of an object, if it is in the picture, and its radius. */
function locate(
  target: Selected,
  picture: Layout,
): { centre: Point | undefined; radius: number } {
  const { places, nodeRadius } = picture;
  switch (target.kind) {
    case "node":
      return { centre: places.get(target.id), radius: nodeRadius };
    case "message": {
      const flying = textFrame.value?.flying.find(({ m }) => m === target.m);
      const centre = flying
        ? messagePosition(flying, pictureMs(), picture)
        : undefined;
      return { centre, radius: MESSAGE_RADIUS };
    }
    case "link": {
      const [from, to] = [places.get(target.src), places.get(target.dest)];
      const centre = from && to ? along(from, to, 0.5) : undefined;
      return { centre, radius: 0 };
    }
  }
}
