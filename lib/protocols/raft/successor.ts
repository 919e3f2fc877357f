/**
 * A successor is a cluster that continues from one journal of another. The name of its
 * only founder records that: "n2/abc@k3x9" continues from n2's journal of cluster k3x9.
 */
import { clusterIdOf, clusterNameOf, uniqueName } from "./identity.ts";
import { MemoryJournal } from "./journal.ts";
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
export function findRecoverySource(
  founders: readonly Member[] = [],
): Source | undefined {
  const [founder] = founders;
  if (founder === undefined) return undefined;
  const [, cluster] = founder.split("@");
  return cluster === undefined ? undefined : { id: serverOf(founder), cluster };
}

/** Returns the text of a successor's journal. It has the old log, and this node as its only member. */
export function buildSuccessorJournal(
  { stored, founders }: RaftStorage,
  id: string,
  nodeIds: readonly string[],
): string {
  const oldName = clusterNameOf(clusterIdOf(founders));
  const member = memberOf(id, `${uniqueName(Math.random)}@${oldName}`);
  const { snapshot } = stored.log;
  const log = new Log([member]);
  if (snapshot.index > 0) {
    log.restore(snapshot);
  } else {
    // Only the commands of members are applied, so the log must name the old ones.
    log.append({ term: 1, members: founders });
  }
  for (const entry of stored.log.slice(snapshot.index + 1)) log.append(entry);
  const currentTerm = stored.currentTerm + 1;
  log.append({ term: currentTerm, members: [member] });
  const journal = new MemoryJournal();
  const storage = new RaftStorage(journal, member, [member], nodeIds);
  // This log is new to the storage, which therefore writes all of it as one line.
  storage.save({ currentTerm, votedFor: undefined, log });
  return journal.read().join("\n");
}
