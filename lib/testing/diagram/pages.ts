/**
 * Draws the layout of a space-time diagram as pages of SVG. Each page has the
 * legend, the lanes' names, and a slice of the layout. All sizes are in px.
 */
import type { NonEmpty } from "../../util/non_empty.ts";
import type { Banner, Note } from "./annotations.ts";
import { wrapBanner } from "./banner_text.ts";
import { defineArrowheads, drawArrows } from "./draw_arrows.ts";
import { drawBar } from "./draw_bars.ts";
import type { Layout } from "./layout.ts";
import { drawLegend, type Legend } from "./legend.ts";
import {
  BANNER_MARGIN,
  LINE_HEIGHT,
  MARGIN,
  NAME_FONT_SIZE,
  TEXT_FONT_SIZE,
} from "./metrics.ts";
import {
  container,
  element,
  escapeXml,
  halo,
  line,
  round,
  tspan,
} from "./svg.ts";
import { drawTimeAxis } from "./time_axis.ts";

/** Many image viewers and browsers can't render a taller image. */
const MAX_PAGE_HEIGHT = 32_767;
/** The height of the strip with the lanes' names. */
const NAMES_HEIGHT = 24;
const BOTTOM_MARGIN = 12;
/** Lane names repeat at this interval, so readers needn't scroll back. */
const NAMES_INTERVAL = 1200;
/** Lane names are not repeated this close to the bottom of a page. */
const NAMES_CLEARANCE = 200;
/**
 * A banner's text sits above its horizontal rule, so it may extend this far
 * into the previous page.
 */
const BANNER_OVERHANG = 100;
/** The margin on both sides of a banner's rule. */
const RULE_MARGIN = 8;
/** The distance of a text's baseline above its row. */
const TEXT_LIFT = { banner: 3, note: 2 };

const HEADING_STYLE = { x: MARGIN, y: 12, "font-weight": 700 };
const LANE_STYLE = { stroke: "#bdc1c6" };
const RULE_OPACITY = 0.35;
const BANNER_TEXT_STYLE = { "font-weight": 600, ...halo({ width: 3 }) };
const LANE_TEXT_STYLE = {
  "font-weight": 700,
  fill: "#202124",
  ...halo({ width: 4 }),
};

/** A vertical range of the layout. */
interface Slice {
  fromY: number;
  toY: number;
}

interface Page extends Slice {
  /** The page number as text, if there are several pages. */
  heading: string | undefined;
}

/** Draws a layout, on several pages if it is too tall for one. */
export function drawPages(layout: Layout): NonEmpty<string> {
  const legend = drawLegend(layout);
  const maxSliceHeight = MAX_PAGE_HEIGHT - legend.height - NAMES_HEIGHT -
    BOTTOM_MARGIN;
  const pageCount = Math.ceil(layout.height / maxSliceHeight);

  function drawPageAt(index: number): string {
    const fromY = index * maxSliceHeight;
    const toY = Math.min(fromY + maxSliceHeight, layout.height);
    const heading = pageCount > 1
      ? `page ${index + 1} of ${pageCount}`
      : undefined;
    return drawPage({ fromY, toY, heading }, layout, legend);
  }

  const pages: NonEmpty<string> = [drawPageAt(0)];
  for (let index = 1; index < pageCount; index++) pages.push(drawPageAt(index));
  return pages;
}

function drawPage(page: Page, layout: Layout, legend: Legend): string {
  const { width } = layout;
  const bodyY = legend.height + NAMES_HEIGHT;
  // The last slice may be so thin that its height rounds to 0.
  const bodyHeight = Math.max(1, round(page.toY - page.fromY));
  const height = bodyY + bodyHeight + BOTTOM_MARGIN;
  // The nested SVG clips everything that continues on another page.
  const body = container("svg", {
    y: bodyY,
    width,
    height: bodyHeight,
    viewBox: `0 ${page.fromY} ${width} ${bodyHeight}`,
  }, drawSlice(page, layout));

  const background = element("rect", { width, height, fill: "#fff" });
  const parts = [background, defineArrowheads(layout), legend.markup];
  if (page.heading) parts.push(element("text", HEADING_STYLE, page.heading));
  parts.push(...drawLaneNames(legend.height + LINE_HEIGHT, layout), body);
  const svg = container("svg", {
    xmlns: "http://www.w3.org/2000/svg",
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
    "font-family": "ui-sans-serif, Helvetica, Arial, sans-serif",
    "font-size": TEXT_FONT_SIZE,
  }, parts);
  return `${svg}\n`;
}

/** Draws everything that touches a slice, from the back to the front. */
function drawSlice(slice: Slice, layout: Layout): string[] {
  const touchesSlice = (shape: Slice) =>
    shape.toY >= slice.fromY && shape.fromY <= slice.toY;
  const isInside = ({ y }: { y: number }) => y >= slice.fromY && y <= slice.toY;
  const bars = layout.bars.filter(touchesSlice);
  const banners = layout.banners.filter(({ y }) =>
    touchesSlice({ fromY: y - BANNER_OVERHANG, toY: y })
  );
  return [
    ...drawTimeAxis(layout.rows.filter(isInside), layout),
    ...drawLanes(slice, layout),
    ...bars.map((bar) => drawBar(bar, layout.laneGap)),
    ...drawArrows(layout.arrows.filter(touchesSlice), layout),
    ...banners.map((banner) => drawBanner(banner, layout)),
    ...layout.notes.filter(isInside).map(drawNote),
  ];
}

function drawLanes({ fromY, toY }: Slice, layout: Layout): string[] {
  const parts = [...layout.lanes.values()].map((x) =>
    line({ x, y: fromY }, { x, y: toY }, LANE_STYLE)
  );
  const endY = toY - NAMES_CLEARANCE;
  for (let y = fromY + NAMES_INTERVAL; y < endY; y += NAMES_INTERVAL) {
    parts.push(...drawLaneNames(y, layout));
  }
  return parts;
}

function drawLaneNames(y: number, { lanes }: Layout): string[] {
  return [...lanes].map(([id, x]) => {
    const name = escapeXml(id);
    return element("text", {
      "data-lane": name,
      x,
      y,
      "text-anchor": "middle",
      "font-size": NAME_FONT_SIZE,
      ...LANE_TEXT_STYLE,
    }, name);
  });
}

/** Draws a horizontal rule, with the banner's text above it. */
function drawBanner({ y, text, colour }: Banner, { width }: Layout): string {
  const left = { x: RULE_MARGIN, y };
  const right = { x: width - RULE_MARGIN, y };
  const rule = line(left, right, {
    stroke: colour,
    "stroke-opacity": RULE_OPACITY,
  });

  const textLines = wrapBanner(text, width);
  const spans = textLines.map((textLine, i) => {
    const linesBelow = textLines.length - 1 - i;
    const baseline = y - TEXT_LIFT.banner - linesBelow * LINE_HEIGHT;
    return tspan({ x: BANNER_MARGIN, y: baseline }, textLine);
  });
  const style = { fill: colour, ...BANNER_TEXT_STYLE };
  return rule + element("text", style, spans.join(""));
}

function drawNote({ y, texts }: Note): string {
  const baseline = y - TEXT_LIFT.note;
  const spans = [...texts].map(([x, text]) => tspan({ x, y: baseline }, text));
  const style = { "text-anchor": "middle", ...LANE_TEXT_STYLE };
  return element("text", style, spans.join(""));
}
