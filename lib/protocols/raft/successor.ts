/** A successor is a cluster that continues from one journal of another. The name of its only founder records that. */
import { clusterIdOf, uniqueName } from "./identity.ts";
import { MemoryJournal } from "./journal.ts";
import { clusterNameOf } from "./journal_contents.ts";
import { Log } from "./log.ts";
import { type Member, memberOf, serverOf } from "./messages.ts";
import { RaftStorage } from "./storage.ts";

/** The journal that a successor continues from. */
export interface Source {
  /** The id of its node. */
  id: string;
  /** The id of its cluster, or "0" if that has none. */
  cluster: string;
}

/** Returns the source of a cluster with these founders, if it is a successor. */
export function sourceIn(
  [founder = ""]: readonly Member[] = [],
): Source | undefined {
  const [, cluster] = founder.split("@");
  return cluster === undefined ? undefined : { id: serverOf(founder), cluster };
}

/** Returns a journal with the same log, of a new cluster whose only member is this node. */
export function continued(
  { stored, founders }: RaftStorage,
  id: string,
  nodeIds: readonly string[],
): string {
  const oldName = clusterNameOf(clusterIdOf(founders));
  const member = memberOf(id, `${uniqueName(Math.random)}@${oldName}`);
  const { snapshot } = stored.log;
  const log = new Log([member]);
  if (snapshot.index > 0) log.restore(snapshot);
  // Only the commands of members are applied, so the log must name the old ones.
  else log.append({ term: 1, members: founders });
  for (const entry of stored.log.slice(snapshot.index + 1)) log.append(entry);
  const currentTerm = stored.currentTerm + 1;
  log.append({ term: currentTerm, members: [member] });
  const journal = new MemoryJournal();
  new RaftStorage(journal, member, [member], nodeIds)
    .save({ currentTerm, votedFor: undefined, log }); // another snapshot: one line
  return journal.read()[0]!;
}
