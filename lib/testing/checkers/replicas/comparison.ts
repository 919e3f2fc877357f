/** Compares the results and states of a simulation's replicas at equal indexes of the log. */
import type { AnyNode } from "../../../core/node/node.ts";
import {
  clusterOf,
  type LoggedCommand,
  machineOf,
  observeMachine,
  type SaveState,
} from "../../../protocols/raft/inspection.ts";
import type { Result } from "../../../protocols/raft/sessions.ts";
import { describeError } from "../../../util/describe_error.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { parseJson, stringifyJson } from "../../../util/json.ts";
import {
  findJsonDifference,
  isEqualInAnyOrder,
  type JsonDifference,
} from "../json_difference.ts";
import { mistakeLoggerOf } from "../../../util/mistakes.ts";
import { plural } from "../../../util/plural.ts";
import type { Finding, Hint } from "../history.ts";
import {
  type Call,
  MachineRecord,
  type Query,
} from "../snapshots/machine_record.ts";
import {
  describeDisagreement,
  describeFailure,
  describeHarmlessDivergence,
  type Disagreement,
  type Divergence,
  type Moment,
} from "./divergence.ts";
import { isReordering, isSameResult } from "./results.ts";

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

/** A replica's state at one moment, or its result for one call. */
interface Sample {
  nodeId: string;
  json: string;
  /** Whether the replica's state stems from a snapshot. */
  isRestored: boolean;
}

/** The facts about one command of the log, from the replica that applied it first. */
interface Entry {
  result?: Sample;
  /** The states around the command; `undefined` if the command is skipped. */
  states?: { before: Sample | undefined; after: Sample | undefined };
  /** The number of skipped commands that directly precede this one. */
  skippedCount: number;
}

/** Reports a violation, with the ids of the nodes that it concerns. */
type Report = (text: string, nodeIds: readonly string[]) => void;

/**
 * Compares each replica with the first one to apply the same command. A restarted
 * node that replays its journal is compared too.
 *
 * Only different results fail the check. Different states prove nothing, because a
 * snapshot may have a label, or list its items in any order. So the first
 * difference of states either explains a later failure, or becomes a hint.
 *
 * Promise: Replicas that have applied the same commands give the same results.
 * Source: docs/reference/replica.md#the-state-machine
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
  #firstDivergence: Divergence | undefined;
  /** The first query that replicas have answered differently at the end. */
  #finalDisagreement: Disagreement | undefined;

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
        observeRestore: (restore) => this.#onRestore(replica, restore),
        onRead: (query) => this.record.addQuery(query),
        onFailure: (method, error) => {
          const { nodeId } = node;
          this.#report(describeFailure(nodeId, method, error), [nodeId]);
        },
      };
    });
  }

  /**
   * Compares the running replicas that have applied the same commands. Only a leader
   * answers queries during a run, so all replicas now get the run's queries.
   */
  compareAtEnd(nodes: Iterable<AnyNode>): void {
    const probes = this.record.listProbes();
    const firstReplicas = new Map<Entry, ObservedReplica>();
    for (const node of nodes) {
      const replica = this.#replicas.get(node);
      if (replica?.lastEntry === undefined) continue;
      const first = getOrInsert(
        firstReplicas,
        replica.lastEntry,
        () => replica,
      );
      if (first === replica) continue;
      this.#compareStates(this.#save(first), this.#save(replica), {
        kind: "between-commands",
        next: undefined,
        skippedCount: countSkippedUpTo(replica.lastEntry),
      });
      for (const probe of probes) {
        this.#finalDisagreement ??= findDisagreement(
          probe,
          ask(first, probe),
          ask(replica, probe),
        );
      }
    }
  }

  /** Returns the failure that `compareAtEnd` has found, if there is one. */
  describeFinalFailure(): Finding | undefined {
    const disagreement = this.#finalDisagreement;
    if (disagreement === undefined) return undefined;
    const text = describeDisagreement(disagreement, this.#firstDivergence);
    const nodes = disagreement.nodeIds;
    return { check: REPLICAS_CHECK, outcome: "fail", text, nodes };
  }

  /** Describes the first difference of states, unless the check has failed. */
  describeHint(): Hint | undefined {
    const hasFailed = this.#hasReported || this.#finalDisagreement;
    if (hasFailed || this.#firstDivergence === undefined) return undefined;
    const text = describeHarmlessDivergence(this.#firstDivergence);
    return { check: REPLICAS_CHECK, text };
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

  #onApply(
    replica: ObservedReplica,
    logged: LoggedCommand,
    apply: () => Result,
  ): Result {
    const key = `${clusterOf(replica.node)} ${logged.term} ${logged.index}`;
    const entry = getOrInsert(this.#entries, key, () => this.#newEntry());
    replica.lastEntry = entry;
    const result = this.#applyAndCompareStates(replica, entry, logged, apply);
    this.record.addCommand(logged);
    const sample = toSample(replica, stringifyJson(result));
    entry.result ??= sample;
    const call: Call = { method: "apply", logged };
    const disagreement = findDisagreement(call, entry.result, sample);
    if (disagreement !== undefined) {
      const text = describeDisagreement(disagreement, this.#firstDivergence);
      this.#report(text, disagreement.nodeIds);
    }
    return result;
  }

  #applyAndCompareStates(
    replica: ObservedReplica,
    { states, skippedCount }: Entry,
    logged: LoggedCommand,
    apply: () => Result,
  ): Result {
    if (states === undefined) return apply();
    const before = this.#save(replica);
    if (!this.record.hasCommands) this.record.initialState = before?.json;
    const result = apply();
    const after = this.#save(replica);
    states.before ??= before;
    states.after ??= after;
    this.#compareStates(states.before, before, {
      kind: "between-commands",
      next: logged,
      skippedCount,
    });
    this.#compareStates(states.after, after, { kind: "after-command", logged });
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

  #onRestore(replica: ObservedReplica, restore: () => void): void {
    this.record.hasRestored = true;
    restore();
    replica.isRestored = true;
    replica.lastEntry = undefined;
  }

  /** Returns a replica's state; `undefined` if its `save` is missing or faulty. */
  #save(replica: ObservedReplica): Sample | undefined {
    const { node, saveState } = replica;
    try {
      const json = saveState() ?? "null";
      this.#budgetChars -= json.length;
      return toSample(replica, json);
    } catch (error) {
      const problem = "the replicas' states can't be compared, as 'save' fails";
      mistakeLoggerOf(node).warn(
        problem,
        `${problem}: ${describeError(error)}`,
      );
      return undefined;
    }
  }

  #compareStates(
    first: Sample | undefined,
    state: Sample | undefined,
    moment: Moment,
  ): void {
    if (!first || !state || this.#firstDivergence) return;
    const difference = findDifference(first, state);
    if (difference === undefined) return;
    const nodeIds = [first.nodeId, state.nodeId] as const;
    this.#firstDivergence = { nodeIds, difference, moment };
  }
}

function toSample({ node, isRestored }: ObservedReplica, json: string): Sample {
  return { nodeId: node.nodeId, json, isRestored };
}

function ask(replica: ObservedReplica, { query }: Query): Sample {
  const result = machineOf(replica.node)?.read(query);
  return toSample(replica, stringifyJson(result));
}

/** After a snapshot, another order is left to the check `snapshots`, which can judge it. */
function findDisagreement(
  call: Call,
  one: Sample,
  other: Sample,
): Disagreement | undefined {
  if (one.json === other.json) return undefined;
  const results = [parseResult(one), parseResult(other)] as const;
  if (isSameResult(...results)) return undefined;
  const restored = [one, other].find(({ isRestored }) => isRestored);
  if (restored && isReordering(...results)) return undefined;
  const nodeIds = [one.nodeId, other.nodeId] as const;
  return { nodeIds, call, results, restoredNodeId: restored?.nodeId };
}

function parseResult({ json }: Sample): Result {
  // JSON omits a value that is `undefined`.
  const result = parseJson(json);
  return "code" in result ? result : { value: result.value };
}

/** Counts the skipped commands since the last compared one, including this command. */
function countSkippedUpTo({ states, skippedCount }: Entry): number {
  return states === undefined ? skippedCount + 1 : 0;
}

/**
 * Finds a difference between two states. A correct `restore` may rebuild a `Map`, a
 * `Set` or a heap in another order, so order doesn't count after a snapshot.
 */
function findDifference(
  one: Sample,
  other: Sample,
): JsonDifference | undefined {
  if (one.json === other.json) return undefined;
  const a: unknown = parseJson(one.json);
  const b: unknown = parseJson(other.json);
  const mayBeReordered = one.isRestored || other.isRestored;
  if (mayBeReordered && isEqualInAnyOrder(a, b)) return undefined;
  return findJsonDifference(a, b);
}
