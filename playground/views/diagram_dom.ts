/**
 * Puts the SVG of a space-time diagram on the page, and finds and marks its
 * parts. Each node has a vertical "lane", and each message is an arrow between
 * lanes.
 */
import { sanitizeSvg } from "../page/drawing.ts";
import type { Selected } from "../page/model.ts";
import { removeClass } from "./elements.ts";

/** The height of the lanes' names, which cover the top of the diagram, in px. */
const HEADINGS_HEIGHT = 30;
/** The maximum length of a name that is centred on its lane. */
const MAX_CENTRED_LENGTH = 3;
/** The distances from the pointer at which an arrow is looked for, in px. */
const SEARCH_DISTANCES = [0, 2, 4, 7];
/** Up, down, left and right, as `[dx, dy]`. */
const DIRECTIONS = [[0, -1], [0, 1], [-1, 0], [1, 0]] as const;

/** The elements that show a diagram. `lanes` and `legend` stay visible while `box` is scrolled. */
export interface DiagramParts {
  box: HTMLElement;
  lanes: HTMLElement;
  drawing: HTMLElement;
  legend: HTMLElement;
}

/** Shows a diagram, and scrolls to its latest events. */
export function showDiagram(
  { box, lanes, drawing, legend }: DiagramParts,
  svg: string,
): void {
  const image = sanitizeSvg(svg);
  drawing.replaceChildren(image ?? "");
  lanes.replaceChildren(...extractHeadings(drawing));
  // The background of the names must be as wide as the diagram.
  lanes.style.width = `${image?.getAttribute("width") ?? 0}px`;
  const imageLegend = image?.querySelector("[data-legend]");
  legend.replaceChildren(imageLegend ?? "");
  // Close the gap that the removed legend leaves at the top of the image.
  const legendHeight = imageLegend?.getAttribute("height") ?? 0;
  if (image) image.style.marginTop = `-${legendHeight}px`;
  box.scrollTop = box.scrollHeight;
}

/** Removes the lanes' names from a diagram, and returns them as HTML elements. */
function extractHeadings(drawing: Element): Element[] {
  // A name may occur several times in the SVG, but gets only one heading.
  const headings = new Map<string, Element>();
  for (const text of drawing.querySelectorAll("[data-lane]")) {
    const name = text.getAttribute("data-lane") ?? "";
    const heading = document.createElement("span");
    heading.textContent = name;
    heading.style.left = `${text.getAttribute("x")}px`;
    // A long name starts at its lane rather than being centred, so that it
    // doesn't cover the previous name.
    if (name.length > MAX_CENTRED_LENGTH) heading.className = "long";
    headings.set(name, heading);
    text.remove();
  }
  return [...headings.values()];
}

/** Marks the lane of the selected node, or the arrow of the selected message. */
export function markSelected(
  { box, lanes }: DiagramParts,
  target: Selected | undefined,
): void {
  removeClass(box, "selected");
  if (target?.kind === "node") {
    const heading = [...lanes.children].find(({ textContent }) =>
      textContent === target.id
    );
    heading?.classList.add("selected");
  } else if (target?.kind === "message") {
    for (const arrow of box.querySelectorAll(`[data-m="${target.m}"]`)) {
      arrow.classList.add("selected");
      revealArrow(box, arrow);
    }
  }
}

/** Scrolls an arrow to the middle of the box, unless all of it is visible. */
function revealArrow(box: HTMLElement, arrow: Element): void {
  const { top, bottom } = arrow.getBoundingClientRect();
  const view = box.getBoundingClientRect();
  const isVisible = top >= view.top + HEADINGS_HEIGHT && bottom <= view.bottom;
  if (!isVisible) box.scrollTop += top - view.top - view.height / 2;
}

/**
 * Returns the number of the message whose arrow is at or near the pointer.
 * Arrows are too thin to hit exactly.
 */
export function messageNear(
  { clientX, clientY }: MouseEvent,
): number | undefined {
  for (const distance of SEARCH_DISTANCES) {
    for (const [dx, dy] of DIRECTIONS) {
      const element = document.elementFromPoint(
        clientX + dx * distance,
        clientY + dy * distance,
      );
      const arrow = element?.closest("[data-m]");
      if (arrow) return Number(arrow.getAttribute("data-m"));
    }
  }
  return undefined;
}
