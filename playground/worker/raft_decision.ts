/**
 * Distinguishes the steps in which a Raft node decides something, such as a
 * vote or a new log entry, from routine steps such as heartbeats.
 */
import { parseJson, stringifyJson } from "../../lib/util/json.ts";
import type { NodeSnapshot, Snapshot } from "../../lib/testing/sim/mod.ts";
import { lastTermOf, replicaOf } from "./replica.ts";

/** The fields of Raft's replies that matter here. */
interface AnswerBody {
  term: number;
  preVote?: boolean;
  voteGranted?: boolean;
  success?: boolean;
  matchIndex?: number;
  prevLogIndex?: number;
  conflictIndex?: number;
}

/** A reply to a request for a vote, or a refusal of a leader's entries. */
interface Answer {
  src: string;
  dest: string;
  body: AnswerBody;
}

/** Matches the trace lines that have an answer. Parsing all lines would be slow. */
const HAS_ANSWER = /"voteGranted":|"success":false/;
/** The number of trace lines within which the same answer is a repetition. */
const RECENT_LINES = 1000;

/**
 * Whether a node has decided something between two states. The first answer to a
 * request for a vote, or to an outdated leader, counts as a decision.
 */
export function hasDecided(
  from: Snapshot,
  to: Snapshot,
  trace: readonly string[],
): boolean {
  const fingerprint = ({ nodes }: Snapshot) =>
    nodes.map(listDecisionFields).join(" ");
  if (fingerprint(from) !== fingerprint(to)) return true;
  const answers = readAnswers(trace.slice(from.events, to.events))
    .filter((answer) =>
      isRefusalOfOldLeader(answer.body) || isDecisiveVote(answer, to)
    );
  if (answers.length === 0) return false;
  const firstRecent = Math.max(0, from.events - RECENT_LINES);
  const recent = readAnswers(trace.slice(firstRecent, from.events));
  const recentKeys = new Set(recent.map(toAnswerKey));
  return answers.some((answer) => !recentKeys.has(toAnswerKey(answer)));
}

function readAnswers(lines: readonly string[]): Answer[] {
  return lines.filter((line) => HAS_ANSWER.test(line))
    .map((line): Partial<Answer> => parseJson(line))
    .filter((event): event is Answer => event.body !== undefined);
}

/** Returns a key without the time and the message's number, so that a repeated answer has the same key. */
function toAnswerKey({ src, dest, body }: Answer): string {
  return stringifyJson([src, dest, body]);
}

/**
 * Whether a follower refuses a leader whose term is over. Such a leader reads only the
 * reply's term, so the follower leaves all positions in the log at 0.
 */
function isRefusalOfOldLeader(body: AnswerBody): boolean {
  const positions = [body.matchIndex, body.prevLogIndex, body.conflictIndex];
  return body.success === false && positions.every((index) => index === 0);
}

/** Whether an answer grants a real vote, or refuses a vote or a pre-vote, and the candidate will count it. */
function isDecisiveVote({ dest, body }: Answer, { nodes }: Snapshot): boolean {
  const { voteGranted, preVote, term } = body;
  if (voteGranted === undefined) return false;
  if (voteGranted && preVote) return false;
  const candidate = replicaOf(nodes.find(({ id }) => id === dest));
  if (candidate?.votes === undefined) return false; // it has stopped counting
  const onlyTellsOfLaterTerm = term > candidate.term;
  return !onlyTellsOfLaterTerm;
}

/** Returns the values that change with each decision of a node. */
function listDecisionFields(node: NodeSnapshot): unknown[] {
  const replica = replicaOf(node);
  if (replica === undefined) return [node.state];
  const { role, term, votes, lastIndex, commitIndex } = replica;
  // Committing is the leader's decision; followers only learn of it.
  const committed = role === "leader" ? commitIndex : 0;
  const lastTerm = lastTermOf(replica);
  return [node.state, role, term, votes, lastIndex, lastTerm, committed];
}
