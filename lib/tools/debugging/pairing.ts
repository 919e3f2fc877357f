/**
 * Pairs the messages that a node sends in a replay with those that it sent in
 * the stored run. Two messages can be paired if they have the same "role": the
 * same receiver, and either the same type and key or the same `in_reply_to`.
 */
import {
  type AddressedBody,
  isReply,
} from "../../testing/causes/messages/linker.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { roleOf, type TimedMessage } from "./node_script.ts";

/**
 * Returns a key for comparing message bodies. The key ignores the value of
 * `msg_id` and the order of elements in sets, which both vary between runs. It
 * records whether a reply's `msg_id` has a wrong type, because that may be the
 * failure.
 */
export function contentOf({ msg_id, ...fields }: TracedBody): string {
  // Treat arrays as sets in replies to reads, and in requests, which list
  // values to pass on. In other replies, the order matters.
  const hasSets = fields.type === "read_ok" || !isReply({ body: fields });
  const hasWrongId = fields.in_reply_to != null && !isMissingOrInteger(msg_id);
  const normalize = (value: unknown) =>
    hasSets && Array.isArray(value) ? value.map(canonical).sort() : value;
  const entries = Object.entries(fields)
    .map(([field, value]) => [field, normalize(value)]);
  return canonical([hasWrongId, Object.fromEntries(entries)]);
}

function isMissingOrInteger(id: unknown): boolean {
  return id === undefined || Number.isInteger(id) || typeof id === "bigint";
}

/** A message from the replay that is not paired yet. */
interface Candidate {
  body: TracedBody;
  /** The message's role and content, from {@linkcode identityOf}. */
  identity: string;
}

/** Returns a key that is equal for messages with the same role and content. */
export function identityOf(message: AddressedBody): string {
  return roleOf(message) + contentOf(message.body);
}

/**
 * Pairs the messages of a replay with the stored messages that the replay waits
 * for. Each message is paired at most once.
 */
export class Pairing {
  /** The new body of each stored message that the node has sent again. */
  readonly bodies: Map<TimedMessage, TracedBody> = new Map();
  readonly #paired = new Set<TracedBody>();
  /** The messages sent in the replay that are not paired yet, by role. */
  readonly #candidates = new Map<string, Candidate[]>();
  /** The number of stored messages that are not paired yet, by identity. */
  readonly #unpairedCounts = new Map<string, number>();

  constructor(awaited: readonly TimedMessage[]) {
    for (const message of awaited) {
      // Messages with other roles can never be paired, so `offer` drops them.
      this.#candidates.set(roleOf(message), []);
      this.#adjustUnpaired(identityOf(message), 1);
    }
  }

  /** Records a message that the node has sent in the replay. */
  offer(message: AddressedBody): void {
    this.#candidates.get(roleOf(message))
      ?.push({ body: message.body, identity: identityOf(message) });
  }

  /**
   * Pairs a stored message with one from the replay, preferably an equal one. A
   * message with different content is accepted only if it doesn't equal another
   * unpaired stored message, because threads may send two requests in either
   * order.
   *
   * @param mayReplace Whether a body with different content may stand in for the stored one.
   */
  pair(
    stored: TimedMessage,
    mayReplace: (body: TracedBody) => boolean = () => true,
  ): "equal" | "similar" | undefined {
    const candidates = this.#candidates.get(roleOf(stored)) ?? [];
    const identity = identityOf(stored);
    const isReplacement = (candidate: Candidate) =>
      !this.#unpairedCounts.get(candidate.identity) &&
      mayReplace(candidate.body);
    const equal = candidates.find((candidate) =>
      candidate.identity === identity
    );
    const match = equal ?? candidates.find(isReplacement);
    if (match === undefined) return undefined;
    candidates.splice(candidates.indexOf(match), 1);
    this.bodies.set(stored, match.body);
    this.#paired.add(match.body);
    this.#adjustUnpaired(identity, -1);
    return equal ? "equal" : "similar";
  }

  /** Whether a message from the replay has been paired with a stored one. */
  isPaired({ body }: AddressedBody): boolean {
    return this.#paired.has(body);
  }

  #adjustUnpaired(identity: string, change: number): void {
    this.#unpairedCounts.set(
      identity,
      (this.#unpairedCounts.get(identity) ?? 0) + change,
    );
  }
}
