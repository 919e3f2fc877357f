/**
 * Types for the misuses of a key-value store. Each narrows `StoreCause` to the
 * evidence that its detector guarantees.
 */
import type { TracedMessage } from "../../messages/message.ts";
import type { StoreCause } from "../cause.ts";
import type { Access } from "./accesses.ts";

/** A key's value, and the node that stored it. */
type StoredVersion = NonNullable<StoreCause["latest"]>;

/** A node overwrote a value that it had never seen. */
export interface Overwrite extends StoreCause {
  kind: "overwrite";
  /** `readReply` is present if the write was based on an outdated read. */
  messages:
    | readonly [write: TracedMessage, replacedWrite: TracedMessage]
    | readonly [
      write: TracedMessage,
      replacedWrite: TracedMessage,
      readReply: TracedMessage,
    ];
  latest: StoredVersion;
}

/** A store answered a node's read with an outdated value. */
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
  { request, reply, lastWrite }: Access,
): FaultyUpdate {
  const cause: FaultyUpdate = {
    kind,
    node: request.src,
    atMs: reply.sentMs,
    messages: [request, reply],
  };
  if (lastWrite) cause.latest = toStoredVersion(lastWrite);
  return cause;
}
