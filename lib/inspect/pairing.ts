/** Pairs the messages that a node sends now with those that it sent in a stored run. */
import type { Envelope } from "../report/text/event_words.ts";
import type { TracedBody } from "../sim/trace/event.ts";
import { canonical } from "../util/canonical.ts";
import { roleOf, type TimedMessage } from "./node_script.ts";

/** Returns a text that is the same for equal bodies. Ids differ each time, and so does the order of a set. */
export function contentOf({ msg_id: _, ...fields }: TracedBody): string {
  // Only the reply to a read of a set has a list without an order. Requests list values to pass on.
  const hasSets = fields.type === "read_ok" || fields.in_reply_to == null;
  return canonical(
    Object.entries(fields).sort().map(([field, value]) => [
      field,
      hasSets && Array.isArray(value) ? value.map(canonical).sort() : value,
    ]),
  );
}

interface Candidate {
  body: TracedBody;
  /** Its role and its content. */
  identity: string;
}

export function identityOf(message: Envelope): string {
  return roleOf(message) + contentOf(message.body);
}

/** Whether a message with another content may take the place of a stored one. */
type MayReplace = (stored: TimedMessage, body: TracedBody) => boolean;

export class Pairing {
  /** The new body of each stored message that the node has sent again. */
  readonly bodies: Map<TimedMessage, TracedBody> = new Map();
  readonly #paired = new Set<TracedBody>();
  /** By role: the new messages without a partner. */
  readonly #candidates = new Map<string, Candidate[]>();
  /** By identity: the number of stored messages without a partner. */
  readonly #unpaired = new Map<string, number>();
  readonly #mayReplace: MayReplace;

  constructor(
    awaited: readonly TimedMessage[],
    mayReplace: MayReplace = () => true,
  ) {
    this.#mayReplace = mayReplace;
    for (const message of awaited) {
      this.#candidates.set(roleOf(message), []);
      this.#count(identityOf(message), 1);
    }
  }

  /** Takes a message that the node has sent now. */
  offer(message: Envelope): void {
    this.#candidates.get(roleOf(message))
      ?.push({ body: message.body, identity: identityOf(message) });
  }

  /**
   * Looks for the partner of a stored message. Threads may swap two requests, so one
   * with another content counts only if it equals no other stored message.
   */
  pair(stored: TimedMessage): "equal" | "similar" | undefined {
    const candidates = this.#candidates.get(roleOf(stored))!;
    const identity = identityOf(stored);
    const equal = candidates.findIndex((one) => one.identity === identity);
    const at = equal >= 0
      ? equal
      : candidates.findIndex((one) =>
        !this.#unpaired.get(one.identity) && this.#mayReplace(stored, one.body)
      );
    if (at < 0) return undefined;
    const { body } = candidates.splice(at, 1)[0]!;
    this.bodies.set(stored, body);
    this.#paired.add(body);
    this.#count(identity, -1);
    return equal >= 0 ? "equal" : "similar";
  }

  /** Whether a message that the node has sent now has taken the place of a stored one. */
  isPaired({ body }: Envelope): boolean {
    return this.#paired.has(body);
  }

  #count(identity: string, change: number): void {
    this.#unpaired.set(identity, (this.#unpaired.get(identity) ?? 0) + change);
  }
}
