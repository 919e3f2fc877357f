/** The colours of messages in diagrams and in the playground. */
import { isReplyLike } from "../causes/messages/linker.ts";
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
 * Whether to draw a message as a reply: either an RPC reply or a Raft reply.
 * This looks only at the body, because the request may lie outside the diagram.
 */
export function looksLikeReply(body: TracedBody): boolean {
  return isReplyLike({ body }) || body.type.endsWith("Reply");
}

/**
 * Strips the reply suffix from a message type, so that a reply gets the colour
 * of its request: "read_ok" becomes "read", and Raft's "requestVoteReply"
 * becomes "requestVote".
 */
export function baseType(type: string): string {
  return type.replace(/(_ok|Reply)$/, "");
}

/**
 * Returns the distinct request types in the order in which the playground
 * assigns colours. If the run uses "write" or "cas", all three key-value types
 * are put first, so that they have the same colours in every run.
 */
export function inColourOrder(types: readonly string[]): string[] {
  const usesStore = types.includes("write") || types.includes("cas");
  const storeTypes = usesStore ? ["read", "write", "cas"] : [];
  return [...new Set([...storeTypes, ...types])];
}
