/**
 * The sentences about elections and healed partitions in a run of Gyre's Raft.
 * An "orange ring" is a node's election timer, as the page draws it.
 */
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { Frame } from "../frame.ts";
import { type Loss, votesNeeded } from "../page/voters.ts";
import { changesUntil, panels } from "../page/model.ts";
import type { RaftSituation } from "../page/raft_demo.ts";

/** One state of the commentary on a Raft run, such as `Step<"election">`. */
export type Step<Name extends RaftSituation["step"]> = RaftSituation & {
  step: Name;
};

/** The time within which nodes that are back have usually caught up, in ms. */
const CATCH_UP_MS = 2000;

const NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven"];

/** Writes a small number as a word. */
export function inWords(count: number): string {
  return NUMBERS[count] ?? String(count);
}

/** Writes a number of votes, such as "three votes". */
export function votesInWords(count: number): string {
  return `${inWords(count)} ${count === 1 ? "vote" : "votes"}`;
}

/**
 * If the user's last change was a write to `node`, returns the client that sent
 * it.
 */
export function lastWriter(node: string, { nowMs }: Frame): string | undefined {
  const last = changesUntil(nowMs).at(-1);
  if (last?.kind !== "ask" || last.node !== node) return undefined;
  return last.operation.f === "write" ? last.client : undefined;
}

/**
 * Describes the furthest stage that an election has reached: votes, pre-votes,
 * or silence.
 */
export function describeElection(
  { candidates, preCandidates, lost }: Step<"election">,
  frame: Frame,
): string {
  if (candidates.length > 0) {
    const needed = inWords(votesNeeded(frame));
    const start = withVerbAsk(candidates);
    const text =
      `${start} the others for their votes. A leader needs ${needed}.`;
    return candidates.length > 1
      ? `${text} If the votes are split, they try again.`
      : text;
  }
  if (preCandidates.length > 0) {
    const whom = preCandidates.length === 1 ? "it" : "them";
    const start = withVerbAsk(preCandidates);
    return `${start} whether the others would vote for ${whom}.`;
  }
  return describeSilence(lost, frame);
}

/** Starts a sentence with "n1 asks" or "n1 and n2 ask". */
function withVerbAsk(nodes: readonly string[]): string {
  return `${joinWithAnd(nodes)} ${nodes.length === 1 ? "asks" : "ask"}`;
}

/** Describes the time before an election, in which nobody hears from a leader. */
function describeSilence(lost: Loss | undefined, frame: Frame): string {
  const question = "The orange rings run out. Whose is the first to end?";
  if (lost === undefined) return `Nobody leads. ${question}`;
  const { node, how } = lost;
  if (how === "slow") {
    return `${node} is slow, so its messages come late. If an orange ring runs out before one arrives, there is an election.`;
  }
  if (how !== "cut off") return `${node} is ${how}. ${question}`;
  const writer = lastWriter(node, frame);
  if (writer === undefined) return `The leader is cut off. ${question}`;
  return `A client, ${writer}, sends ${node} a write. But ${node} can’t reach most nodes.`;
}

/** Whether the user's last change is so recent that nodes may still be catching up. */
export function isCatchingUp({ nowMs }: Frame): boolean {
  const changedMs = changesUntil(nowMs).at(-1)?.atMs;
  return changedMs !== undefined && nowMs - changedMs < CATCH_UP_MS;
}

/** Describes the time after all nodes were connected again. */
export function describeHealing(
  { leader, term, isNew: isNewLeader, old: oldLeader }: Step<"healed">,
  frame: Frame,
): string {
  if (oldLeader !== undefined) {
    return `${oldLeader} still believes that it leads, until any message tells it of term ${term}, in which ${leader} leads.`;
  }
  const fateOfWrite = isNewLeader
    ? describeStrandedWrite(leader, frame)
    : undefined;
  if (fateOfWrite !== undefined) return fateOfWrite;
  if (!isCatchingUp(frame)) {
    return `${leader} leads, and has brought the others up to date.`;
  }
  return isNewLeader
    ? `${leader} leads now, and its log replaces what differs in the others’.`
    : `${leader} still leads, and sends the others what they have missed.`;
}

/**
 * Describes the fate of a write that the user sent to a node other than the new
 * leader, once that fate is known.
 */
function describeStrandedWrite(
  leader: string,
  frame: Frame,
): string | undefined {
  const write = panels.value?.asked.findLast((request) =>
    request.f === "write" && request.node !== leader
  );
  if (write === undefined) return undefined;
  const isAnswered = write.outcome === "answered";
  if (write.isPassedOn) {
    const remark = isAnswered ? "" : ": no answer doesn’t mean no";
    return `Gyre retries requests: ${write.node} has passed the write of ${write.client} on to ${leader}. So it happens after all${remark}.`;
  }
  if (isAnswered) return undefined;
  // While nodes catch up, the write may still be passed on.
  if (isCatchingUp(frame)) return undefined;
  return `The write of ${write.client} was never committed, and is lost.`;
}
