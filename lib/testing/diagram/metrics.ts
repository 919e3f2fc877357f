/**
 * The sizes that both the layout and the drawing of a diagram need. All are in
 * px.
 */

/** The width of the time axis at the left. */
export const AXIS_WIDTH = 80;
/** The margin to the left of the legend, and to the right of the grid. */
export const MARGIN = 20;
/** The margin on both sides of a text that runs across the whole diagram. */
export const BANNER_MARGIN = 12;
/**
 * The distance from a lane to a label on its right. The bars of RPCs lie in
 * between.
 */
export const LABEL_DISTANCE = 58;
/** The height of a line of text. */
export const LINE_HEIGHT = 16;
/** The font size of the arrows' labels. */
export const LABEL_FONT_SIZE = 11;
/** The font size of times, notes and the legend. */
export const TEXT_FONT_SIZE = 13;
/** The font size of the lanes' names. */
export const NAME_FONT_SIZE = 14;

/** A generous estimate of a character's width, as a share of the font size. */
const CHARACTER_WIDTH_EM = 0.62;
/** The width of a symbol in the legend, with the space around it. */
const LEGEND_SYMBOL_WIDTH = 40;
const LEGEND_CHARACTER_WIDTH = 7;

/**
 * Estimates the width of a text. The real width depends on the viewer's fonts.
 */
export function estimateTextWidth(
  characters: number,
  fontSize: number,
): number {
  return characters * fontSize * CHARACTER_WIDTH_EM;
}

/** Estimates the width of an entry of the legend: a symbol and its caption. */
export function estimateLegendWidth(characters: number): number {
  return LEGEND_SYMBOL_WIDTH + characters * LEGEND_CHARACTER_WIDTH;
}
