/**
 * Reads the messages of a sample (a fixed input with its expected output), and
 * pairs its requests with their replies.
 */
import { canonical } from "../../../util/canonical.ts";
import { parseExact, parseUnsafeInteger } from "../../../util/exact_json.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isObject } from "../../../util/is_object.ts";
import { orElse } from "../../../util/or_else.ts";
import { isTooDeep } from "../../../testing/util/json_depth.ts";

/** A line that is a message, or only a message's body. */
export interface SampleMessage {
  /** The whole message, or `undefined` if the line is only a body. */
  envelope: Record<string, unknown> | undefined;
  body: Record<string, unknown>;
}

/** An input line that asks for a reply. */
export interface Request {
  /** The number of its line in the input, from 1. */
  line: number;
  type: unknown;
  src: unknown;
  msgId: unknown;
}

/**
 * Parses a line, or returns `undefined` if it is text. JSON that is nested too
 * deeply counts as text.
 */
export function readJson(line: string): unknown {
  if (isTooDeep(line)) return undefined;
  return orElse(() => parseExact(line, parseUnsafeInteger), undefined);
}

/** Parses a message or a body. Returns `undefined` for any other line. */
export function readMessage(line: string): SampleMessage | undefined {
  // A failed parse is slow, and most broken lines don't look like an object.
  const text = line.trim();
  if (!text.startsWith("{") || !text.endsWith("}")) return undefined;
  const value = readJson(line);
  if (!isObject(value)) return undefined;
  const { body } = value;
  if ("dest" in value && isObject(body)) return { envelope: value, body };
  return "type" in value ? { envelope: undefined, body: value } : undefined;
}

/** Returns the messages that ask for a reply. */
export function requestsIn(input: readonly string[]): Request[] {
  return input.flatMap((text, index) => {
    const message = readMessage(text);
    if (message === undefined) return [];
    const { envelope, body } = message;
    const { type, msg_id: msgId, in_reply_to: repliesTo } = body;
    if (msgId === undefined || repliesTo !== undefined) return [];
    return { line: index + 1, type, src: envelope?.["src"], msgId };
  });
}

/**
 * Returns the reply to each request that has one. Requests with the same id
 * need a reply each.
 */
export function findReplies(
  requests: readonly Request[],
  output: readonly string[],
): Map<Request, SampleMessage> {
  const waitingById = groupBy(requests, ({ msgId }) => canonical(msgId));
  const replies = new Map<Request, SampleMessage>();
  for (const message of output.flatMap((line) => readMessage(line) ?? [])) {
    const repliesTo = message.body["in_reply_to"];
    if (repliesTo === undefined) continue;
    const waiting: Request[] = waitingById.get(canonical(repliesTo)) ?? [];
    const request = waiting.find(({ src }) => mayBeSentTo(message, src));
    if (request === undefined) continue;
    waiting.splice(waiting.indexOf(request), 1);
    replies.set(request, message);
  }
  return replies;
}

/**
 * Whether a reply may be meant for a request's sender. If either line is only a
 * body, there are no addresses to compare.
 */
function mayBeSentTo({ envelope }: SampleMessage, sender: unknown): boolean {
  if (envelope === undefined || sender === undefined) return true;
  return envelope["dest"] === sender;
}
