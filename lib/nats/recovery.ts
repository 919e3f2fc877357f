/**
 * `gyre up --recover`: a cluster that can't elect a leader continues from one
 * journal, under a new id. The option names the old id, so it works only once.
 */
import { setTimeout as delay } from "node:timers/promises";
import { journalsIn } from "../raft/file_journal.ts";
import { clusterIdOf, uniqueName } from "../raft/identity.ts";
import { MemoryJournal } from "../raft/journal.ts";
import { Log } from "../raft/log.ts";
import { memberOf, serverOf } from "../raft/messages.ts";
import { RaftStorage } from "../raft/storage.ts";
import type { Presence, Source } from "./presence.ts";

/** The time between two looks at the other nodes, in ms. */
const POLL_MS = 100;

/** Returns the name of a cluster in `--recover`. Clusters of earlier versions have no id. */
export function nameOf(clusterId: string | undefined): string {
  return clusterId ?? "0";
}

/** Returns the journal that a node's cluster continues from. The name of its only founder records that. */
export function sourceOf({ replica }: Presence): Source | undefined {
  const [founder = ""] = replica?.raft?.founders ?? [];
  const [, cluster] = founder.split("@");
  return cluster === undefined ? undefined : { id: serverOf(founder), cluster };
}

/** The journal of a node that is about to start, and its surroundings. */
export interface RecoveryOptions {
  /** The node's id. */
  id: string;
  /** The directory of the journals. */
  directory: string;
  nodeIds: readonly string[];
  /** Returns the announcements of all running nodes. */
  running(): readonly Presence[];
  /** Prints a line about the node. */
  print(text: string): void;
}

/** Returns the name of a journal's cluster; `undefined` if it has none. */
function clusterIn(options: RecoveryOptions): string | undefined {
  try {
    const { founders } = storageOf(options);
    return founders.length > 0 ? nameOf(clusterIdOf(founders)) : undefined;
  } catch {
    return undefined; // the node reports an unusable journal itself
  }
}

/**
 * Returns whether the source's journal is still that of the old cluster.
 *
 * @throws {Error} It has no data, or can't be read.
 */
export function isPending(source: Source, options: RecoveryOptions): boolean {
  if (storageOf(options).founders.length === 0) {
    throw new Error(
      `--recover finds no data of ${source.id} in ${options.directory}: choose another node or directory, or leave it out`,
    );
  }
  return clusterIn(options) === source.cluster;
}

/** Throws if a running cluster has replaced that of the journal. Old members could form a second majority. */
export function refuseReplaced(options: RecoveryOptions): void {
  const sources = options.running().flatMap((one) => sourceOf(one) ?? []);
  const cluster = sources.length > 0 && clusterIn(options);
  const source = sources.find((one) => one.cluster === cluster);
  if (source === undefined) return;
  throw new Error(
    `the cluster has continued from the journal of ${source.id}, without that of ${options.id}: add --recover ${source.id}@${cluster}, which sets it aside and joins`,
  );
}

/**
 * Prepares the journal of a node before its start. Other nodes set theirs aside
 * when the source runs. The source waits until a majority has left the old cluster,
 * which then can't serve again.
 *
 * @throws {Error} The old cluster has a leader.
 */
export async function recover(
  source: Source,
  options: RecoveryOptions,
): Promise<void> {
  const { id, directory, nodeIds, running, print } = options;
  const cluster = clusterIn(options);
  if (cluster === undefined) return;
  if (cluster !== source.cluster) {
    return print(
      `--recover has no effect, as the journal is of cluster ${cluster}, not ${source.cluster}: leave it out`,
    );
  }
  const isSource = id === source.id;
  const needed = Math.floor(nodeIds.length / 2);
  const blank = () => running().filter(({ replica }) => replica?.waiting);
  const isReady = () =>
    isSource
      ? new Set(blank().map(({ id }) => id)).size >= needed
      : running().some((one) =>
        one.id === source.id && one.source?.cluster === cluster
      );
  const isDone = () =>
    running().some((one) => sourceOf(one)?.cluster === cluster);
  const journal = journalsIn(directory)(id);
  for (let polls = 0;; polls++) {
    if (isDone()) return journal.setAside(print);
    checkLeaderless(cluster, running());
    if (isReady()) break;
    if (polls === 0) {
      const awaited = isSource ? `${needed} more of ${nodeIds}` : source.id;
      print(`waits for ${awaited} to start with the same --recover`);
    }
    await delay(POLL_MS, undefined, { ref: false });
  }
  if (!isSource) return journal.setAside(print);
  const old = storageOf(options);
  const line = continued(old, id, nodeIds);
  journal.setAside(print);
  journal.replace(line);
  const { lastIndex, lastTerm } = old.stored.log;
  print(
    `warning: the cluster continues from this journal, which ends at entry ${lastIndex} of term ${lastTerm}. Acknowledged writes that only other nodes had are missing, and writes that were never acknowledged may take effect`,
  );
}

function checkLeaderless(cluster: string, running: readonly Presence[]): void {
  const leader = running.find(({ replica }) =>
    replica?.raft?.role === "leader" && nameOf(replica.raft.cluster) === cluster
  );
  if (leader === undefined) return;
  throw new Error(
    `--recover is refused while ${leader.id} leads the cluster: leave it out`,
  );
}

/** Reads a journal without changing it. */
function storageOf(
  { id, directory, nodeIds }: RecoveryOptions,
): RaftStorage {
  const copy = new MemoryJournal();
  for (const line of journalsIn(directory)(id).read()) copy.append(line);
  return new RaftStorage(copy, memberOf(id, ""), [], nodeIds);
}

/** Returns a journal with the same log, of a new cluster whose only member is this node. */
function continued(
  { stored, founders }: RaftStorage,
  id: string,
  nodeIds: readonly string[],
): string {
  const oldName = nameOf(clusterIdOf(founders));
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
