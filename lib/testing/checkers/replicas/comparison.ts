/** Compares the states of a simulation's replicas at equal indexes of the log. */
import type { AnyNode } from "../../../core/node/node.ts";
import {
  clusterOf,
  type LoggedCommand,
  observeMachine,
  type SaveState,
} from "../../../protocols/raft/inspection.ts";
import { describeError } from "../../../util/describe_error.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import {
  findJsonDifference,
  isEqualInAnyOrder,
  type JsonDifference,
} from "../../../util/json_difference.ts";
import { mistakeLoggerOf } from "../../../util/mistakes.ts";
import { plural } from "../../../util/plural.ts";
import type { Finding } from "../history.ts";
import { MachineRecord } from "../snapshots/machine_record.ts";
import {
  describeBadRestore,
  describeDivergence,
  describeFailure,
  type Moment,
} from "./divergence.ts";

/** The name of the check that diverged replicas fail. */
export const REPLICAS_CHECK = "replicas-agree";

/**
 * Saving a growing state at each command would take quadratic time. So all
 * replicas together may save this many characters, and `CHARS_PER_COMMAND` more
 * for each command. While that budget is spent, commands are skipped.
 */
const INITIAL_BUDGET_CHARS = 30_000_000;
const CHARS_PER_COMMAND = 1000;

/** The state machine of one process. */
interface ObservedReplica {
  readonly node: AnyNode;
  readonly saveState: SaveState;
  /** Whether the state stems from a snapshot. */
  isRestored: boolean;
  /** The last command that it applied; `undefined` right after a snapshot. */
  lastEntry: Entry | undefined;
}

/** A replica's state at one moment. */
interface State {
  nodeId: string;
  json: string;
  /** Whether the state stems from a snapshot. */
  isRestored: boolean;
}

/** The facts about one command of the log, from the replica that applied it first. */
interface Entry {
  /** The states around the command; `undefined` if the command is skipped. */
  states?: { before: State | undefined; after: State | undefined };
  /** The number of skipped commands that directly precede this one. */
  skippedCount: number;
}

/** Reports a violation, with the ids of the nodes that it concerns. */
type Report = (text: string, nodeIds: readonly string[]) => void;

/**
 * Compares each replica's state before and after a command with that of the first
 * replica to apply the command. A restarted node that replays its journal is
 * compared too. Only the first difference is reported.
 *
 * Results are not compared. A caller sees the result of only one replica, so
 * they may differ without harm.
 */
export class ReplicaComparison {
  /** The calls of the machines, for the check of `save` and `restore`. */
  readonly record: MachineRecord = new MachineRecord();
  readonly #report: Report;
  readonly #replicas: WeakMap<AnyNode, ObservedReplica> = new WeakMap();
  /** The commands, by cluster, term and index. These determine the log up to there. */
  readonly #entries: Map<string, Entry> = new Map();
  #newestEntry: Entry | undefined;
  #budgetChars = INITIAL_BUDGET_CHARS;
  #hasReported = false;

  constructor(report: Report) {
    this.#report = (text, nodeIds) => {
      if (!this.#hasReported) report(text, nodeIds);
      this.#hasReported = true;
    };
  }

  /** Includes the replica that a new node may create. */
  add(node: AnyNode): void {
    observeMachine(node, (saveState, compactAfter) => {
      this.record.addReplica(compactAfter);
      const replica: ObservedReplica = {
        node,
        saveState,
        isRestored: false,
        lastEntry: undefined,
      };
      this.#replicas.set(node, replica);
      return {
        observeApply: (logged, apply) => this.#onApply(replica, logged, apply),
        observeRestore: (state, restore) =>
          this.#onRestore(replica, state, restore),
        onRead: (query) => this.record.addQuery(query),
        onFailure: (method, error) => {
          const { nodeId } = node;
          this.#report(describeFailure(nodeId, method, error), [nodeId]);
        },
      };
    });
  }

  /** Compares the running replicas that have applied the same commands. */
  compareAtEnd(nodes: Iterable<AnyNode>): void {
    const firstStates = new Map<Entry, State | undefined>();
    for (const node of nodes) {
      const replica = this.#replicas.get(node);
      if (replica?.lastEntry === undefined) continue;
      const state = this.#save(replica);
      const first = getOrInsert(firstStates, replica.lastEntry, () => state);
      this.#compare(first, state, {
        kind: "between-commands",
        next: undefined,
        skippedCount: countSkippedUpTo(replica.lastEntry),
      });
    }
  }

  /** Says how many commands the comparison has left out, if there were any. */
  describeGaps(): Finding[] {
    const entries = [...this.#entries.values()];
    const gaps = entries.filter(({ states }) => states?.after === undefined);
    if (gaps.length === 0) return [];
    const hasFaultySave = gaps.some(({ states }) => states !== undefined);
    const reason = hasFaultySave ? "'save' fails" : "they are too large";
    const text = `the states were not compared after ${gaps.length} of ${
      plural(entries.length, "command")
    }, as ${reason}`;
    return [{ check: REPLICAS_CHECK, outcome: "pass", text }];
  }

  #onApply<T>(
    replica: ObservedReplica,
    logged: LoggedCommand,
    apply: () => T,
  ): T {
    const key = `${clusterOf(replica.node)} ${logged.term} ${logged.index}`;
    const entry = getOrInsert(this.#entries, key, () => this.#newEntry());
    replica.lastEntry = entry;
    const isFirst = !this.record.hasCommands;
    this.record.addCommand(logged);
    const { states, skippedCount } = entry;
    if (states === undefined) return apply();

    const before = this.#save(replica);
    if (isFirst) this.record.initialState = before?.json;
    const result = apply();
    const after = this.#save(replica);
    states.before ??= before;
    states.after ??= after;
    this.#compare(states.before, before, {
      kind: "between-commands",
      next: logged,
      skippedCount,
    });
    this.#compare(states.after, after, { kind: "after-command", logged });
    return result;
  }

  /** Decides whether the states around a new command are compared. */
  #newEntry(): Entry {
    this.#budgetChars += CHARS_PER_COMMAND;
    const skippedCount = this.#newestEntry
      ? countSkippedUpTo(this.#newestEntry)
      : 0;
    const states = { before: undefined, after: undefined };
    const isAffordable = this.#budgetChars > 0;
    this.#newestEntry = isAffordable
      ? { skippedCount, states }
      : { skippedCount };
    return this.#newestEntry;
  }

  #onRestore(
    replica: ObservedReplica,
    snapshotState: unknown,
    restore: () => void,
  ): void {
    const json = JSON.stringify(snapshotState) ?? "null";
    this.record.hasRestored = true;
    restore();
    replica.isRestored = true;
    replica.lastEntry = undefined;
    const restored = this.#save(replica);
    if (restored === undefined) return;
    const difference = findDifference({ ...restored, json }, restored);
    if (difference === undefined) return;
    const { nodeId } = restored;
    this.#report(describeBadRestore(nodeId, difference), [nodeId]);
  }

  /** Returns a replica's state; `undefined` if its `save` is missing or faulty. */
  #save({ node, saveState, isRestored }: ObservedReplica): State | undefined {
    try {
      const json = saveState() ?? "null";
      this.#budgetChars -= json.length;
      return { nodeId: node.nodeId, json, isRestored };
    } catch (error) {
      const problem = "the replicas' states can't be compared, as 'save' fails";
      mistakeLoggerOf(node).warn(
        problem,
        `${problem}: ${describeError(error)}`,
      );
      return undefined;
    }
  }

  #compare(
    first: State | undefined,
    state: State | undefined,
    moment: Moment,
  ): void {
    if (first === undefined || state === undefined) return;
    const difference = findDifference(first, state);
    if (difference === undefined) return;
    const nodeIds = [first.nodeId, state.nodeId] as const;
    this.#report(describeDivergence(nodeIds, difference, moment), nodeIds);
  }
}

/** Counts the skipped commands since the last compared one, including this command. */
function countSkippedUpTo({ states, skippedCount }: Entry): number {
  return states === undefined ? skippedCount + 1 : 0;
}

/**
 * Finds a difference between two states. A correct `restore` may rebuild a `Map`, a
 * `Set` or a heap in another order, so order doesn't count after a snapshot.
 */
function findDifference(one: State, other: State): JsonDifference | undefined {
  if (one.json === other.json) return undefined;
  const a: unknown = JSON.parse(one.json);
  const b: unknown = JSON.parse(other.json);
  const mayBeReordered = one.isRestored || other.isRestored;
  if (mayBeReordered && isEqualInAnyOrder(a, b)) return undefined;
  return findJsonDifference(a, b);
}
