/** Finds the broken rules that produced the last input of a crashed node. */
import { byArrival } from "../../messages/message.ts";
import { isAtOrBefore, REACTION_MS } from "../../messages/timing.ts";
import type { RaftCause } from "../cause.ts";
import { explainTwoLeaders, listTakeovers } from "./election_rules.ts";
import type { Append, RaftRun } from "./events.ts";
import { explainLoss } from "./explain_loss.ts";
import type { LogFacts } from "./log_facts.ts";
import { listLosses } from "./lost_entries.ts";
import { explainMismatch } from "./mismatches.ts";

/** The end of a node's process. */
export interface Crash {
  node: string;
  atMs: number;
}

/** Returns the broken rules that concern the append on which a node has crashed. */
export function explainCrash(
  crash: Crash,
  run: RaftRun,
  facts: LogFacts | undefined,
): RaftCause[] {
  const input = findFatalAppend(crash, run);
  if (input === undefined) return [];
  return [
    ...explainByRival(input, run),
    ...facts ? explainByLoss(input, facts) : [],
    ...facts ? explainByMismatch(input, facts) : [],
  ];
}

/** Returns a node's last input, if that is an append and the crash followed at once. */
function findFatalAppend(
  { node, atMs }: Crash,
  { table, events }: RaftRun,
): Append | undefined {
  const last = table.messages
    .filter(({ dest, arrivedMs }) =>
      dest === node && isAtOrBefore(arrivedMs, atMs)
    )
    .sort(byArrival).at(-1);
  if (last === undefined || atMs - last.arrivedMs > REACTION_MS) {
    return undefined;
  }
  return events.appends.find(({ message }) => message === last);
}

/** The receiver leads the append's term itself. */
function explainByRival(input: Append, run: RaftRun): RaftCause[] {
  const { term, message: { src, dest } } = input;
  const takeovers = listTakeovers(run.events).filter((one) =>
    one.term === term
  );
  const [sender, receiver] = [src, dest].map((node) =>
    takeovers.find(({ message }) => message.src === node)
  );
  return sender && receiver ? [explainTwoLeaders(sender, receiver, run)] : [];
}

/** The append would remove a committed entry that its sender lacks, and its receiver may have. */
function explainByLoss(input: Append, facts: LogFacts): RaftCause[] {
  const { message, previous } = input;
  return listLosses(facts)
    .filter(({ log, commit: { entry } }) =>
      log?.appends.includes(input) && previous.index < entry.index &&
      facts.deliveries.mayHave(message.dest, entry, message)
    )
    .slice(0, 1)
    .map((loss) => explainLoss(loss, facts));
}

/** The receiver has skipped an entry, which the append calls committed. */
function explainByMismatch(input: Append, facts: LogFacts): RaftCause[] {
  const { message: { dest }, commit = -Infinity } = input;
  return facts.mismatches
    .filter(({ message, append: { previous, term } }) =>
      message.src === dest && term === input.term && previous.index <= commit &&
      !facts.deliveries.mayHave(dest, previous, input.message)
    )
    .map(explainMismatch);
}
