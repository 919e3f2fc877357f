/** The rule for nodes that have stopped while each needs a reply from the next. */
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { hasIgnoredNode } from "../analysis/stuck.ts";
import { REACTION_MS } from "../../../testing/explain/messages/timing.ts";
import {
  isBetweenNodes,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import type { Note } from "../words/note.ts";
import { formatType } from "../../../testing/explain/phrases.ts";
import type { StackRule } from "./rule.ts";

/** A node has stopped if it has sent nothing for this long at the end of a run, in ms. */
const SILENT_MS = 4000;

export const MUTUAL_WAIT: StackRule = {
  notes: ({ result }) => mutualWaitNotes(result, "Seen"),
  cautions: (result) => mutualWaitNotes(result, "Hint"),
};

/** Returns a node's last message, if that is a request to a peer or a service, and nothing has followed. */
export function lastRequestOf(
  result: TestResult,
  node: string,
): TracedMessage | undefined {
  const { history, messages, messageCount } = result;
  if (messages.length < messageCount) return undefined;
  const table = tableOf(result);
  const last = table.messages.findLast(({ src }) => src === node);
  return last && table.isRequest(last) &&
      history.some(({ node: asked, unanswered, completedAt }) =>
        asked === node && unanswered && completedAt > last.sentMs + SILENT_MS
      )
    ? last
    : undefined;
}

function mutualWaitNotes(result: TestResult, label: "Seen" | "Hint"): Note[] {
  if (hasIgnoredNode(result)) return [];
  const silent = result.history.filter(({ unanswered }) => unanswered);
  const nodes = [...new Set(silent.map(({ node }) => node))];
  const circle = nodes.map((node) => circleFrom(result, node)).find(Boolean);
  if (circle === undefined) return [];
  const sends = circle.map((one) =>
    `${one.src} sent ${formatType(one)} to ${one.dest}`
  );
  const text = `${
    joinWithAnd(circle.map(({ src }) => src))
  } seem to wait for each other's replies: ${
    joinWithAnd(sends)
  }. These messages arrived, but the nodes have sent nothing since. A node must answer others while it waits.`;
  return [{ label, kind: "mutual-wait", text }];
}

/** Follows each node's last request to its receiver. Returns them if they lead back to the first node. */
function circleFrom(
  result: TestResult,
  first: string,
): TracedMessage[] | undefined {
  const way: TracedMessage[] = [];
  for (let node = first; !way.some(({ src }) => src === node);) {
    const request = lastRequestOf(result, node);
    if (!request || !needsReply(request, result)) return undefined;
    way.push(request);
    node = request.dest;
  }
  return way.length > 1 && way.at(-1)!.dest === first ? way : undefined;
}

/** A node that has gone on after such a message before doesn't wait for its reply. */
function needsReply(request: TracedMessage, result: TestResult): boolean {
  return isBetweenNodes(request) && request.arrivals > 0 &&
    request.reply === undefined &&
    !tableOf(result).internal.some((one) =>
      one !== request && one.src === request.src &&
      one.body.type === request.body.type && one.reply === undefined &&
      one.sentMs < request.sentMs - REACTION_MS
    );
}
