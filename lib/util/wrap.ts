/** Breaks long texts into lines. */

/** The width of the description column in a command's 80-column help. */
const DESCRIPTION_WIDTH = 56;
/** Matches a space, except that in a count such as "<14 items>", which stays together. */
const BREAKABLE_SPACE = / (?!items?>)/g;

/** Breaks the description of a flag or a command into lines, for the help. */
export function wrapDescription(text: string): string[] {
  return wrap(text, DESCRIPTION_WIDTH);
}

/**
 * Breaks a text at spaces, or else after commas, or else within a word.
 *
 * @param width The length of the longest line. It must be at least 1.
 */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const end = findBreak(rest, width);
    lines.push(rest.slice(0, end).trimEnd());
    rest = rest.slice(end).trimStart();
  }
  return [...lines, rest];
}

/** Returns the length of a long text's first line. A break in the first half of the line would waste too much. */
function findBreak(text: string, width: number): number {
  // `BREAKABLE_SPACE` must see what follows a space at the very end of the line.
  const start = text.slice(0, width + " items>".length);
  const spaces = [...start.matchAll(BREAKABLE_SPACE)].map(({ index }) => index);
  const atSpace = spaces.findLast((index) => index <= width) ?? 0;
  const afterComma = text.lastIndexOf(",", width - 1) + 1;
  return [atSpace, afterComma].find((end) => end > width / 2) ?? width;
}
