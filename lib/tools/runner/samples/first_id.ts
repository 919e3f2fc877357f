/**
 * Recognises the random `msg_id` with which a node on Gyre's library starts.
 */
import { readMessage } from "./messages.ts";

/** The library's flag that replaces the random id. */
export const FIRST_ID_FLAG = "--first-msg-id";
/**
 * Ids from this value up are taken to be random. A random id is smaller in only
 * one of four billion starts.
 */
const MIN_RANDOM_ID = 2 ** 20;

/** Returns the `msg_id` in the first line of an output, if it has one. */
export function firstMsgId([first = ""]: readonly string[]): unknown {
  return readMessage(first)?.body["msg_id"];
}

/** Whether the first line of an output has a random `msg_id`. */
export function startsWithRandomId(lines: readonly string[]): boolean {
  const id = firstMsgId(lines);
  return typeof id === "number" && id >= MIN_RANDOM_ID;
}
