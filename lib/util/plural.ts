/**
 * Formats a number with a noun, such as "2 RPCs".
 *
 * @param noun The noun in the singular.
 */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
