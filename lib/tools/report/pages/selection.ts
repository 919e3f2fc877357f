/**
 * Renders a view for each message in a report's diagram, with the message's
 * body and the code that sent it. When the reader selects a message, its view
 * replaces the failure's source lines.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { isClient } from "../../../testing/causes/messages/message.ts";
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";
import { type Html, markup } from "../../../testing/util/html.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";
import { plainText } from "../../util/plain_text.ts";
import type { ExcerptRenderer } from "./excerpt_renderer.ts";

/**
 * Returns the views, and the CSS rules that show a view while its message's
 * radio button is checked.
 */
export async function renderMessageViews(
  arrows: readonly Arrow[],
  excerpts: ExcerptRenderer,
): Promise<{ views: Html[]; style: string }> {
  const views: Html[] = [];
  for (const arrow of arrows) {
    const { m, src, dest, body, senders } = arrow;
    const ends = plainText(`${src} → ${dest}`);
    const times = describeTimes(arrow);
    const code = await excerpts.render(senders);
    views.push(
      markup`<div class="view" data-message="${m}"><p><b>${ends}</b> <span class="soft">${times}</span></p>
<pre>${body}</pre>
<p class="soft">${explainMissingCode(arrow)}</p>
${code}</div>`,
    );
  }
  const style = arrows.map(({ m }) =>
    `.panes:has([value="${m}"]:checked) [data-message="${m}"]{display:grid}`
  ).join("");
  return { views, style };
}

function describeTimes({ atMs, arrivedMs, fate }: Arrow): string {
  if (atMs < 0) return "sent during the set-up";
  const parts = [`sent at ${formatPreciseSeconds(atMs)}`];
  if (arrivedMs !== undefined) {
    parts.push(`arrived at ${formatPreciseSeconds(arrivedMs)}`);
  }
  if (fate) parts.push(fate);
  else if (arrivedMs === undefined) parts.push("never arrived");
  return parts.join(", ");
}

function explainMissingCode({ src, senders }: Arrow): string {
  if (isClient(src)) return `${src} is a client of the test, not your code.`;
  if (SERVICES.has(src)) {
    return `${src} is a service of the test, not your code.`;
  }
  if (senders.length > 0) return "";
  return "Gyre doesn't know which line sent this message.";
}
