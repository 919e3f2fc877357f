/** Finds the first rule of Raft that a run has broken, and the first one that led to its failure. */
import type { DataKind } from "../../../checkers/data_kind.ts";
import type { Subject } from "../../messages/subject.ts";
import type { MessageTable } from "../../messages/table.ts";
import type { RaftCause } from "../cause.ts";
import { listDisputes } from "./disputes.ts";
import { findDoubleVotes, findTwoLeaders } from "./election_rules.ts";
import type { RaftRun } from "./events.ts";
import { type Crash, explainCrash } from "./explain_crash.ts";
import { explainDispute } from "./explain_dispute.ts";
import { explainLoss } from "./explain_loss.ts";
import { collectLogFacts, type LogFacts } from "./log_facts.ts";
import { listLosses } from "./lost_entries.ts";
import { explainMismatch } from "./mismatches.ts";
import { readEvents } from "./read_events.ts";
import { keepsLogsOnDisk } from "./restarts.ts";
import { listNewEntries } from "./write_entries.ts";

/** Whether people write Raft for this kind of data. */
export function mayUseRaft(dataKind: DataKind | undefined): boolean {
  return dataKind === "registers" || dataKind === "transactions";
}

/** Returns the first rule of Raft that a run has broken, whatever came of it. */
export function findBrokenRule(table: MessageTable): RaftCause | undefined {
  const run = readRun(table);
  if (run === undefined) return undefined;
  const facts = collectLogFacts(run);
  const loss = facts && listLosses(facts)[0];
  const mismatch = facts?.mismatches[0];
  return chooseEarliest(facts, [
    findDoubleVotes(run.events, table)[0],
    findTwoLeaders(run.events),
    loss && explainLoss(loss, facts),
    mismatch && explainMismatch(mismatch),
  ]);
}

/** Returns the first broken rule of Raft that the messages tie to a crash, or else to a wrong result. */
export function findRaftCause(subject: Subject): RaftCause | undefined {
  const { table } = subject;
  if (!mayUseRaft(table.dataKind)) return undefined;
  const crash = findCrash(table);
  const disputes = listDisputes(subject);
  const run = crash || disputes.length > 0 ? readRun(table) : undefined;
  if (run === undefined) return undefined;
  const facts = collectLogFacts(run);
  if (crash) return chooseEarliest(facts, explainCrash(crash, run, facts));
  if (facts === undefined) return undefined;
  const entries = listNewEntries(facts);
  return chooseEarliest(
    facts,
    disputes.flatMap((dispute) => explainDispute(dispute, entries, facts)),
  );
}

function readRun(table: MessageTable): RaftRun | undefined {
  const events = mayUseRaft(table.dataKind) ? readEvents(table) : undefined;
  return events && { events, table };
}

function findCrash({ pipeEvents }: MessageTable): Crash | undefined {
  // Only a crash has a text. A simulated node also exits when its run ends.
  const exit = pipeEvents.find(({ e, text }) =>
    e === "exit" && text !== undefined
  );
  return exit?.node === undefined
    ? undefined
    : { node: exit.node, atMs: exit.t };
}

/** Returns the earliest cause. Nodes that have a disk aren't told to use one, as they may have another bug. */
function chooseEarliest(
  facts: LogFacts | undefined,
  causes: readonly (RaftCause | undefined)[],
): RaftCause | undefined {
  const [earliest] = causes.filter((cause) => cause !== undefined)
    .sort((a, b) => a.atMs - b.atMs);
  const isFixInDoubt = earliest?.remedy?.kind === "store-raft-state" &&
    facts !== undefined && keepsLogsOnDisk(facts);
  return isFixInDoubt ? { ...earliest, remedy: undefined } : earliest;
}
