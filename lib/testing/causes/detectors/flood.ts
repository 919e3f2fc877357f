/** Types for floods: runs in which the nodes send far too many messages. */
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { PlainCause } from "./cause.ts";

/** Nodes forward a message to each other forever. */
export interface ForwardingLoop extends PlainCause {
  /** Reports and stored runs call a forwarding loop a circle. */
  kind: "circle";
  /** One trip around the loop, starting and ending at `node`. */
  messages: Readonly<NonEmpty<TracedMessage>>;
}

/** A node sends the same message again and again. */
export interface Storm extends PlainCause {
  kind: "storm";
  /** The number of times that the node sent the message. */
  count: number;
  /**
   * The first copies of the message, each followed by its reply if it has one.
   */
  messages: Readonly<NonEmpty<TracedMessage>>;
}

/** An explanation for excessive traffic. */
export type Flood = ForwardingLoop | Storm;
