/**
 * Counts the messages of a cluster, and detects a storm: a round with too many
 * messages to measure.
 */
import { findProgramFlood } from "../../../testing/causes/detectors/storm.ts";
import { createSubject } from "../../../testing/causes/messages/subject.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { MessageLog } from "../../runner/message_log.ts";
import type { SentMessage } from "../../runner/network.ts";
import { tableOf } from "../../runner/trace.ts";
import { asksForReply, type Counts, noCounts } from "../sample.ts";
import type { Flow, Storm } from "../verdict.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** The description of a storm is based on this many of its last messages. */
const LAST_MESSAGES = 1000;

/**
 * The fate of a message: lost, delivered between nodes, sent to a service, or
 * anything else, such as a reply to a client.
 */
export type MessageKind = "lost" | "delivered" | "service" | "other";

/**
 * The message counters of a cluster. Calls `onStorm` if a round has too many.
 */
export class Traffic {
  readonly counts: Counts & Record<"delivered" | "writes" | "answers", number> =
    {
      ...noCounts(),
      delivered: 0,
      writes: 0,
      answers: 0,
    };
  readonly #limit: number;
  readonly #onStorm: (storm: Omit<Storm, "loses">) => void;
  #round = new MessageLog();
  #last: SentMessage[] = [];

  constructor(nodes: number, onStorm: (storm: Omit<Storm, "loses">) => void) {
    this.#limit = THRESHOLDS.stormMessages * nodes;
    this.#onStorm = onStorm;
  }

  startRound(): void {
    this.#round = new MessageLog();
    this.#last = [];
  }

  /** Counts a message, and reports a storm when the round reaches its limit. */
  count(message: SentMessage, kind: MessageKind): void {
    const { counts } = this;
    if (kind === "service") counts.serviceCalls++;
    if (kind === "delivered") counts.delivered++;
    if (kind === "lost") counts.unanswered++;
    if (kind === "lost" && asksForReply(message.line)) counts.rpcs++;
    this.#round.add(message);
    const left = this.#limit - this.#round.count;
    if (left >= 0 && left < LAST_MESSAGES) this.#last.push(message);
    if (left !== 0) return; // only the message at the limit reports the storm
    this.#onStorm({
      messages: this.#limit,
      flows: groupIntoFlows(this.#last),
      cause: findProgramFlood(
        createSubject(tableOf({ messages: this.#round.kept })),
      ),
    });
  }
}

/**
 * Groups messages by their type, and then by their direction. The most frequent
 * come first.
 */
function groupIntoFlows(messages: readonly SentMessage[]): Flow[] {
  const types = largestGroupsFirst(
    messages,
    ({ line }) => `${JSON.parse(line).body.type}`,
  );
  return types.map(([type, ofType]) => ({
    type,
    share: ofType.length / messages.length,
    directions: listDirections(ofType),
  }));
}

function listDirections(messages: readonly SentMessage[]): Flow["directions"] {
  const groups = largestGroupsFirst(
    messages,
    ({ src, dest }) => `${src} ${dest}`,
  );
  return groups.map(([, [first]]) => ({ src: first.src, dest: first.dest }));
}

function largestGroupsFirst(
  messages: readonly SentMessage[],
  keyOf: (message: SentMessage) => string,
): [string, NonEmpty<SentMessage>][] {
  return [...groupBy(messages, keyOf)].sort(([, x], [, y]) =>
    y.length - x.length
  );
}
