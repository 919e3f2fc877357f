/** Keeps the user's text from becoming markup. */

/** Escapes text for an element, or for an attribute in double quotes. */
export function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}
