/**
 * A successor is a new cluster that is recovered from one node's journal of a
 * failed cluster. The member id of its sole founder records the origin:
 * "n2/abc@k3x9" was recovered from n2's journal of cluster k3x9.
 */
import { clusterIdOf, clusterNameOf, uniqueName } from "./identity.ts";
import { MemoryJournal } from "./journal.ts";
import { Log } from "./log.ts";
import { type Member, memberOf, serverOf } from "./messages.ts";
import { RaftStorage } from "./storage.ts";

/** Identifies the journal from which a successor is recovered. */
export interface RecoverySource {
  /** The id of the node that wrote the journal. */
  id: string;
  /** The id of the old cluster, or "0" for a cluster without an id. */
  cluster: string;
}

/**
 * Returns the journal from which a cluster was recovered; `undefined` if the
 * cluster is not a successor.
 */
export function findRecoverySource(
  founders: readonly Member[] = [],
): RecoverySource | undefined {
  const [founder] = founders;
  if (founder === undefined) return undefined;
  const [, cluster] = founder.split("@");
  return cluster === undefined ? undefined : { id: serverOf(founder), cluster };
}

/**
 * Returns the contents of a successor's journal: the old log, followed by a
 * configuration whose only member is the node `id`.
 */
export function buildSuccessorJournal(
  { stored, founders }: RaftStorage,
  id: string,
  nodeIds: readonly string[],
): string {
  const oldClusterName = clusterNameOf(clusterIdOf(founders));
  const member = memberOf(id, `${uniqueName(Math.random)}@${oldClusterName}`);
  const { snapshot } = stored.log;
  const log = new Log([member]);
  if (snapshot.index > 0) {
    log.restore(snapshot);
  } else {
    // Only commands from members are applied. Start with the old configuration, so
    // that the old commands take effect when the log is replayed.
    log.append({ term: 1, members: founders });
  }
  for (const entry of stored.log.slice(snapshot.index + 1)) log.append(entry);
  const currentTerm = stored.currentTerm + 1;
  log.append({ term: currentTerm, members: [member] });
  const journal = new MemoryJournal();
  const storage = new RaftStorage(journal, member, [member], nodeIds);
  // The storage has not seen this log before, so it writes the whole state as one
  // line.
  storage.save({ currentTerm, votedFor: undefined, log });
  return journal.read().join("\n");
}
