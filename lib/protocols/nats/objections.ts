/**
 * Checks a launcher's planned start against the nodes that are already running.
 * An objection is a reason to refuse the start, worded as an error message.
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
  /** Whether the user wants an empty cluster (`--new`). */
  isNew: boolean;
  /** The value of `--recover`. */
  recoverFrom?: RecoverValue | undefined;
}

/**
 * Returns the objection that the node `other` raises to the planned start, if any.
 *
 * @param running All running nodes.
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
    findRecoveryObjection(start, other, running) ??
    findNewClusterObjection(start, other);
}

/**
 * Returns the ids of the planned nodes that must have run before, because `other`
 * has received messages from them. Returns none if `other` is still starting.
 */
export function findRestarted(
  { only }: PlannedStart,
  other: Presence,
): string[] {
  return hasFinishedStarting(other)
    ? only.filter((id) => other.heard.includes(id))
    : [];
}

/**
 * Returns an objection if two machines try to recover from the same failure with
 * different nodes' journals.
 */
function findRecoveryObjection(
  { recoverFrom: ours }: PlannedStart,
  other: Presence,
  running: readonly Presence[],
): string | undefined {
  const theirs = recoveryInProgressOf(other);
  if (!ours || !theirs) return undefined;
  // A value names a cluster, which of its successive failures is meant (`number`),
  // and the node whose journal to continue from (`id`).
  const isSameFailure = theirs.cluster === ours.cluster &&
    theirs.number === ours.number;
  const isSameJournal = theirs.id === ours.id;
  if (!isSameFailure || isSameJournal) return undefined;
  // A value is spent once its cluster has served again. It then has no effect.
  if (isSpent(ours, running)) return undefined;
  const value = formatRecoverValue(theirs);
  return `${other.id} runs with --recover ${value}: use the same value on all machines`;
}

/** Returns a node's `--recover` value, unless its recovery is over. */
function recoveryInProgressOf(node: Presence): RecoverValue | undefined {
  // A node announces its journal only while it is recovering.
  const isRecovering = Boolean(node.journal);
  return isRecovering ? node.source : undefined;
}

/** Returns an objection if `--new` is used while an existing cluster is serving. */
function findNewClusterObjection(
  start: PlannedStart,
  other: Presence,
): string | undefined {
  if (!start.isNew || !hasFinishedStarting(other)) return undefined;
  // If all machines start with --new, the first machines may already be serving
  // when the last one starts. But if they have heard from one of its nodes, this is
  // that node's second start.
  const isPartOfSameStart = other.isNew &&
    findRestarted(start, other).length === 0;
  if (isPartOfSameStart) return undefined;
  const otherProcess = describeProcess(other);
  return `--new is refused while ${other.id} is running (${otherProcess}): leave it out to join the cluster, or stop all nodes first`;
}

/**
 * Whether a node has finished starting. A replica that is still waiting for a
 * cluster doesn't count, because it has no data to lose.
 */
function hasFinishedStarting({ uptimeMs, replica }: Presence): boolean {
  const hasAnsweredInit = uptimeMs !== undefined;
  return hasAnsweredInit && !replica?.waiting;
}
