/** Says what a Raft node has decided in a single step. */
import type { Entry } from "../../lib/protocols/raft/messages.ts";
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { plural } from "../../lib/util/plural.ts";
import type { MessageRow } from "../panels.ts";
import { entryText } from "./logs.ts";
import type { TraceEvent } from "./trace_event.ts";

/** A message with a real vote, or with a no. */
const VOTE =
  /"src".*(?:"preVote":false,"voteGranted":true|"voteGranted":false).*/;
/** The refusal of a leader whose term is over. */
const OUTDATED =
  /"src".*"success":false,"matchIndex":0,"prevLogIndex":0,"conflictIndex":0.*/;
/** The number of trace lines within which the same answer is a repetition. */
const RECENT = 1000;

/** The fields of Raft's messages that the sentences use. */
interface Fields {
  type: string;
  term: number;
  preVote?: boolean;
  voteGranted?: boolean;
  success?: boolean;
  lastLogIndex?: number;
  lastLogTerm?: number;
  prevLogIndex?: number;
  entries?: readonly Entry[];
}

/** A step, seen from the node that has acted in it. */
interface Step {
  node: string;
  before: ReplicaSnapshot;
  after: ReplicaSnapshot;
  got: (Fields & { src: string }) | undefined;
  sent: readonly Fields[];
}

/**
 * Returns a sentence for each node that has decided something.
 *
 * @param messageOf Returns a message by its number.
 */
export function raftStepText(
  lines: readonly string[],
  messageOf: (
    m: number,
  ) => Pick<MessageRow, "src" | "dest" | "body"> | undefined,
  states: readonly [before: Snapshot, after: Snapshot],
): string {
  const events = lines.map((line): TraceEvent => JSON.parse(line));
  const arrival = events.find(({ e }) => e === "recv");
  const message = arrival && messageOf(arrival.m!);
  const got = message && { ...JSON.parse(message.body), src: message.src };
  const texts = states[1].nodes.flatMap(({ id: node }, i) => {
    const [before, after] = states.map(({ nodes }) =>
      nodes[i]!.shown as ReplicaSnapshot | undefined
    );
    if (before === undefined || after === undefined) return [];
    const sent = events.filter(({ e, src }) => e === "send" && src === node)
      .map(({ body }) => body as unknown as Fields);
    const step = {
      node,
      before,
      after,
      sent,
      got: message?.dest === node ? got : undefined,
    };
    const isFromDead = states[1].nodes.some(({ id, state }) =>
      id === step.got?.src && state === "down"
    );
    return [
      isFromDead
        ? `${got.src} sent this message before it crashed.`
        : undefined,
      voteIn(step) ?? roleIn(step) ?? progressIn(step),
      logIn(step),
    ]
      .filter((text) => text !== undefined);
  });
  return texts.join(" ");
}

/** Describes the answer to a request for a vote. */
function voteIn({ node, before, after, got, sent }: Step): string | undefined {
  if (got?.type !== "requestVote") return undefined;
  const { src, term, preVote } = got;
  const reply = sent.find(({ type }) => type === "requestVoteReply");
  if (reply === undefined) {
    return after.role === "leader"
      ? `${node} ignores ${src}, as it leads.`
      : `${node} ignores ${src}, as it has just heard from a leader.`;
  }
  const isNewTerm = after.term > before.term;
  if (reply.voteGranted) {
    if (preVote) {
      const givesWay = after.role !== before.role;
      return `${node} would vote for ${src}${
        givesWay ? ", and gives up its own attempt" : ""
      }.`;
    }
    return isNewTerm
      ? `${node} moves to term ${term}, and votes for ${src}.`
      : `${node} gives its one vote in term ${term} to ${src}.`;
  }
  const ownTerm = lastTermOf(before) ?? 0;
  const isOlder = got.lastLogTerm! < ownTerm ||
    got.lastLogTerm === ownTerm && got.lastLogIndex! < before.lastIndex;
  if (ownTerm >= term) {
    return `The request of ${src} is late: term ${ownTerm} has a leader already.`;
  }
  const hasBegun = after.term > term || preVote && after.term === term;
  const why = isOlder
    ? `the log of ${src} is older`
    : hasBegun
    ? `term ${after.term} has already begun`
    : after.votedFor === undefined
    ? `term ${term} has a leader already`
    : `it has voted for ${
      after.votedFor === node ? "itself" : after.votedFor
    } in term ${term}`;
  const learns = !isNewTerm
    ? ""
    : before.role === "leader"
    ? ` It learns of term ${term}, and stops leading.`
    : ` It moves to term ${term}.`;
  // The sender may be in a later term by now.
  const when = isOlder && !preVote && !isNewTerm ? ` for term ${term}` : "";
  return `${node} says no to ${src}${when}: ${why}.${learns}`;
}

/** Describes a change of the role or the term. */
function roleIn({ node, before, after, sent }: Step): string | undefined {
  const { role, term } = after;
  const isNewTerm = term > before.term;
  if (role === "preCandidate") {
    // Its timer starts again with each attempt.
    const isNew = role !== before.role ||
      sent.length > 0 && after.election!.leftMs > before.election!.leftMs;
    return isNew
      ? `${node}’s ring has run out: it asks who would vote for it.`
      : undefined;
  }
  if (role === before.role && !isNewTerm) return undefined;
  if (role === "leader") {
    return `${node} has a majority, and leads in term ${term}.`;
  }
  if (role === "candidate") {
    const who = before.role === "preCandidate"
      ? node
      : `${node}’s ring has run out: it`;
    return `${who} begins term ${term}, and votes for itself. It asks the others until they answer.`;
  }
  if (before.role !== "leader") {
    return isNewTerm
      ? `${node} moves to term ${term}.`
      : `${node} gives up its attempt.`;
  }
  return isNewTerm
    ? `${node} learns of term ${term}, and stops leading.`
    : `${node} stops leading, as most nodes haven’t answered for too long.`;
}

/** Describes votes that are counted, requests that are passed on, and entries that are committed. */
function progressIn(
  { node, before, after, got, sent }: Step,
): string | undefined {
  const { votes, commitIndex, term } = after;
  if (got?.type === "requestVoteReply") {
    if (votes === undefined || votes === before.votes) {
      return got.voteGranted
        ? `${node} has no use for this yes any more.`
        : undefined;
    }
    return `${node} ${got.preVote ? "would get" : "has"} ${
      plural(votes, "vote")
    } now.`;
  }
  if (sent.some(({ type }) => type === "requestVote")) {
    return `${node} asks again those that haven’t answered.`;
  }
  if (sent.some(({ type }) => type === "raft_request")) {
    return `${node} passes a client’s request on to the leader.`;
  }
  if (commitIndex > before.commitIndex && after.role === "leader") {
    return `Most nodes have entry ${commitIndex}, of the leader’s term. It is committed, with all before it.`;
  }
  if (got?.type !== "appendEntries") return undefined;
  if (got.term < term) {
    return `${node} refuses ${got.src}, as term ${got.term} is over.`;
  }
  if (sent.some(({ success }) => success === false)) {
    return `${node} refuses: its log doesn’t match the leader’s at entry ${got.prevLogIndex}.`;
  }
  return got.entries!.length === 0
    ? `A heartbeat refills the ring of ${node}.`
    : undefined;
}

/** Describes entries that are added or replaced. */
function logIn({ node, before, after, got }: Step): string | undefined {
  const termAt = (index: number) =>
    got?.entries?.[index - got.prevLogIndex! - 1]?.term;
  const hasChanged = after.lastIndex !== before.lastIndex ||
    lastTermOf(after) !== lastTermOf(before);
  if (!hasChanged) return undefined;
  const conflict = before.entries.find(({ index, entry: { term } }) =>
    (termAt(index) ?? term) !== term
  );
  if (conflict !== undefined) {
    return `${node} drops ${
      entries(conflict.index, before.lastIndex)
    }: the leader has another term there. It copies the leader’s log.`;
  }
  const last = after.entries.at(-1);
  if (last === undefined || last.index <= before.lastIndex) return undefined;
  const what = last.index === before.lastIndex + 1
    ? ` (${entryText(last.entry)})`
    : "";
  return `${node} stores ${entries(before.lastIndex + 1, last.index)}${what}.`;
}

function entries(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}

function lastTermOf({ entries }: ReplicaSnapshot): number | undefined {
  return entries.at(-1)?.entry.term;
}

/** Whether a node has decided something between two states, or has answered a request for its vote, or an outdated leader, for the first time. */
export function hasDecided(
  from: Snapshot,
  to: Snapshot,
  trace: readonly string[],
): boolean {
  if (decisionsIn(from) !== decisionsIn(to)) return true;
  const isFirst = (answer: string) =>
    !trace.slice(Math.max(0, from.events - RECENT), from.events)
      .some((one) => one.endsWith(answer));
  return trace.slice(from.events, to.events).some((line) => {
    const refusal = OUTDATED.exec(line)?.[0];
    if (refusal !== undefined) return isFirst(refusal);
    const vote = VOTE.exec(line)?.[0];
    if (vote === undefined) return false;
    const { dest, body } = JSON.parse(line);
    const asker = to.nodes.find(({ id }) => id === dest)?.shown as
      | ReplicaSnapshot
      | undefined;
    // The answer comes too late, or only tells of a later term.
    if (asker?.votes === undefined || body.term > asker.term) return false;
    return isFirst(vote);
  });
}

/** Returns a text that changes with each decision of a node. */
function decisionsIn({ nodes }: Snapshot): string {
  return nodes.map(({ state, shown }) => {
    if (shown === undefined) return state;
    const replica = shown as ReplicaSnapshot;
    const { role, term, votes, lastIndex, commitIndex } = replica;
    const committed = role === "leader" ? commitIndex : 0;
    return [
      state,
      role,
      term,
      votes,
      lastIndex,
      lastTermOf(replica),
      committed,
    ];
  }).join(" ");
}
