/**
 * Describes in plain sentences what a Raft node has decided in a single step of
 * the simulation. A node's "ring" is its election timer, as the page draws it.
 * In a "pre-vote", a node asks who would vote for it, before it begins a term.
 */
import type { Entry } from "../../lib/protocols/raft/messages.ts";
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { TracedBody } from "../../lib/testing/trace/event.ts";
import { parseJson } from "../../lib/util/json.ts";
import { plural } from "../../lib/util/plural.ts";
import type { MessageRow } from "../panels.ts";
import { describeEntry } from "./raft_logs.ts";
import { lastTermOf, replicaOf } from "./replica.ts";
import { type KnownEvent, parseEvent } from "./trace_event.ts";

interface VoteRequest {
  type: "requestVote";
  src: string;
  term: number;
  preVote: boolean;
  lastLogIndex: number;
  lastLogTerm: number;
}

interface VoteReply {
  type: "requestVoteReply";
  src: string;
  preVote: boolean;
  voteGranted: boolean;
}

interface Append {
  type: "appendEntries";
  src: string;
  term: number;
  prevLogIndex: number;
  entries: readonly Entry[];
}

/**
 * The types of messages that the sentences describe. Messages of other types
 * are ignored.
 */
type Received = VoteRequest | VoteReply | Append;

/** A message with its body as JSON. */
type Message = Pick<MessageRow, "src" | "dest" | "body">;

/** A step, seen from one node: its state before and after, and its messages. */
interface Step {
  node: string;
  before: ReplicaSnapshot;
  after: ReplicaSnapshot;
  received: Received | undefined;
  sent: readonly TracedBody[];
}

/**
 * Returns one text with the sentences about all nodes that have decided
 * something between two snapshots.
 *
 * @param lines The step's lines of the trace.
 * @param getMessage Returns a message by its number.
 */
export function describeRaftStep(
  lines: readonly string[],
  getMessage: (m: number) => Message | undefined,
  from: Pick<Snapshot, "nodes">,
  to: Pick<Snapshot, "nodes">,
): string {
  const events = lines.map(parseEvent);
  const arrival = events.find((event) => event.e === "recv");
  const message = arrival ? getMessage(arrival.m) : undefined;
  const sender = to.nodes.find(({ id }) => id === message?.src);

  const sentences: (string | undefined)[] = [];
  for (const [i, { id: node }] of to.nodes.entries()) {
    const before = replicaOf(from.nodes[i]);
    const after = replicaOf(to.nodes[i]);
    if (before === undefined || after === undefined) continue;
    const received = message?.dest === node ? toReceived(message) : undefined;
    const sent = listBodiesSentBy(node, events);
    const step = { node, before, after, received, sent };
    if (received && sender?.state === "down") {
      sentences.push(`${sender.id} sent this message before it crashed.`);
    }
    sentences.push(describeDecision(step), describeLogChange(step));
  }
  return sentences.filter((sentence) => sentence !== undefined).join(" ");
}

function toReceived({ src, body }: Message): Received {
  return { ...parseJson(body), src };
}

function listBodiesSentBy(
  node: string,
  events: readonly KnownEvent[],
): TracedBody[] {
  return events.flatMap((event) =>
    event.e === "send" && event.src === node ? [event.body] : []
  );
}

function describeDecision(step: Step): string | undefined {
  const { received } = step;
  if (received?.type === "requestVote") return describeVote(step, received);
  return describeRoleChange(step) ?? describeProgress(step);
}

/** Describes the answer to a request for a vote. */
function describeVote(step: Step, request: VoteRequest): string {
  const { node, before, after, sent } = step;
  const { src, term, preVote } = request;
  const reply = sent.find(({ type }) => type === "requestVoteReply");
  if (reply === undefined) {
    return after.role === "leader"
      ? `${node} ignores ${src}, as it leads.`
      : `${node} ignores ${src}, as it has just heard from a leader.`;
  }
  if (!reply.voteGranted) return describeRefusedVote(step, request);
  if (preVote) {
    return after.role === before.role
      ? `${node} would vote for ${src}.`
      : `${node} would vote for ${src}, and gives up its own attempt.`;
  }
  return after.term > before.term
    ? `${node} moves to term ${term}, and votes for ${src}.`
    : `${node} gives its one vote in term ${term} to ${src}.`;
}

/** Says why a node refuses its vote, and how the request changes its term. */
function describeRefusedVote(step: Step, request: VoteRequest): string {
  const { node, before, after } = step;
  const { src, term, preVote, lastLogTerm, lastLogIndex } = request;
  const ownLastTerm = lastTermOf(before) ?? 0;
  // Only a leader creates entries, so the term of an entry has had a leader.
  if (ownLastTerm >= term) {
    return `The request of ${src} is late: term ${ownLastTerm} has a leader already.`;
  }
  const hasOlderLog = lastLogTerm < ownLastTerm ||
    (lastLogTerm === ownLastTerm && lastLogIndex < before.lastIndex);
  const reason = hasOlderLog
    ? `the log of ${src} is older`
    : explainTakenTerm(step, request);
  if (after.term > before.term) {
    const effect = before.role === "leader"
      ? `It learns of term ${term}, and stops leading.`
      : `It moves to term ${term}.`;
    return `${node} says no to ${src}: ${reason}. ${effect}`;
  }
  // Name the term, because the candidate may be in a later one by now, and
  // "older log" doesn't mention any.
  const forTerm = hasOlderLog && !preVote ? ` for term ${term}` : "";
  return `${node} says no to ${src}${forTerm}: ${reason}.`;
}

/** Says why a node has no vote left in the term that a candidate asks for. */
function explainTakenTerm(
  { node, after }: Step,
  { term, preVote }: VoteRequest,
): string {
  // A pre-vote asks about a future term, so it also fails in that very term.
  const hasBegun = after.term > term || (preVote && after.term === term);
  if (hasBegun) return `term ${after.term} has already begun`;
  if (after.votedFor === undefined) return `term ${term} has a leader already`;
  const choice = after.votedFor === node ? "itself" : after.votedFor;
  return `it has voted for ${choice} in term ${term}`;
}

/** Describes a change of the role or the term. */
function describeRoleChange(step: Step): string | undefined {
  const { node, before, after: { role, term } } = step;
  if (role === "preCandidate") {
    const isNewAttempt = role !== before.role || hasRetried(step);
    return isNewAttempt
      ? `${node}’s ring has run out: it asks who would vote for it.`
      : undefined;
  }
  const isNewTerm = term > before.term;
  if (role === before.role && !isNewTerm) return undefined;
  if (role === "leader") {
    return `${node} has a majority, and leads in term ${term}.`;
  }
  if (role === "candidate") {
    // After a pre-vote, an earlier step has said that the ring has run out.
    const subject = before.role === "preCandidate"
      ? node
      : `${node}’s ring has run out: it`;
    return `${subject} begins term ${term}, and votes for itself. It asks the others until they answer.`;
  }
  return describeNewFollower(step);
}

/** Describes a node that has become a follower, or that follows in a new term. */
function describeNewFollower({ node, before, after: { term } }: Step): string {
  const isNewTerm = term > before.term;
  if (before.role !== "leader") {
    return isNewTerm
      ? `${node} moves to term ${term}.`
      : `${node} gives up its attempt.`;
  }
  return isNewTerm
    ? `${node} learns of term ${term}, and stops leading.`
    : `${node} stops leading, as most nodes haven’t answered for too long.`;
}

/** Whether a pre-candidate has begun another attempt, which restarts its timer. */
function hasRetried({ before, after, sent }: Step): boolean {
  if (!before.election || !after.election) return false;
  return sent.length > 0 && after.election.leftMs > before.election.leftMs;
}

/** Describes a step in which a node keeps its role and its term. */
function describeProgress(step: Step): string | undefined {
  const { node, before, after, received, sent } = step;
  if (received?.type === "requestVoteReply") {
    return describeVoteCount(step, received);
  }
  if (sent.some(({ type }) => type === "requestVote")) {
    return `${node} asks again those that haven’t answered.`;
  }
  if (sent.some(({ type }) => type === "raft_request")) {
    return `${node} passes a client’s request on to the leader.`;
  }
  if (after.commitIndex > before.commitIndex && after.role === "leader") {
    return `Most nodes have entry ${after.commitIndex}, of the leader’s term. It is committed, with all before it.`;
  }
  return received?.type === "appendEntries"
    ? describeAppend(step, received)
    : undefined;
}

function describeVoteCount(
  { node, before, after: { votes } }: Step,
  { preVote, voteGranted }: VoteReply,
): string | undefined {
  if (votes !== undefined && votes !== before.votes) {
    const has = preVote ? "would get" : "has";
    return `${node} ${has} ${plural(votes, "vote")} now.`;
  }
  return voteGranted ? `${node} has no use for this yes any more.` : undefined;
}

/** Describes a refusal or a heartbeat. `describeLogChange` covers accepted entries. */
function describeAppend(
  { node, after, sent }: Step,
  { src, term, prevLogIndex, entries }: Append,
): string | undefined {
  if (term < after.term) {
    return `${node} refuses ${src}, as term ${term} is over.`;
  }
  if (sent.some(({ success }) => success === false)) {
    return `${node} refuses: its log doesn’t match the leader’s at entry ${prevLogIndex}.`;
  }
  return entries.length === 0
    ? `A heartbeat refills the ring of ${node}.`
    : undefined;
}

/** Describes entries that are added or replaced. */
function describeLogChange(step: Step): string | undefined {
  const { node, before, after } = step;
  const hasChanged = after.lastIndex !== before.lastIndex ||
    lastTermOf(after) !== lastTermOf(before);
  if (!hasChanged) return undefined;
  const conflictIndex = findConflictIndex(step);
  if (conflictIndex !== undefined) {
    const dropped = describeRange(conflictIndex, before.lastIndex);
    return `${node} drops ${dropped}: the leader has another term there. It copies the leader’s log.`;
  }
  const last = after.entries.at(-1);
  const firstNew = before.lastIndex + 1;
  if (last === undefined || last.index < firstNew) return undefined;
  const isSingle = last.index === firstNew;
  const contents = isSingle ? ` (${describeEntry(last.entry)})` : "";
  return `${node} stores ${describeRange(firstNew, last.index)}${contents}.`;
}

/**
 * Returns the index of the first local entry that the leader's message replaces
 * with an entry of another term.
 */
function findConflictIndex({ before, received }: Step): number | undefined {
  if (received?.type !== "appendEntries") return undefined;
  return before.entries.find(({ index, entry }) => {
    // The message's entries start at the index after `prevLogIndex`.
    const replacement = received.entries[index - received.prevLogIndex - 1];
    return replacement !== undefined && replacement.term !== entry.term;
  })?.index;
}

function describeRange(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}
