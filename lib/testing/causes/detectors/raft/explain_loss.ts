/** Finds the step at which a committed entry got lost, and the fix if the messages prove one. */
import {
  arrivedBeforeSending,
  hasArrived,
  type TracedMessage,
} from "../../messages/message.ts";
import type { LostEntry } from "../cause.ts";
import { findMinority, toMinority } from "./election_rules.ts";
import { endOf, type Position, type RaftEvents, type Vote } from "./events.ts";
import type { LeaderLog } from "./leader_logs.ts";
import type { LogFacts } from "./log_facts.ts";
import { type Commit, lastMessageOf, type Loss } from "./lost_entries.ts";
import {
  hasVoteAgainstOwnLog,
  isBehind,
  mayHaveRival,
  mustStillHave,
} from "./vote_proof.ts";

/** A reason for a loss. Its first message is the one to blame. */
type Explanation =
  & Pick<LostEntry, "reason" | "remedy" | "crash">
  & { messages: TracedMessage[] };

/** Turns a loss into a cause. */
export function explainLoss(loss: Loss, facts: LogFacts): LostEntry {
  const { kind, proof, append, commit, log } = loss;
  const explanation = log &&
    (explainCommit(commit, facts) ?? explainElection(commit, log, facts));
  const { messages = [], reason, ...advice } = explanation ?? {};
  const [blamed = proof, ...others] = new Set([
    ...messages,
    proof,
    append.message,
    ...messages.includes(commit.append.message)
      ? []
      : [chooseAnnouncement(commit)],
  ]);
  const { index, term } = commit.entry;
  return {
    kind,
    node: proof.src,
    atMs: lastMessageOf(loss).sentMs,
    messages: [blamed, ...others],
    proof,
    isFollower: log === undefined,
    term: append.term,
    entry: { index, term },
    committer: { node: commit.log.node, term: commit.log.term },
    reason,
    ...advice,
  };
}

/** Returns an append that announces a commit. A lost one would look like a part of the failure. */
function chooseAnnouncement({ log, append: first }: Commit): TracedMessage {
  const arrived = log.appends.find(({ message, commit }) =>
    message.m >= first.message.m && commit === first.commit &&
    hasArrived(message)
  );
  return (arrived ?? first).message;
}

/** Finds out whether the entry should not have been committed. */
function explainCommit(
  commit: Commit,
  { events, deliveries, table }: LogFacts,
): Explanation | undefined {
  const { entry, log, append: { message } } = commit;
  // A leader may only repeat the commit index of an earlier one.
  if ((log.takeover.commit ?? -Infinity) >= entry.index) return undefined;

  const holders = [...table.internalIds].filter((node) =>
    node === log.node || deliveries.mayHave(node, entry, message)
  );
  const copies = toMinority(holders.length, events.nodeCount);
  // A follower may confirm an entry that it lacks. That is not the leader's mistake.
  const counted = new Set([...holders, ...listConfirmers(commit, events)]);
  if (copies && toMinority(counted.size, events.nodeCount)) {
    const reason = { kind: "few-copies", copies } as const;
    return { reason, messages: [message], remedy: { kind: "count-copies" } };
  }
  const lastCommitted = log.entries.get(highestCommitOf(log));
  if (!lastCommitted || lastCommitted.term === log.term) return undefined;
  return {
    reason: { kind: "old-term" },
    messages: [message],
    remedy: { kind: "commit-own-term" },
  };
}

/** Returns the followers whose success had told the leader, before its commit, that they have the entry. */
function listConfirmers(
  { entry, log, append: announcement }: Commit,
  { successes }: RaftEvents,
): string[] {
  return successes
    .filter(({ message, append }) =>
      append.term === log.term && endOf(append) >= entry.index &&
      arrivedBeforeSending(message, announcement.message)
    )
    .map(({ message }) => message.src);
}

function highestCommitOf({ appends }: LeaderLog): number {
  return appends.reduce(
    (highest, { commit }) => Math.max(highest, commit ?? -Infinity),
    -Infinity,
  );
}

/** Finds out how a node could win an election without the entry. */
function explainElection(
  commit: Commit,
  { node, term, takeover }: LeaderLog,
  facts: LogFacts,
): Explanation | undefined {
  const { events } = facts;
  const votes = findMinority(takeover, events);
  if (votes) {
    return {
      reason: { kind: "few-votes", votes },
      messages: [takeover.message],
      remedy: { kind: "count-votes" },
    };
  }
  const ownReceipt = findReceipt(commit.entry, takeover.message, facts);
  if (ownReceipt) {
    return explainHolder(commit.entry, ownReceipt, takeover.message, facts);
  }
  const ownVotes = events.votes.filter(({ message, candidacy }) =>
    message.dest === node && candidacy.term === term &&
    arrivedBeforeSending(message, takeover.message) &&
    isBehind(candidacy, commit.entry)
  );
  return explainVotes(commit.entry, ownVotes, facts);
}

/** Finds a voter that had confirmed the entry. It prefers one whose mistake is proven. */
function explainVotes(
  entry: Position,
  votes: readonly Vote[],
  facts: LogFacts,
): Explanation | undefined {
  const ignoresLogs = hasVoteAgainstOwnLog(facts.events, facts.table);
  const explanations = votes.flatMap(
    ({ message, candidacy }): Explanation[] => {
      const receipt = findReceipt(entry, message, facts);
      if (receipt === undefined) return [];
      const unproven = explainHolder(entry, receipt, message, facts);
      const isProven = !unproven.crash &&
        (ignoresLogs || mustStillHave(entry, receipt, message, facts));
      if (!isProven) return [unproven];
      return [{
        reason: { kind: "holder", step: message, setback: undefined },
        messages: [message, receipt, candidacy.message],
        remedy: { kind: "compare-logs" },
      }];
    },
  );
  return explanations.find(({ remedy }) => remedy) ?? explanations[0];
}

/**
 * Looks for the event in which a node may have lost an entry again.
 *
 * @param step The node's vote for the new leader, or its first append as that leader.
 */
function explainHolder(
  entry: Position,
  receipt: TracedMessage,
  step: TracedMessage,
  facts: LogFacts,
): Explanation {
  const { table, events } = facts;
  const found = { kind: "holder", step } as const;
  const crash = table.findCrash(step.src, receipt.sentMs, step.sentMs);
  if (crash) {
    return {
      reason: { ...found, setback: "restart" },
      messages: [step, receipt],
      crash,
      remedy: { kind: "store-raft-state" },
    };
  }
  const shorter = events.successes.find(({ message, append }) =>
    message.src === step.src && receipt.m < message.m && message.m < step.m &&
    endOf(append) < entry.index
  );
  // A node that has kept a rival entry never had this one, so it has lost nothing.
  if (shorter && !mayHaveRival(entry, step, facts)) {
    const { message: append } = shorter.append;
    const isLate = append.m < receipt.m && receipt.sentMs < append.arrivedMs;
    const lateAppend = isLate ? append : undefined;
    return {
      reason: { ...found, setback: "shorter-append", lateAppend },
      messages: [shorter.message, append, receipt, step],
    };
  }
  return {
    reason: { ...found, setback: undefined },
    messages: [receipt, step],
  };
}

/** Returns the last message before `step` in which its sender accepts or sends an entry, or a later one. */
function findReceipt(
  entry: Position,
  step: TracedMessage,
  { events, logs }: LogFacts,
): TracedMessage | undefined {
  const logsWithEntry = logs.filter(({ entries }) =>
    entries.get(entry.index)?.term === entry.term
  );
  const covering = new Set(
    logsWithEntry.flatMap(({ appends }) => appends)
      .filter((append) => endOf(append) >= entry.index),
  );
  const accepted = events.acceptances
    .filter(({ append }) => covering.has(append));
  return [...accepted, ...covering]
    .map(({ message }) => message)
    .filter(({ src, m }) => src === step.src && m < step.m)
    .sort((a, b) => a.m - b.m)
    .at(-1);
}
