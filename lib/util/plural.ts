/**
 * Formats a number with a noun, such as "2 RPCs".
 *
 * @param what The noun in the singular.
 */
export function plural(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}
