/** The views that replace the failure's lines while a message is selected: its body, and the code that sent it. */
import {
  isClient,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import { preciseSeconds, shown } from "../../../testing/explain/phrases.ts";
import { SERVICES } from "../../../core/node/reply_limits.ts";
import { repeatMarks } from "../evidence/code_marks.ts";
import type { FoundLines } from "../evidence/told_run.ts";
import { fateOf, plainText } from "../text/event_words.ts";
import type { Excerpts } from "./excerpts.ts";
import { type Html, markup } from "../../../util/html.ts";

/** The largest length of a body, in characters. */
const MAX_BODY = 1000;
/** The rows that a short body and its heading take from the code. */
const BODY_ROWS = 7;

/** Returns the views, and the rules that show each while its radio button is checked. */
export async function selectionOf(
  messages: readonly TracedMessage[],
  found: FoundLines | undefined,
  excerpts: Excerpts,
  room: number,
): Promise<{ views: Html[]; style: string }> {
  const { stacks = [], byMessage = [] } = found?.senders ?? {};
  const views: Html[] = [];
  for (const message of messages) {
    const { m, src, dest } = message;
    const marks = repeatMarks(stacks[byMessage[m]!] ?? [], "Sent here");
    views.push(
      markup`<div class="view" data-message="${m}"><p><b>${
        plainText(`${src} → ${dest}`)
      }</b> <span class="soft">${timesOf(message)}</span></p>
<pre>${plainText(shown(message.body, MAX_BODY))}</pre>
<p class="soft">${originOf(src, marks.length > 0)}</p>
${await excerpts.show(marks, room - BODY_ROWS)}</div>`,
    );
  }
  const style = messages.map(({ m }) =>
    `.panes:has([value="${m}"]:checked) [data-message="${m}"]{display:grid}`
  ).join("");
  return { views, style };
}

function timesOf({ sentMs, arrivedMs, arrivals, lost }: TracedMessage): string {
  if (sentMs < 0) return "sent during the set-up";
  return [
    `sent at ${preciseSeconds(sentMs)}`,
    arrivals > 0 && `arrived at ${preciseSeconds(arrivedMs)}`,
    fateOf({ lost, arrivals }),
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
