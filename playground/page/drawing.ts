/** Sanitizes the worker's diagrams. The worker runs a user's code, so its SVG can't be trusted. */

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
const ELEMENTS = toSet("svg g defs marker path rect line text tspan title");
const ATTRIBUTES = toSet(
  `data-m d x y x1 y1 x2 y2 width height viewBox transform
  refX refY markerWidth markerHeight orient marker-end opacity fill stroke
  stroke-width stroke-dasharray stroke-opacity paint-order
  font-family font-size font-weight text-anchor`,
);
/**
 * Matches the characters that a URL needs in order to refer to another
 * resource.
 */
const MAYBE_URL = /[:/\\]/;
/** The id of an arrowhead, such as "a1f77b4". It can't clash with an id of the page. */
const MARKER_ID = /^a[\da-f]{6}$/;

function toSet(text: string): ReadonlySet<string> {
  return new Set(text.split(/\s+/));
}

/**
 * Turns SVG into elements, and keeps only harmless elements and attributes.
 *
 * @param text The untrusted SVG.
 */
export function sanitizeSvg(text: string): SVGElement | undefined {
  // A parsed document runs no scripts and loads nothing.
  const { body } = new DOMParser().parseFromString(text, "text/html");
  const svg = body.querySelector("svg");
  return svg === null ? undefined : copyHarmless(svg);
}

function isHarmless(name: string, value: string): boolean {
  if (name === "id") return MARKER_ID.test(value);
  // These attributes hold names that the user has chosen, and are never read as
  // URLs.
  if (name === "data-lane" || name === "data-legend") return true;
  return ATTRIBUTES.has(name) && !MAYBE_URL.test(value);
}

function copyHarmless(element: Element): SVGElement {
  const copy = document.createElementNS(SVG_NAMESPACE, element.localName);
  for (const { name, value } of element.attributes) {
    if (isHarmless(name, value)) copy.setAttribute(name, value);
  }
  for (const child of element.childNodes) {
    if (child instanceof Text) copy.append(child.data);
    else if (child instanceof Element && ELEMENTS.has(child.localName)) {
      copy.append(copyHarmless(child));
    }
  }
  return copy;
}
