/** The positions between digits that have whole groups of three after them. */
const GROUP_BOUNDARY = /\B(?=(\d{3})+$)/g;

/**
 * Formats a whole number with commas between its thousands. `toLocaleString`
 * does the same, but its first call takes 15 ms.
 */
export function thousands(whole: number): string {
  return String(whole).replace(GROUP_BOUNDARY, ",");
}
