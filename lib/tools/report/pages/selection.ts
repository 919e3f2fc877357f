/** The views that replace the failure's lines while a message is selected: its body, and the code that sent it. */
import { isClient } from "../../../testing/explain/messages/message.ts";
import { formatPreciseSeconds } from "../../../testing/explain/phrases.ts";
import { SERVICES } from "../../../core/node/services.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import type { Excerpts } from "./excerpts.ts";
import { type Html, markup } from "../../../util/html.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";

/** The rows that a short body and its heading take from the code. */
const BODY_ROWS = 7;

/** Returns the views, and the rules that show each while its radio button is checked. */
export async function selectionOf(
  arrows: readonly Arrow[],
  excerpts: Excerpts,
  room: number,
): Promise<{ views: Html[]; style: string }> {
  const views: Html[] = [];
  for (const arrow of arrows) {
    const { m, src, dest, body, senders } = arrow;
    views.push(
      markup`<div class="view" data-message="${m}"><p><b>${
        plainText(`${src} → ${dest}`)
      }</b> <span class="soft">${timesOf(arrow)}</span></p>
<pre>${body}</pre>
<p class="soft">${originOf(src, senders.length > 0)}</p>
${await excerpts.show(senders, room - BODY_ROWS)}</div>`,
    );
  }
  const style = arrows.map(({ m }) =>
    `.panes:has([value="${m}"]:checked) [data-message="${m}"]{display:grid}`
  ).join("");
  return { views, style };
}

function timesOf({ atMs, arrivedMs, fate }: Arrow): string {
  if (atMs < 0) return "sent during the set-up";
  return [
    `sent at ${formatPreciseSeconds(atMs)}`,
    arrivedMs !== undefined && `arrived at ${formatPreciseSeconds(arrivedMs)}`,
    fate,
  ].filter(Boolean).join(", ");
}

function originOf(src: string, isKnown: boolean): string {
  if (isClient(src) || SERVICES.has(src)) {
    return `${src} is a ${
      isClient(src) ? "client" : "service"
    } of the test, not your code.`;
  }
  return isKnown ? "" : "Gyre doesn't know which line sent this message.";
}
