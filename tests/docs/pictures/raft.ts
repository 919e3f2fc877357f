/** Describes Raft in diagrams: its messages, and the nodes' roles and terms. */
import type { Body } from "../../../lib/core/rpc/message.ts";
import type {
  AppendEntries,
  AppendEntriesReply,
  RaftMessage,
  RequestVote,
  RequestVoteReply,
} from "../../../lib/protocols/raft/messages.ts";
import { raftOf } from "../../../lib/protocols/raft/inspection.ts";
import type { Check, Described } from "../../../lib/testing/sim/mod.ts";

const ENTRIES = "entries, or a heartbeat";
const REQUEST = "request to the leader";
/** The categories of messages, in the order of their colours. */
export const KINDS = ["vote", "pre-vote", ENTRIES, REQUEST];

/** Describes a message between nodes. */
export function describe(body: Body): Described | undefined {
  if (body.type === "raft_request") return { kind: REQUEST, text: "request" };
  if (body.type === "raft_request_ok") {
    return { kind: REQUEST, text: "result", answer: "yes" };
  }
  const message = body as unknown as RaftMessage;
  switch (message.type) {
    case "requestVote":
    case "requestVoteReply":
      return aboutVote(message);
    case "appendEntries":
      return { kind: ENTRIES, text: entriesText(message) };
    case "appendEntriesReply":
      return {
        kind: ENTRIES,
        text: message.success ? `has ${message.matchIndex}` : refusal(message),
        answer: message.success ? "yes" : "no",
      };
  }
  return undefined;
}

function aboutVote(
  message: (RequestVote | RequestVoteReply) & RaftMessage,
): Described {
  const { preVote, term } = message;
  const kind = preVote ? "pre-vote" : "vote";
  if (message.type === "requestVote") {
    return { kind, text: `${kind} for term ${term}?` };
  }
  return message.voteGranted
    ? { kind, text: "yes", answer: "yes" }
    : { kind, text: `no, in term ${term}`, answer: "no" };
}

/** Describes entries, and the entry before them if it is of an earlier term. */
function entriesText(
  { term, entries, prevLogIndex, prevLogTerm }: AppendEntries & RaftMessage,
): string {
  const first = prevLogIndex + 1;
  const last = prevLogIndex + entries.length;
  const what = last < first
    ? "heartbeat"
    : last === first
    ? `entry ${first}`
    : `entries ${first} to ${last}`;
  return prevLogTerm === term
    ? what
    : `${what}, after ${prevLogIndex} of term ${prevLogTerm}`;
}

function refusal(
  { prevLogIndex, conflictIndex, conflictTerm }: AppendEntriesReply,
): string {
  return conflictTerm === 0
    ? `no, there is no ${conflictIndex}`
    : `no, ${prevLogIndex} is of term ${conflictTerm}`;
}

/** Creates a check that adds a note to the trace when a node's role or term changes. */
export function roles(trace: string[]): Check {
  const known = new Map<string, string>();
  return {
    name: "roles",
    check(nodes, t) {
      const texts: Record<string, string> = {};
      for (const [id, node] of nodes) {
        const raft = raftOf(node);
        if (raft === undefined) continue;
        const role = raft.role === "preCandidate" ? "pre-candidate" : raft.role;
        const text = `${role}, term ${raft.currentTerm}`;
        if (known.get(id) !== text) texts[id] = text;
        known.set(id, text);
      }
      if (Object.keys(texts).length === 0) return undefined;
      // Insert the note before the messages that the node has sent in this role.
      const isSent = (line = "") =>
        line.startsWith(`{"t":${t},"e":"send"`) ||
        line.startsWith(`{"t":${t},"e":"rpc"`);
      let at = trace.length;
      while (isSent(trace[at - 1])) at--;
      trace.splice(at, 0, JSON.stringify({ t, e: "note", texts }));
      return undefined;
    },
  };
}
