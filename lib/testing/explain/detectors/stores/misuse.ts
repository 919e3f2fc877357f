/**
 * The ways to misuse a key-value store, with the evidence that each is sure to
 * have.
 */
import type { TracedMessage } from "../../messages/message.ts";
import type { StoreCause } from "../cause.ts";
import type { Access } from "./accesses.ts";

/** A key's value, and the node that stored it. */
type StoredVersion = NonNullable<StoreCause["latest"]>;

/** A node replaced a value that it didn't know. */
export interface Overwrite extends StoreCause {
  kind: "overwrite";
  /**
   * The last message, if any, is the reply in which the node saw another value.
   */
  messages: readonly [
    write: TracedMessage,
    replacedWrite: TracedMessage,
    ...readReply: TracedMessage[],
  ];
  latest: StoredVersion;
}

/** A node read an old value. */
export interface StaleRead extends StoreCause {
  kind: "stale-read";
  messages: readonly [
    read: TracedMessage,
    missedWrite: TracedMessage,
    reply: TracedMessage,
  ];
  latest: StoredVersion;
}

/** A node ignored a failed `cas`, or stored `null` as a sum. */
export interface FaultyUpdate extends StoreCause {
  kind: "ignored-conflict" | "null-stored";
  messages: readonly [request: TracedMessage, reply: TracedMessage];
}

/** A {@linkcode StoreCause} as the detectors return it. */
export type StoreMisuse = Overwrite | StaleRead | FaultyUpdate;

/** Returns the version that an access stored. */
export function toStoredVersion({ value, request }: Access): StoredVersion {
  return { value, writer: request.src };
}

/** Returns a cause that blames a single access. */
export function toFaultyUpdate(
  kind: FaultyUpdate["kind"],
  { request, reply, latest }: Access,
): FaultyUpdate {
  const cause: FaultyUpdate = {
    kind,
    node: request.src,
    atMs: reply.sentMs,
    messages: [request, reply],
  };
  if (latest) cause.latest = toStoredVersion(latest);
  return cause;
}
