/** Truncates a text to `maxLength` characters, and marks a cut with an ellipsis. */
export function truncate(text: string, maxLength: number): string {
  return text.length > maxLength ? text.slice(0, maxLength) + "…" : text;
}
