/** The views that replace the failure's lines while a message is selected: its body, and the code that sent it. */
import type { FoundLines } from "../../diagnosis/analysis/source_lines.ts";
import {
  isClient,
  type TracedMessage,
} from "../../diagnosis/messages/message.ts";
import { preciseSeconds, shown } from "../../diagnosis/words/phrases.ts";
import { SERVICES } from "../../node/reply_limits.ts";
import { tableOf } from "../../runner/trace.ts";
import type { Stack } from "../../runtimes/shared/observer.ts";
import { fateOf, plainText } from "../text/event_words.ts";
import type { Excerpts } from "./excerpts.ts";
import { type Html, markup } from "./html.ts";
import { repeatMarks } from "./marks.ts";

/** The largest length of a body, in characters. */
const MAX_BODY = 1000;
/** The rows that a short body and its heading take from the code. */
const BODY_ROWS = 7;
/** With more lines for one type of message, a repeat says too little about a single message. */
const MAX_SENDERS = 3;

/** Returns the views, and the rules that show each while its radio button is checked. */
export async function selectionOf(
  messages: readonly TracedMessage[],
  found: FoundLines | undefined,
  excerpts: Excerpts,
  room: number,
): Promise<{ views: Html[]; style: string }> {
  const views: Html[] = [];
  for (const message of messages) {
    const { m, src, dest } = message;
    const marks = sendersOf(message, found).flatMap((stack) =>
      repeatMarks(stack, "Sent here")
    );
    const distinct = new Map(marks.map((one) => [JSON.stringify(one), one]));
    views.push(
      markup`<div class="view" data-message="${m}"><p><b>${
        plainText(`${src} → ${dest}`)
      }</b> <span class="soft">${timesOf(message)}</span></p>
<pre>${plainText(shown(message.body, MAX_BODY))}</pre>
<p class="soft">${originOf(src, marks.length > 0, found)}</p>
${await excerpts.show([...distinct.values()], room - BODY_ROWS)}</div>`,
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

function originOf(
  src: string,
  isKnown: boolean,
  found: FoundLines | undefined,
): string {
  if (isClient(src) || SERVICES.has(src)) {
    return `${src} is a ${
      isClient(src) ? "client" : "service"
    } of the test, not your code.`;
  }
  if (!isKnown) return "Gyre doesn't know which line sent this message.";
  return found?.other
    ? "In another run, which failed in the same way, such messages were sent by:"
    : "";
}

/**
 * Returns the stack that sent a message. A repeat with other messages only has
 * the stacks of those with the same type and the same kind of receiver.
 */
function sendersOf(
  message: TracedMessage,
  { senders, other }: Partial<FoundLines> = {},
): Stack[] {
  if (!senders || isClient(message.src) || SERVICES.has(message.src)) return [];
  const { stacks, byMessage } = senders;
  const stackOf = (index: number | undefined) => stacks[index!] ?? [];
  if (!other) return [stackOf(byMessage[message.m])];
  const table = tableOf(other.result);
  const kindOf = (id: string) => SERVICES.has(id) ? id : table.roleOf(id);
  const similar = table.messages.filter((one) =>
    kindOf(one.src) === "node" && kindOf(one.dest) === kindOf(message.dest) &&
    one.body.type === message.body.type
  );
  const indices = new Set(similar.map(({ m }) => byMessage[m]));
  const isComplete = !indices.has(undefined) && indices.size <= MAX_SENDERS;
  return isComplete ? [...indices].map(stackOf) : [];
}
