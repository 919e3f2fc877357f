/** Explains why a request has no reply although its node has sent something. */
import type { HistoryEntry } from "../checkers/history.ts";
import { isClient, type SentMessage } from "./network.ts";
import type { TestResult } from "./result.ts";
import { SET_UP_ID } from "./set_up_client.ts";

/** The maximum number of characters of a message in an explanation. */
const SHOWN = 200;
/** The number of messages that are searched for a wrong reply. */
const SEARCHED = 20_000;
/** The most frequent reason why a node gets no replies. */
const BLOCKED =
  "A handler that waits for a reply must not keep the node from reading stdin";

/**
 * Returns a probable reason why a node has not replied to a request of the set-up.
 *
 * @param node The node's id.
 * @param messages All messages so far.
 * @param unfinished What it has printed without a line break at the end.
 */
export function whyUninitialized(
  node: string,
  messages: readonly SentMessage[],
  unfinished: string,
): string {
  if (unfinished !== "") return withoutBreak("it", unfinished);
  const last = messages.findLast(({ src }) => src === node);
  if (last === undefined) {
    return "it has sent nothing: a program must flush its output after each line";
  }
  const problem = problemWithId(JSON.parse(last.line).body.in_reply_to);
  return `its last message${problem ? ` has ${problem}` : " was"}: ${
    last.line.slice(0, SHOWN)
  }`;
}

/**
 * Looks for a node's reply that didn't reach its client, because of a wrong id,
 * a wrong address or a missing line break.
 *
 * @param result The result of a test.
 * @returns What is wrong with the first one.
 */
export function findWrongReply(
  { history, messages, unfinished }: TestResult,
): string | undefined {
  const entry = history.find(({ error }) => error?.startsWith("no reply"));
  if (entry === undefined) return undefined;
  const { node } = entry;
  const text = unfinished[node];
  return text === undefined
    ? findMisaddressed(entry, messages)
    : withoutBreak(node, text);
}

function findMisaddressed(
  { node, process, invokedAt }: HistoryEntry,
  messages: readonly SentMessage[],
): string | undefined {
  const [client] = process.split(".");
  const start = messages.findIndex(({ src, dest, sentUs }) =>
    src === client && dest === node && sentUs > invokedAt * 1000 - 1
  );
  if (start === -1) return undefined;
  const request = JSON.parse(messages[start]!.line).body;
  const isReply = (body: Record<string, unknown>) =>
    body["in_reply_to"] === request.msg_id &&
    body["type"] === `${request.type}_ok`;
  for (const message of messages.slice(start + 1, start + SEARCHED)) {
    const { src, dest, line } = message;
    if (src !== node && dest !== node) continue;
    const { body } = JSON.parse(line);
    if (src === client && body.in_reply_to === undefined) break; // its next request
    const shown = `: ${line.slice(0, SHOWN)}`;
    if (src === node && dest === client) {
      const problem = problemWithId(body.in_reply_to, request.msg_id);
      if (problem) return `${node}'s reply to ${client} has ${problem}${shown}`;
    } else if ([node, SET_UP_ID].includes(dest) && isReply(body)) {
      if (src !== node) {
        return `'src' and 'dest' are swapped in ${node}'s reply to ${client}${shown}`;
      }
      const receiver = dest === node ? "itself" : dest;
      return `${node} sent its reply to ${receiver}: 'dest' must be the request's 'src', ${client}${shown}`;
    }
  }
  return undefined;
}

/** What is wrong with the `in_reply_to` of a reply; `undefined` if it may be correct. */
function problemWithId(id: unknown, expected = id): string | undefined {
  const rule = "which must be the request's 'msg_id'";
  return id === undefined
    ? `no 'in_reply_to', ${rule}`
    : typeof id !== "number"
    ? "an 'in_reply_to' that is not a number"
    : id !== expected
    ? `the 'in_reply_to' ${id}, ${rule}, ${expected}`
    : undefined;
}

/**
 * Tells what a node did last before it failed to answer a request.
 *
 * @param result The result of a test whose first request without a reply has no other explanation.
 */
export function lastStep(
  { history, messages }: TestResult,
): string | undefined {
  const entry = history.find(({ error }) => error === "no reply");
  if (entry === undefined) return undefined;
  const { node, invokedAt, request } = entry;
  const from = messages.findIndex(({ sentUs }) => sentUs >= invokedAt * 1000);
  const later = messages.slice(from, from + SEARCHED);
  const sent = later.filter(({ src }) => src === node);
  if (sent.length === 0) {
    return `${node} has printed nothing since it got "${
      request!.type
    }": does it flush its output after each line?`;
  }
  for (const { dest, line, lost } of sent) {
    const { type, msg_id, in_reply_to } = JSON.parse(line).body;
    if (isClient(dest) || msg_id === undefined || in_reply_to !== undefined) {
      continue;
    }
    if (lost !== undefined) return undefined; // a fault explains it
    const step = `${node} sent "${type}" to ${dest}`;
    const reply = later.filter((message) =>
      message.src === dest && message.dest === node
    ).map((message) => JSON.parse(message.line).body)
      .find((body) => body.in_reply_to === msg_id);
    if (reply === undefined) return `${step}, which did not reply. ${BLOCKED}`;
    return reply.type === "error"
      ? `${step}, got error ${reply.code} (${reply.text}), and did not reply to its client`
      : `${step}, got the reply, and did not reply to its client. ${BLOCKED}`;
  }
  return undefined;
}

function withoutBreak(who: string, text: string): string {
  return `${who} has printed a message without a line break after it: ${
    text.slice(0, SHOWN)
  }`;
}
