/** Describes in a sentence what happened in a single step of the simulation. */
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import { isNonEmpty, type NonEmpty } from "../../lib/util/non_empty.ts";
import type { MessageRow } from "../panels.ts";
import { type KnownEvent, parseEvent } from "./trace_event.ts";

/** The text of a step without messages. */
export const NO_MESSAGE = "No message is sent in this step.";

type Message = Pick<MessageRow, "type" | "src" | "dest" | "body">;

/**
 * Describes a step by the event that has caused it.
 *
 * @param lines The step's lines of the trace.
 * @param getMessage Returns a message by its number.
 */
export function describeStep(
  lines: readonly string[],
  getMessage: (m: number) => Message | undefined,
): string {
  const events = lines.map(parseEvent);
  const listMessages = (kind: "send" | "lost") =>
    events.flatMap((event) => {
      if (event.e !== kind) return [];
      return getMessage(event.m) ?? [];
    });
  const sent = listMessages("send");

  for (const event of events) {
    switch (event.e) {
      case "recv":
      case "lost": {
        const message = getMessage(event.m);
        if (message === undefined) continue;
        if (event.e === "lost") return describeLoss(message);
        const losses = listMessages("lost").map(describeLoss);
        return [describeArrival(message, sent), ...losses].join(" ");
      }
      case "start":
        return `${event.node} starts.`;
      case "fault":
        return event.node === undefined
          ? `A fault begins: ${event.kind}.`
          : `A fault begins: ${event.kind} of ${event.node}.`;
      case "heal":
        return "A fault ends.";
    }
  }
  return describeTimerStep(events, sent);
}

/** Describes a step that no message, start or fault has caused. */
function describeTimerStep(
  events: readonly KnownEvent[],
  sent: readonly Message[],
): string {
  // No message has arrived, so only a timeout can have ended an operation.
  if (events.some(({ e }) => e === "complete")) {
    return "A client has got no reply in time, and gives up.";
  }
  // An RPC is "reaped" when its node stops waiting for the reply.
  const timeout = events.filter((event) => event.e === "end")
    .find(({ how }) => how === "reaped");
  if (timeout) return `A request of ${timeout.node} times out.`;
  return isNonEmpty(sent)
    ? `${sent[0].src} sends ${describeSent(sent)}.`
    : NO_MESSAGE;
}

function describeLoss(message: Message): string {
  const { src, dest } = message;
  return `${describeType(message)} from ${src} to ${dest} is lost.`;
}

/**
 * Returns a message's type. For a vote, it adds the answer, as in
 * "requestVoteReply (yes)".
 */
function describeType({ type, body }: Message): string {
  const granted = /"voteGranted":(true|false)/.exec(body)?.[1];
  if (granted === undefined) return type;
  return `${type} (${granted === "true" ? "yes" : "no"})`;
}

/** Describes a message that arrives, and those that are sent in the same step. */
function describeArrival(message: Message, sent: readonly Message[]): string {
  const receipt = describeReceipt(message);
  if (!isNonEmpty(sent)) return `${receipt}.`;
  const [{ src }] = sent;
  const sender = src === message.dest ? "" : `${src} `;
  return `${receipt}, and ${sender}sends ${describeSent(sent)}.`;
}

/**
 * Says who receives a message. The clients that set nodes up aren't in the
 * picture, so they aren't named.
 */
function describeReceipt(message: Message): string {
  const { src, dest } = message;
  const type = describeType(message);
  if (isSetUpClient(dest)) return `${type} of ${src} arrives`;
  if (isSetUpClient(src)) return `${dest} gets ${type}`;
  return `${dest} gets ${type} from ${src}`;
}

/**
 * Describes the first message, and lists all receivers to which its sender
 * sends that type.
 */
function describeSent(sent: Readonly<NonEmpty<Message>>): string {
  const [first] = sent;
  if (isSetUpClient(first.dest)) return describeType(first);
  const receivers = sent
    .filter(({ type, src }) => type === first.type && src === first.src)
    .map(({ dest }) => dest);
  return `${describeType(first)} to ${receivers.join(", ")}`;
}
