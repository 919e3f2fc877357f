/**
 * `gyre up --recover`: a cluster that can't elect a leader continues from one
 * journal, under a new id. The option names the old id, so it works only once.
 */
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { journalsIn } from "../raft/file_journal.ts";
import { clusterIdOf } from "../raft/identity.ts";
import { nameOf, storageIn } from "../raft/journal_contents.ts";
import type { RaftStorage } from "../raft/storage.ts";
import { continued, type Source, sourceIn } from "../raft/successor.ts";
import { listed } from "../util/listed.ts";
import { clusterOf } from "./election.ts";
import type { Presence, RecoveryWait } from "./presence.ts";

/** The time between two looks at the other nodes, in ms. */
const POLL_MS = 100;

/** Returns the journal that a node's cluster continues from. The name of its only founder records that. */
export function sourceOf({ replica }: Presence): Source | undefined {
  return sourceIn(replica?.raft?.founders);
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

/** Says what a node with `--recover` waits for. */
export function describeWait(
  { missing, awaited, strangers }: RecoveryWait,
): string {
  const who = missing < awaited.length
    ? `${missing} more of ${awaited}`
    : awaited;
  const text = `waits for ${who} to start with the same --recover`;
  return strangers.length === 0
    ? text
    : `${text}. Another cluster runs on ${
      listed(strangers)
    }: to give up its data, stop it, then use new directories there`;
}

/**
 * Prepares the journal of a node before its start. Other nodes set theirs aside
 * when the source runs. The source waits until a majority has left the old cluster,
 * which then can't serve again.
 *
 * @param onWait Called when the node begins to wait, and when the reason changes.
 * @throws {Error} The old cluster has a leader.
 */
export async function recover(
  source: Source,
  options: RecoveryOptions,
  onWait: (wait: RecoveryWait) => void,
): Promise<void> {
  const { id, directory, nodeIds, running, print } = options;
  const cluster = clusterIn(options);
  if (cluster === undefined) return;
  const isSource = id === source.id;
  if (cluster !== source.cluster) {
    const isSpent =
      sourceIn(storageOf(options).founders)?.cluster === source.cluster;
    const advice = isSpent
      ? ": the recovery is done, so leave it out"
      : isSource
      ? ""
      : `: to give up its data for that of ${source.id}, start ${id} with a new directory and the same --recover`;
    return print(
      `--recover has no effect, as the journal is of cluster ${cluster}, not ${source.cluster}${advice}`,
    );
  }
  const waitNow = (): RecoveryWait => {
    const idsOf = (holds: (one: Presence) => unknown) =>
      nodeIds.filter((id) =>
        running().some((one) => one.id === id && holds(one))
      );
    if (!isSource) {
      const ready = idsOf((one) =>
        one.id === source.id && one.source?.cluster === cluster
      );
      return { missing: 1 - ready.length, awaited: [source.id], strangers: [] };
    }
    const blank = idsOf(({ replica }) => replica?.waiting);
    return {
      missing: Math.floor(nodeIds.length / 2) - blank.length,
      awaited: nodeIds.filter((one) => one !== id && !blank.includes(one)),
      strangers: idsOf((one) => (clusterOf(one) ?? cluster) !== cluster),
    };
  };
  const isDone = () =>
    running().some((one) => sourceOf(one)?.cluster === cluster);
  const journal = journalsIn(directory)(id);
  let last: RecoveryWait | undefined;
  for (;;) {
    if (isDone()) return journal.setAside(print);
    checkLeaderless(cluster, running());
    const wait = waitNow();
    if (wait.missing <= 0) break;
    if (!isDeepStrictEqual(wait, last)) onWait(wait);
    last = wait;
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
  return storageIn(journalsIn(directory)(id).read(), id, nodeIds);
}
