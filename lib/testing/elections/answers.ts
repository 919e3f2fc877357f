/**
 * Gives answers a type of their own. Some programs wrap all messages between
 * nodes in one type, so that a follower seems to send heartbeats, too.
 */
import type { PeerMessage } from "./leader_watch.ts";

/** Held messages arrive together, and their answers leave within this time. */
const MAX_BURST_US = 10_000;

/** The latest arrivals on a link, which have one type. */
interface Burst {
  type: string;
  fromUs: number;
  unansweredCount: number;
}

/** Recognizes a message that answers another of the same type. */
export class Answers {
  /** The latest arrivals on each link, until their receiver has written back. */
  readonly #burstByLink = new Map<string, Burst>();

  /** Returns a message that is being sent, with another type if it is such an answer. */
  label(message: PeerMessage, nowUs: number): PeerMessage {
    const { src, dest, type } = message;
    const linkBack = toLink(dest, src);
    const burst = this.#burstByLink.get(linkBack);
    const isAnswer = burst?.type === type;
    const expectsMore = isAnswer && --burst.unansweredCount > 0 &&
      nowUs - burst.fromUs <= MAX_BURST_US;
    if (!expectsMore) this.#burstByLink.delete(linkBack);
    return isAnswer ? { src, dest, type: `answer to ${type}` } : message;
  }

  /** Notes the arrival of a message that {@linkcode label} has returned. */
  noteArrival({ src, dest, type }: PeerMessage, nowUs: number): void {
    const link = toLink(src, dest);
    const burst = this.#burstByLink.get(link);
    if (burst?.type === type && nowUs - burst.fromUs <= MAX_BURST_US) {
      burst.unansweredCount++;
    } else {
      this.#burstByLink.set(link, { type, fromUs: nowUs, unansweredCount: 1 });
    }
  }
}

function toLink(src: string, dest: string): string {
  return `${src} ${dest}`;
}
