/** The two causes of too many messages. */
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { PlainCause } from "./cause.ts";

/** Nodes pass a message around without end. */
export interface Circle extends PlainCause {
  kind: "circle";
  /** One round, which starts and ends at `node`. */
  messages: Readonly<NonEmpty<TracedMessage>>;
}

/** A node sends the same message again and again. */
export interface Storm extends PlainCause {
  kind: "storm";
  /**
   * The first copies of the message, each followed by its reply if it has one.
   */
  messages: Readonly<NonEmpty<TracedMessage>>;
}

/** A cause of too many messages. */
export type Flood = Circle | Storm;
