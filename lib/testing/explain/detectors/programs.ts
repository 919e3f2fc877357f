/** Explains the mistakes of programs that handle pipes and ids themselves. Gyre's node can't make them. */
import { isSetUpClient } from "../../maelstrom/clients.ts";
import { Linker } from "../messages/linker.ts";
import { isInternal, type TracedMessage } from "../messages/message.ts";
import { contains, dataOf } from "../messages/relevance.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Cause, ProgramCause } from "./cause.ts";
import { findCircle } from "./circle.ts";
import { unansweredRequest } from "./missing_reply.ts";
import { isRounded } from "./rounding.ts";
import { isDuring, Stores } from "./stores.ts";
import { storm } from "./storm.ts";
import { canonical } from "../../../util/canonical.ts";

type Found = ProgramCause | undefined;

/** The longest time from the end of a program's input to the output that it causes, in ms. */
const FLUSH_MS = 400;

/** Returns the cause of too many messages, if programs have sent those. */
export function floodOf(subject: Subject): Cause | undefined {
  return storm(subject, findCircle);
}

/** Finds the reply to an unanswered request, if the node did print one. */
export function uselessReply(subject: Subject): Found {
  const request = unansweredRequest(subject);
  const find = request?.reply === undefined ? wrongReply : lateReply;
  return request && find(request, subject.table);
}

/** Finds a reply that its client could not recognize. */
function wrongReply(request: TracedMessage, table: MessageTable): Found {
  const { src: client, dest: node, body: { type, msg_id }, sentMs: atMs } =
    request;
  const common = { node, atMs };
  const later = table.messages.slice(table.messages.indexOf(request) + 1);
  for (const reply of later) {
    const { src, dest, body } = reply;
    if (src === client && table.isRequest(reply)) break; // its next request
    if (table.at(reply.request)?.reply === reply.m) continue; // of an earlier request
    const messages = [request, reply];
    if (src === node && dest === client) {
      return { ...common, kind: "wrong-id", messages };
    }
    const isReply = body.in_reply_to === msg_id && body.type === `${type}_ok`;
    const isMisaddressed = src === node
      ? dest === node || isSetUpClient(dest)
      : src === client && dest === node;
    if (isReply && isMisaddressed) {
      return { ...common, kind: "wrong-address", messages };
    }
  }
  const { text } =
    table.pipeEvents.find((event) =>
      event.e === "unfinished" && event.node === node
    ) ?? {};
  if (text === undefined) return undefined;
  const remedy = text.startsWith("{")
    ? { kind: "end-line" } as const
    : undefined;
  return {
    ...common,
    kind: "no-line-break",
    messages: [request],
    text,
    remedy,
  };
}

/** Finds a correct reply that came after its client had timed out. */
function lateReply(request: TracedMessage, table: MessageTable): Found {
  const reply = table.at(request.reply);
  if (!reply?.arrivals || reply.body.type !== `${request.body.type}_ok`) {
    return undefined;
  }
  const { src: node, sentMs } = reply;
  if (table.disturbs(node, request.sentMs, sentMs)) return undefined;
  const isFlushed = table.pipeEvents.some((event) =>
    event.e === "eof" && event.node === node && event.t <= sentMs &&
    sentMs < event.t + FLUSH_MS
  );
  const ms = sentMs - request.sentMs;
  const kind = isFlushed ? "buffered" : "slow";
  return { kind, node, atMs: request.sentMs, messages: [request, reply], ms };
}

/** Finds a duplicate id that was rounded. Ids of different nodes may have been equal before that. */
export function roundedId({ problem, operations, history }: Subject): Found {
  const [first, other] = problem.kind === "duplicate" ? operations : [];
  if (!first || !isRounded(first.result, history)) return undefined;
  const { node, invokedAt: atMs } = first;
  const remedy = node === other?.node
    ? { kind: "id-as-string" } as const
    : undefined;
  return { kind: "rounded-id", node, atMs, messages: [], remedy };
}

/** Finds different requests with the same `msg_id`. A retry may keep its id, and a restarted node may count from the start. */
export function reusedId({ table }: Subject): Found {
  const earlier = new Linker<TracedMessage>();
  const used = new Set<string>();
  for (const message of table.internal) {
    if (!table.isRequest(message)) continue;
    const { src: node, dest, body, reply, sentMs: atMs } = message;
    used.add(`${node} ${dest} ${body.msg_id}`);
    // An acknowledgement may repeat its peer's id as `msg_id`.
    if (!reply && used.has(`${dest} ${node} ${body.msg_id}`)) continue;
    const before = earlier.get(message);
    earlier.set(message, message);
    if (
      !before || mayBeRetry(before, message, table) ||
      table.crashOf(node, before.sentMs, atMs)
    ) continue;
    // A node that passes bodies on unchanged doesn't choose their ids.
    const isPassedOn = table.messages.some((one) =>
      one.dest === node && one.arrivedMs <= atMs &&
      one.body.msg_id === body.msg_id && one.body.type === body.type &&
      (isInternal(one)
        ? table.contentOf(one) === table.contentOf(message)
        : Object.values(dataOf(one.body)).every((part) => contains(body, part)))
    );
    if (isPassedOn) return undefined;
    return { kind: "reused-id", node, atMs, messages: [before, message] };
  }
  return undefined;
}

/** A retry keeps its data, but may change a counter or a clock that looks like data. */
function mayBeRetry(
  first: TracedMessage,
  second: TracedMessage,
  table: MessageTable,
): boolean {
  if (table.contentOf(first) === table.contentOf(second)) return true;
  const [before, after] = [table.payloadOf(first), table.payloadOf(second)];
  const sharesField = Object.keys(before).some((field) =>
    canonical(before[field]) === canonical(after[field])
  );
  return first.body.type === second.body.type && sharesField;
}

/** Finds a final read for which a node only read from seq-kv, and got another node's value. */
export function unsyncedRead(subject: Subject): Found {
  if (subject.problem.kind || !subject.table.ids.has("seq-kv")) {
    return undefined;
  }
  const stores = new Stores(subject);
  for (const entry of subject.history) {
    if (entry.f !== "read" || !entry.final || entry.status !== "ok") continue;
    const accesses = stores.accesses.filter((one) =>
      one.reply.src === "seq-kv" && isDuring(one, entry)
    );
    if (accesses.some(({ request }) => request.body.type !== "read")) continue;
    const found = stores.ofCounter(entry).find((one) =>
      accesses.includes(one) && one.latest &&
      one.latest.request.src !== entry.node
    );
    if (!found) continue;
    const { node, invokedAt: atMs } = entry;
    const messages = [found.request, found.reply];
    return { kind: "unsynced-read", node, atMs, messages };
  }
  return undefined;
}

/** Finds a crash that complains about the type of a message that has none. */
export function missingType({ table }: Subject): Found {
  const { node, text = "" } = table.pipeEvents.find(({ e }) => e === "exit") ??
    {};
  // An error that quotes a message with a type is about another message.
  const isComplaint = /["'`]type["'`]|no handler/i.test(text) &&
    !/"type":\s*"\w/.test(text);
  const last = isComplaint &&
    table.messages.findLast((one) =>
      one.dest === node && isInternal(one) && one.arrivals > 0
    );
  if (!last || "type" in (last.body as object)) return undefined;
  const { dest, sentMs: atMs } = last;
  return { kind: "no-type", node: dest, atMs, messages: [last] };
}

/** Finds an RPC whose callback a node of the callback exercise has kept. */
export function keptCallback({ problem, operations, table }: Subject): Found {
  const { kind, keys = [] } = problem;
  if (kind !== "kept-callback") return undefined;
  const { node, invokedAt } = operations[0]!;
  const rpc = table.internal.find((one) =>
    one.src === node && one.body.msg_id === keys.at(-1)
  );
  if (rpc === undefined) return undefined;
  const reply = table.at(rpc.reply);
  return {
    kind,
    node,
    atMs: rpc.sentMs,
    messages: reply && reply.sentMs < invokedAt ? [rpc, reply] : [rpc],
    operations,
    ms: invokedAt - rpc.sentMs,
    isCertain: keys.length === 1,
  };
}
