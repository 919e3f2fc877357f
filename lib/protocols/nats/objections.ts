/**
 * Checks whether the nodes that a launcher is about to start conflict with a
 * running node.
 */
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
  /** The ids of the nodes that this launcher starts (`--only`). */
  only: readonly string[];
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** The value of `--recover`. */
  source?: RecoverValue | undefined;
}

/**
 * Returns an error message if the planned start conflicts with the node `other`.
 *
 * @param running All known nodes. They are consulted on whether the `--recover` value is already spent.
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

/**
 * Returns the ids of the planned nodes that must have run before, because `other`
 * has received messages from them.
 */
export function findRestarted(
  { only }: PlannedStart,
  other: Presence,
): string[] {
  return isServing(other) ? only.filter((id) => other.heard.includes(id)) : [];
}

/**
 * Objects if two machines try to recover from the same failure with different
 * nodes' journals.
 */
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
  // If all machines start with --new, the first machines may already be serving
  // when the last one starts.
  if (other.isNew && findRestarted(start, other).length === 0) return undefined;
  const process = describeProcess(other);
  return `--new is refused while ${other.id} is running (${process}): leave it out to join the cluster, or stop all nodes first`;
}

/**
 * Whether a node is initialized. A replica that is still waiting for a cluster is
 * excluded, because it has no data to lose.
 */
function isServing({ uptimeMs, replica }: Presence): boolean {
  return uptimeMs !== undefined && !replica?.waiting;
}
