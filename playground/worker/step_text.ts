/** Says what happened in a single step. */
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import type { MessageRow } from "../panels.ts";
import type { TraceEvent } from "./trace_event.ts";

/** The text of a step without messages. */
export const NOTHING = "No message is sent in this step.";

/** A message's type, ends and body. */
type Named = Pick<MessageRow, "type" | "src" | "dest" | "body">;

/**
 * Returns a sentence.
 *
 * @param messageOf Returns a message by its number.
 */
export function stepText(
  lines: readonly string[],
  messageOf: (m: number) => Named | undefined,
): string {
  const events = lines.map((line): TraceEvent => JSON.parse(line));
  const sent = events.flatMap(({ e, m }) =>
    e === "send" ? messageOf(m!) ?? [] : []
  );
  for (const { e, m, node, kind } of events) {
    const message = m === undefined ? undefined : messageOf(m);
    if (e === "recv" && message) {
      const lost = events.flatMap(({ e, m }) =>
        e === "lost" ? messageOf(m!) ?? [] : []
      );
      return [
        `${gotText(message)}${alsoText(sent, message)}.`,
        ...lost.map(lostText),
      ]
        .join(" ");
    }
    if (e === "lost" && message) return lostText(message);
    if (e === "start") return `${node} starts.`;
    if (e === "fault") return `A fault begins: ${kind}${ofText(node)}.`;
    if (e === "heal") return "A fault ends.";
  }
  // No message has arrived, so only a timeout can have ended an operation.
  const isLate = events.some(({ e }) => e === "complete");
  if (isLate) return "A client has got no reply in time, and gives up.";
  const timedOut = events.find(({ e, how }) => e === "end" && how === "reaped");
  if (timedOut) return `A request of ${timedOut.node} times out.`;
  const [first] = sent;
  return first === undefined
    ? NOTHING
    : `${first.src} sends ${listText(sent)}.`;
}

function lostText(message: Named): string {
  return `${typeText(message)} from ${message.src} to ${message.dest} is lost.`;
}

function ofText(node: string | undefined): string {
  return node === undefined ? "" : ` of ${node}`;
}

/** Returns the type, with the answer if it is a vote. */
function typeText({ type, body }: Named): string {
  const isGranted = /"voteGranted":(true|false)/.exec(body)?.[1];
  return isGranted ? `${type} (${isGranted === "true" ? "yes" : "no"})` : type;
}

function gotText({ src, dest, ...message }: Named): string {
  const type = typeText({ src, dest, ...message });
  if (isSetUpClient(dest)) return `${type} of ${src} arrives`;
  return `${dest} gets ${type}${isSetUpClient(src) ? "" : ` from ${src}`}`;
}

/** Adds what was sent in the same step. */
function alsoText(sent: readonly Named[], { dest }: Named): string {
  const [first] = sent;
  if (first === undefined) return "";
  const who = first.src === dest ? "" : `${first.src} `;
  return `, and ${who}sends ${listText(sent)}`;
}

/** Lists messages of one sender: the first type with its receivers. */
function listText(sent: readonly Named[]): string {
  const [first] = sent;
  const { type, src } = first!;
  const to = sent.filter((one) => one.type === type && one.src === src)
    .map(({ dest }) => dest);
  const text = typeText(first!);
  return isSetUpClient(to[0]!) ? text : `${text} to ${to.join(", ")}`;
}
