/** Paints the links between nodes, and the borders between groups. */
import type { Frame } from "../../frame.ts";
import { GROUP_GAP } from "../around_nodes.ts";
import { along, distanceBetween } from "../geometry.ts";
import type { Layout } from "../layout.ts";
import { type Link, linksOf } from "../links.ts";
import {
  type Context,
  type Line,
  type Picture,
  strokeLines,
} from "./picture.ts";

/** The width of a link's line, in px. */
const LINK_WIDTH = 1.25;
/** The distance of a border from the top and the bottom of the picture, in px. */
const BORDER_INSET = 8;
/** Half the length of the bar that is drawn across a cut link, in px. */
const BAR_HALF_LENGTH = 8;
/**
 * A link that is cut in one direction has its bar at this fraction of the way,
 * near the receiver.
 */
const ONE_WAY_BAR = 0.72;

/**
 * Paints all lines of the picture. The selected link is highlighted, and cut
 * links get a bar.
 */
export function paintLinks(ctx: Context, picture: Picture): void {
  const { frame, layout, palette, link: selected } = picture;
  if (selected !== undefined) {
    const lines = lineBetween(selected.src, selected.dest, layout);
    strokeLines(ctx, lines, { colour: palette.mark, width: 4 });
  }
  const borderPen = { colour: palette.soft, width: 2, dashes: [4, 8] };
  strokeLines(ctx, borders(layout), borderPen);
  const pen = { colour: palette.line, width: LINK_WIDTH };
  strokeLines(ctx, temporaryLines(frame, layout), { ...pen, dashes: [2, 5] });
  const { solid, broken, bars } = linesBetweenNodes(frame, layout);
  strokeLines(ctx, solid, pen);
  strokeLines(ctx, broken, { ...pen, colour: palette.error, dashes: [2, 6] });
  strokeLines(ctx, bars, { colour: palette.error, width: 3 });
}

/**
 * Returns the line between two objects, or no line if either is not in the
 * picture.
 */
function lineBetween(a: string, b: string, { places }: Layout): Line[] {
  const [from, to] = [places.get(a), places.get(b)];
  return from && to ? [[from, to]] : [];
}

/** Returns the lines to clients and services, which exist only while a message is on its way. */
function temporaryLines(
  { clients, services, flying }: Frame,
  layout: Layout,
): Line[] {
  const outsiders = new Set([...clients, ...services]);
  return flying
    .filter(({ src, dest }) => outsiders.has(src) || outsiders.has(dest))
    .flatMap(({ src, dest }) => lineBetween(src, dest, layout));
}

/**
 * Sorts the links by their style. A link that is cut in only one direction has
 * a bar, but stays solid.
 */
function linesBetweenNodes(
  frame: Frame,
  layout: Layout,
): { solid: Line[]; broken: Line[]; bars: Line[] } {
  const solid: Line[] = [];
  const broken: Line[] = [];
  const bars: Line[] = [];
  for (const { a, b, cut } of linksOf(frame, layout.areas.length > 0)) {
    const [there, back] = cut;
    const lines = lineBetween(a, b, layout);
    if (there && back) broken.push(...lines);
    else solid.push(...lines);
    if (there || back) bars.push(...lines.map((line) => barAcross(line, cut)));
  }
  return { solid, broken, bars };
}

/** Returns the vertical lines between the groups. */
function borders({ areas, height }: Layout): Line[] {
  return areas.slice(1).map((area) => {
    const x = area.x - GROUP_GAP / 2;
    return [{ x, y: BORDER_INSET }, { x, y: height - BORDER_INSET }];
  });
}

/** Returns the bar that marks a link as cut. */
function barAcross([from, to]: Line, [there, back]: Link["cut"]): Line {
  const oneWayPart = there ? ONE_WAY_BAR : 1 - ONE_WAY_BAR;
  const { x, y } = along(from, to, there && back ? 0.5 : oneWayPart);
  const scale = BAR_HALF_LENGTH / distanceBetween(from, to);
  const [dx, dy] = [(to.x - from.x) * scale, (to.y - from.y) * scale];
  return [{ x: x - dy, y: y + dx }, { x: x + dy, y: y - dx }];
}
