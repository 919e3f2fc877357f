/** Decides whether a running node forbids the start of others. */
import type { Settings } from "../raft/settings.ts";
import { describeMismatch, describeProcess } from "./conflict_texts.ts";
import type { Presence } from "./presence.ts";
import {
  formatRecoverValue,
  isSpent,
  type RecoverValue,
} from "./recover_value.ts";

/** The nodes that a launcher is about to start. */
export interface PlannedStart extends Settings {
  /** The nodes to start here. */
  only: readonly string[];
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** The value of `--recover`. */
  source?: RecoverValue | undefined;
}

/**
 * Returns the reason why a start contradicts another node, if it does.
 *
 * @param running All known nodes, which may know that the value of `--recover` is spent.
 */
export function findObjection(
  start: PlannedStart,
  other: Presence,
  running: readonly Presence[],
): string | undefined {
  if (start.only.includes(other.id)) {
    return `${other.id} is already running: ${describeProcess(other)}`;
  }
  return describeMismatch(start, other) ??
    objectToRecovery(start, other, running) ??
    objectToNewCluster(start, other);
}

/** Returns the nodes to start that must have run before, as another node has had messages from them. */
export function findRestarted(
  { only }: PlannedStart,
  other: Presence,
): string[] {
  return isServing(other) ? only.filter((id) => other.heard.includes(id)) : [];
}

/** After a failure, all machines must continue from the same node's journal. */
function objectToRecovery(
  { source: ours }: PlannedStart,
  other: Presence,
  running: readonly Presence[],
): string | undefined {
  const { source: theirs, journal } = other;
  // A node announces its journal only until its recovery is over.
  if (!ours || !theirs || !journal) return undefined;
  const isSameFailure = theirs.cluster === ours.cluster &&
    theirs.number === ours.number;
  if (!isSameFailure || theirs.id === ours.id) return undefined;
  if (isSpent(ours, running)) return undefined;
  const value = formatRecoverValue(theirs);
  return `${other.id} runs with --recover ${value}: use the same value on all machines`;
}

function objectToNewCluster(
  start: PlannedStart,
  other: Presence,
): string | undefined {
  if (!start.isNew || !isServing(other)) return undefined;
  // With --new on all machines, the last ones may find the others serving.
  if (other.isNew && findRestarted(start, other).length === 0) return undefined;
  const process = describeProcess(other);
  return `--new is refused while ${other.id} is running (${process}): leave it out to join the cluster, or stop all nodes first`;
}

/** A replica that still waits for a cluster doesn't count, because it has no data to lose. */
function isServing({ uptimeMs, replica }: Presence): boolean {
  return uptimeMs !== undefined && !replica?.waiting;
}
