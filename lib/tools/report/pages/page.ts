/** The HTML skeleton and styles that all pages share. */
import { EMBEDDED } from "../../util/embedded.ts";
import { escape } from "../../../testing/util/html.ts";
import { sanitizeForTerminal } from "../../util/sanitize_for_terminal.ts";

/** The playground's logo. */
export const LOGO =
  `<svg viewBox="0 0 32 32" aria-hidden="true"><g fill="none" stroke-width="3.5" stroke-linecap="round" transform="rotate(-90 16 16)"><circle cx="16" cy="16" r="13" stroke="var(--accent)" stroke-dasharray="62 30"/><circle cx="16" cy="16" r="7" stroke="var(--mark)" stroke-dasharray="26 30"/></g></svg>`;

/**
 * Returns an HTML page that needs no other file.
 *
 * @param title The title, as plain text.
 * @param body The body, as HTML.
 * @param style The CSS rules that this page adds to the shared rules.
 */
export function page(title: string, body: string, style = ""): string {
  const sharedStyle = EMBEDDED["pages/theme.css"] + EMBEDDED["pages/page.css"];
  return `<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><title>${escape(title)}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<style>${sharedStyle}${style}</style>
${sanitizeForTerminal(body)}
</html>
`;
}
