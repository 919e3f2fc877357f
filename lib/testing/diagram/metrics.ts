/** Sizes, in px, that the diagram's layout and drawing code share. */

/** The width of the time axis at the left. */
export const AXIS_WIDTH = 80;
/** The margin to the left of the legend, and to the right of the grid. */
export const MARGIN = 20;
/** The margin on both sides of a banner (a full-width caption). */
export const BANNER_MARGIN = 12;
/**
 * The distance from a lane to a label on its right. This leaves room for the
 * RPC bars.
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

/**
 * A generous estimate of a character's width, as a fraction of the font size.
 */
const CHARACTER_WIDTH_EM = 0.62;
/** The width of a symbol in the legend, with the space around it. */
const LEGEND_SYMBOL_WIDTH = 40;
const LEGEND_CHARACTER_WIDTH = 7;

/**
 * Estimates the width of rendered text. The real width depends on the viewer's
 * fonts.
 */
export function estimateTextWidth(
  characterCount: number,
  fontSize: number,
): number {
  return characterCount * fontSize * CHARACTER_WIDTH_EM;
}

/** Estimates the width of a legend entry: a symbol and its caption. */
export function estimateLegendWidth(characterCount: number): number {
  return LEGEND_SYMBOL_WIDTH + characterCount * LEGEND_CHARACTER_WIDTH;
}
