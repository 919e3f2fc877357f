/** Finds the broken rules by which leaders have kept an entry out of a server's log. */
import type { RaftCause } from "../cause.ts";
import { explainTwoLeaders } from "./election_rules.ts";
import type { Entry } from "./events.ts";
import { explainLoss } from "./explain_loss.ts";
import type { LeaderLog } from "./leader_logs.ts";
import { findEntry, holds, listLossesFrom } from "./log_contents.ts";
import type { LogFacts } from "./log_facts.ts";
import { hasSeen, leadsDuring, type Server } from "./server.ts";

/** Finds the first leader, up to the server's, that lacks an entry after its commit. */
export function blameLackingLeader(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  const losses = listLossesFrom(entry, facts)
    .sort((a, b) => a.commit.entry.index - b.commit.entry.index);
  for (const log of facts.logs) {
    if (log.term > server.log.term) break;
    const loss = losses.find((one) => one.log === log);
    if (loss && !holds(log, entry, facts)) return [explainLoss(loss, facts)];
  }
  return [];
}

/** Finds the terms in which one leader had an entry, while the server took its log from another. */
export function blameRivalLeaders(
  server: Server,
  entry: Entry,
  facts: LogFacts,
): RaftCause[] {
  const logs = facts.logs.filter(({ term }) =>
    facts.splitTerms.has(term) && term <= server.log.term
  );
  const holders = logs.filter((log) => holds(log, entry, facts));
  const rivals = logs.filter((log) => !holders.includes(log));
  return holders.flatMap((holder) => {
    const hasSpreadFork = (rival: LeaderLog) =>
      listForks(rival, holder, facts).some((fork) =>
        fork.index <= entry.index && hasKept(server, fork, facts)
      );
    return rivals
      .filter((rival) => rival.term === holder.term)
      .filter((rival) =>
        hasServedWithout(entry, rival, server) || hasSpreadFork(rival)
      )
      .map((rival) =>
        explainTwoLeaders(holder.takeover, rival.takeover, facts)
      );
  });
}

/** Whether a leader has served an operation itself, in the term in which another leader created an entry. */
function hasServedWithout(
  entry: Entry,
  log: LeaderLog,
  server: Server,
): boolean {
  return log === server.log && log.term === entry.term &&
    leadsDuring(log, server.operation);
}

/** Returns the entries that a leader has sent, and that another doesn't have. */
function listForks(log: LeaderLog, other: LeaderLog, facts: LogFacts): Entry[] {
  return [...log.entries.values()]
    .filter((entry) => entry.isSent && !holds(other, entry, facts));
}

/** Whether a server has got an entry, and its log still has that term in that place. */
function hasKept(server: Server, entry: Entry, facts: LogFacts): boolean {
  return findEntry(server.log, entry.index, facts)?.term === entry.term &&
    hasSeen(server, entry, facts);
}
