/**
 * The advice for lost values and floods: when to send a message, and when to
 * repeat it. The playground shows it, and has its own words for all other causes.
 */
import type { Remedy } from "../../../testing/causes/detectors/cause.ts";

const SENDING_KINDS = [
  "repeat",
  "keep-repeating",
  "repeat-on-timer",
  "send-sooner",
  "wait-for-reply",
  "repeat-less",
  "forward-once",
  "ignore-replies",
  "read-again",
] as const;

/** A remedy for a lost or slow value, or for a flood. */
export type SendingRemedy = Extract<
  Remedy,
  { kind: (typeof SENDING_KINDS)[number] }
>;

/** Whether {@linkcode sendingFixText} has words for a remedy. */
export function isAboutSending(remedy: Remedy): remedy is SendingRemedy {
  return SENDING_KINDS.some((kind) => kind === remedy.kind);
}

/** Returns the text after "Fix:", without a full stop. */
export function sendingFixText(remedy: SendingRemedy): string {
  switch (remedy.kind) {
    case "repeat":
      return "wait for each acknowledgement with a timeout, and repeat the message until one comes, but don't let the client wait for that";
    case "keep-repeating": {
      const problem =
        `${remedy.node} stopped trying, although nothing had acknowledged the value`;
      return remedy.followsOtherReply
        ? `${problem}. It had just got the reply to another message: check what an acknowledgement removes, and what else ends the retries`
        : `${problem}: go on until an acknowledgement comes`;
    }
    case "repeat-on-timer": {
      const idle = formatDuration(remedy.ms);
      return `${remedy.node} was idle for ${idle}, and repeated the value only when its next input came: retry on a timer`;
    }
    case "send-sooner": {
      const delay = formatDuration(remedy.ms);
      return `${remedy.node} kept the value for ${delay}: pass values on sooner`;
    }
    case "wait-for-reply": {
      const interval = formatDuration(remedy.everyMs);
      const latency = formatDuration(remedy.replyMs);
      return `${remedy.node} repeats a message after ${interval}, but its reply takes ${latency}: raise the timeout or the interval`;
    }
    case "repeat-less": {
      const interval = formatDuration(remedy.everyMs);
      const problem = `${remedy.node} repeats a message every ${interval}`;
      return remedy.isAnswered
        ? `${problem}, even after its reply: stop then, or repeat it less often`
        : `${problem}: repeat it less often`;
    }
    case "forward-once":
      return "pass a message on only the first time";
    case "ignore-replies":
      return "don't answer replies or errors, not even those of an unknown type";
    case "read-again":
      return "read the value again before each repeat of the cas";
  }
}

/** Formats a duration, with a fraction only if it is very short. */
function formatDuration(ms: number): string {
  return `${ms < 10 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`;
}
