/**
 * Detects a deadlock between nodes: each node has stopped, and waits for a
 * reply from the next node in a cycle.
 */
import {
  isBetweenNodes,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import { REACTION_MS } from "../../../testing/causes/messages/timing.ts";
import { formatType } from "../../../testing/causes/phrases.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { hasIgnoredNode } from "../analysis/stuck.ts";
import type { Note } from "../words/note.ts";
import type { StackRule } from "./rule.ts";

/** A node has stopped if it has sent nothing for this long at the end of a run, in ms. */
const SILENT_MS = 4000;

/**
 * Reports such a cycle as an observation in a failed run, and as a hint in a
 * valid run.
 */
export const MUTUAL_WAIT: StackRule = {
  notes: ({ result }) => mutualWaitNotes(result, "Seen"),
  risks: (result) => mutualWaitNotes(result, "Hint"),
};

/**
 * Returns the request at which a node has stopped: its last message, if that is
 * a request and the node then stayed silent for long.
 */
export function findStalledRequest(
  result: TestResult,
  node: string,
): TracedMessage | undefined {
  const { history, messages, messageCount } = result;
  // If not all messages were kept, the node's last one is unknown.
  if (messages.length < messageCount) return undefined;
  const table = tableOf(result);
  const last = table.messages.findLast(({ src }) => src === node);
  if (!last || !table.isRequest(last)) return undefined;
  // A client that timed out much later shows that the node had reason to send more.
  const hasStopped = history.some((entry) =>
    entry.node === node && entry.unanswered &&
    entry.completedAt > last.sentMs + SILENT_MS
  );
  return hasStopped ? last : undefined;
}

function mutualWaitNotes(result: TestResult, label: "Seen" | "Hint"): Note[] {
  // A node whose output is ignored only seems to be silent.
  if (hasIgnoredNode(result)) return [];
  const timedOut = result.history.filter(({ unanswered }) => unanswered);
  const nodes = [...new Set(timedOut.map(({ node }) => node))];
  const cycle = nodes.map((node) => findCycle(result, node)).find(Boolean);
  if (cycle === undefined) return [];
  return [{ label, kind: "mutual-wait", text: describeCycle(cycle) }];
}

function describeCycle(cycle: readonly TracedMessage[]): string {
  const senders = joinWithAnd(cycle.map(({ src }) => src));
  const sends = joinWithAnd(
    cycle.map((request) =>
      `${request.src} sent ${formatType(request)} to ${request.dest}`
    ),
  );
  return `${senders} seem to wait for each other's replies: ${sends}. These messages arrived, but the nodes have sent nothing since. A node must answer others while it waits.`;
}

/** Follows each node's last request to its receiver. Returns the requests if they lead back to the first node. */
function findCycle(
  result: TestResult,
  firstNode: string,
): TracedMessage[] | undefined {
  const requests: TracedMessage[] = [];
  let node = firstNode;
  while (!requests.some(({ src }) => src === node)) {
    const request = findStalledRequest(result, node);
    if (!request || !awaitsReply(request, result)) return undefined;
    requests.push(request);
    node = request.dest;
  }
  return requests.length > 1 && node === firstNode ? requests : undefined;
}

/** Whether the sender of a request seems to wait for a peer's reply. */
function awaitsReply(request: TracedMessage, result: TestResult): boolean {
  const isPending = isBetweenNodes(request) && request.arrivals > 0 &&
    request.reply === undefined;
  if (!isPending) return false;
  // If the node has kept working after an earlier unanswered message of this
  // type, it doesn't wait for such replies.
  const isAlike = ({ src, body }: TracedMessage) =>
    src === request.src && body.type === request.body.type;
  // Requests within one reaction belong to the same wait, as in a broadcast.
  const isEarlier = ({ sentMs }: TracedMessage) =>
    sentMs < request.sentMs - REACTION_MS;
  const hasSkippedReplyBefore = tableOf(result).internal.some((message) =>
    isAlike(message) && isEarlier(message) && message.reply === undefined
  );
  return !hasSkippedReplyBefore;
}
