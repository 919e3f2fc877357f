/** Finds the remedies that need no cause, because the problem itself names the mistake. */
import type { TestResult } from "../../runner/result.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { Remedy } from "../../../testing/explain/detectors/cause.ts";
import {
  clientOf,
  isBetweenNodes,
} from "../../../testing/explain/messages/message.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";
import { exitOf } from "./node_error.ts";

/** Matches the error of Maelstrom's library for Go, and captures the type of the message. */
const UNHANDLED_REPLY = /No handler for .*"type": ?"(\w+_ok)"/;

export function remedyOf(
  run: Subject & { result: TestResult },
): Remedy | undefined {
  const { result, history, table, operations: [first] } = run;
  const { node, text = "" } = exitOf(result) ?? {};
  if (/key ?does ?not ?exist/i.test(text)) return forMissingKey(table, node!);
  const [, reply] = UNHANDLED_REPLY.exec(text) ?? [];
  if (node && reply) return forUnhandledReply(table, node, reply);
  if (waitedForPeer(result, table)) return { kind: "reply-first" };
  // Only the clients of registers expect a store's error 20.
  const isRegister = history.some(({ f }) => f === "write" || f === "cas");
  return first?.code === ErrorCode.keyDoesNotExist && !isRegister
    ? forMissingKey(table, first.node, first.completedAt)
    : undefined;
}

/** A reply goes to a handler if it has no `in_reply_to`. Either the request or the reply has left out an id. */
function forUnhandledReply(
  table: MessageTable,
  node: string,
  type: string,
): Remedy | undefined {
  const replies = table.internal.filter(({ dest, body }) =>
    dest === node && body.type === type
  );
  const requests = table.internal.filter(({ src, body }) =>
    src === node && `${body.type}_ok` === type
  );
  const isFromPeers = replies.length > 0 && replies.every(isBetweenNodes);
  if (!isFromPeers || requests.length === 0) return undefined;
  // Go's library reads an id of 0 as a missing one.
  if (replies.some(({ body }) => body.in_reply_to)) return undefined;
  const withId = requests.filter(({ body }) => body.msg_id);
  if (withId.length === 0) return { kind: "handle-reply", type };
  const allHaveIds = withId.length === requests.length;
  return allHaveIds ? { kind: "add-in-reply-to", type } : undefined;
}

/** Only an addition can be answered early. Other requests need their result first. */
function waitedForPeer(result: TestResult, table: MessageTable): boolean {
  const { goneClient, atUs: repliedUs = 0 } = result.rejections[0] ?? {};
  const add = result.history.findLast((one) => clientOf(one) === goneClient);
  if (!add?.unanswered || add.f !== "add") return false;
  const endMs = Math.min(repliedUs / 1000, add.completedAt);
  return table.messages.some((one) =>
    one.src === add.node && one.lost && isBetweenNodes(one) &&
    add.invokedAt <= one.sentMs && one.sentMs < endMs &&
    table.carries(one, add.value)
  );
}

/** Finds the request for which a node last got error 20 from a store. */
function forMissingKey(
  table: MessageTable,
  node: string,
  untilMs: number = Number.MAX_VALUE,
): Remedy | undefined {
  const error = table.messages.findLast((one) =>
    one.dest === node && table.roleOf(one.src) === "service" &&
    one.arrivedMs <= untilMs && one.body["code"] === ErrorCode.keyDoesNotExist
  );
  const request = table.at(error?.request);
  return request &&
    { kind: request.body.type === "cas" ? "create-key" : "start-empty" };
}
