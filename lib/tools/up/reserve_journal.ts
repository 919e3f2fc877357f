/** Checks that a node's journal is free and fits its cluster, before the node starts. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FileJournal } from "../../protocols/raft/file_journal.ts";
import { lockJournal, type Unlock } from "../../protocols/raft/file_lock.ts";
import type { Settings } from "../../protocols/raft/settings.ts";
import { readOwner } from "../../protocols/raft/storage.ts";
import { errorMessage } from "../../util/describe_error.ts";
import { isSameList } from "../../util/is_same_list.ts";
import { orElse } from "../../util/or_else.ts";

/** The cluster that is about to use a journal. */
export interface JournalUser extends Settings {
  /** The cluster's name. */
  cluster: string;
  /** Whether the user starts an empty cluster, so that the old journal won't be read. */
  isNew: boolean;
}

/**
 * Reserves a node's journal for one `gyre up`. The node has a lock of its own, but
 * that ends with each crash, and another cluster could then take the journal.
 *
 * @throws {Error} The journal is in use, has the data of another workload or of other
 * nodes, or is in a directory that can't be used.
 */
export function reserveJournal(
  directory: string,
  id: string,
  user: JournalUser,
): Unlock {
  createDirectory(directory);
  const path = join(directory, id);
  const holder = `gyre up of the cluster "${user.cluster}"`;
  const release = lockJournal(path, ".up.lock", holder);
  const journal = new FileJournal(path);
  try {
    journal.lock(); // a node that no `gyre up` has started may be using it
    if (!user.isNew) checkNodes(path, journal, user);
    labelWithWorkload(path, user);
    return release;
  } catch (error) {
    release();
    throw error;
  } finally {
    journal.unlock();
  }
}

function createDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    const reason = errorMessage(error);
    throw new Error(
      `the journals can't be kept in ${directory} (${reason}): choose another directory with --journals DIR`,
    );
  }
}

function checkNodes(
  path: string,
  journal: FileJournal,
  { nodeIds }: JournalUser,
): void {
  // A node reports damage itself, and the others can run without that node.
  const owner = orElse(() => readOwner(journal.read()), undefined);
  if (!owner || isSameList(owner.nodeIds, nodeIds.toSorted())) return;
  throw new Error(
    `the journal ${path} has the data of the nodes ${owner.nodeIds}, not of ${nodeIds}: use those --nodes or another directory, or start an empty cluster with --new`,
  );
}

/**
 * Records the workload in a file beside the journal, so that a node never starts on
 * the data of another workload, whose commands it would misread.
 */
function labelWithWorkload(
  path: string,
  { workload, isNew }: JournalUser,
): void {
  if (workload === undefined) return;
  const file = `${path}.workload`;
  const label = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  if (label === workload) return;
  if (label !== "" && !isNew && existsSync(path)) {
    throw new Error(
      `the journal ${path} has the data of ${label}, not of ${workload}: use that workload, or another directory`,
    );
  }
  writeFileSync(file, `${workload}\n`);
}
