/** The colours of messages in diagrams and in the playground. */
import { isAnswer } from "../explain/messages/linker.ts";
import type { TracedBody } from "../trace/event.ts";

/** The colour of an indefinite error, after which the outcome is unknown. */
export const FAILED_COLOUR = "#d93025";
/**
 * The colour of a definite error, which means that the request had no effect.
 */
export const REFUSED_COLOUR = "#b06000";
/**
 * The palette for message types. Its colours are distinct from each other, and
 * from the red and green bars of RPCs.
 */
export const COLOURS: readonly string[] = [
  "#1f6fb4",
  "#b8860b",
  "#7b4ab3",
  "#0f8b8d",
  "#c2410c",
  "#4d5b6b",
  "#a61e69",
  "#2f5d1e",
  "#5b6ee1",
  "#8a5a2b",
  "#3d3d99",
];

/**
 * Whether a message is drawn as a reply, to an RPC or to a message of Raft.
 * This looks only at the body, because the request may lie outside the picture.
 */
export function looksLikeReply(body: TracedBody): boolean {
  return isAnswer({ body }) || body.type.endsWith("Reply");
}

/**
 * Returns the type of a message's request. A reply has the colour of its
 * request. Raft's replies have no `in_reply_to`, but a name such as
 * `requestVoteReply`.
 */
export function baseType(type: string): string {
  return type.replace(/(_ok|Reply)$/, "");
}

/**
 * Sorts request types into the order in which the playground and the player
 * assign colours. Key-value requests come first, so that they have the same
 * colours in every run.
 */
export function inColourOrder(types: readonly string[]): string[] {
  const usesStore = types.includes("write") || types.includes("cas");
  const storeTypes = usesStore ? ["read", "write", "cas"] : [];
  return [...new Set([...storeTypes, ...types])];
}
