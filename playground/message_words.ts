/** The words in a table of messages. The table shows them, and its filter searches them. */
import type { MessageRow } from "./panels.ts";

/** Returns a text such as "n0 → n1". */
export function describeEnds(
  { src, dest }: Pick<MessageRow, "src" | "dest">,
): string {
  return `${src} → ${dest}`;
}

/** Returns a text such as "arrived" or "lost (partition)". */
export function describeFate(
  { fate, why }: Pick<MessageRow, "fate" | "why">,
): string {
  return why ? `${fate} (${why})` : fate;
}
