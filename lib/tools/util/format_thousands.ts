/**
 * Matches each position between digits that is followed by a multiple of three
 * digits.
 */
const GROUP_BOUNDARY = /\B(?=(\d{3})+$)/g;

/**
 * Formats an integer with thousands separators, as in "1,234,567". Avoids
 * `toLocaleString`, whose first call takes 15 ms.
 */
export function formatThousands(integer: number): string {
  return String(integer).replace(GROUP_BOUNDARY, ",");
}
