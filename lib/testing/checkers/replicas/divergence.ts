/** Describes how and when replicas came to differ. */
import type { LoggedCommand } from "../../../protocols/raft/inspection.ts";
import type { Result } from "../../../protocols/raft/sessions.ts";
import { describeError } from "../../../util/describe_error.ts";
import { stringifyJson } from "../../../util/json.ts";
import { findJsonDifference, type JsonDifference } from "../json_difference.ts";
import { plural } from "../../../util/plural.ts";
import { shorten } from "../../util/shorten.ts";
import type { Call } from "../snapshots/machine_record.ts";

/** The maximum length of a command, a path or a value in a description, in characters. */
const MAX_SHOWN_LENGTH = 200;

const RULE_OF_APPLY =
  "'apply' may depend only on its command and on the state that 'save' returns, not on a clock, random numbers or the node's id";
const RULE_OF_RESULTS =
  "A result may depend only on the command or query and on the state, not on a clock, random numbers or the node's id";
const RULE_OF_CHANGES =
  "All replicas must start with the same state, each with its own, and only 'apply' and 'restore' may change it, not 'read', a handler or a timer";
/** The rule that a faulty `restore` breaks. */
export const RULE_OF_RESTORE =
  "'restore' must replace the whole state with the one that it gets";

/** The moment at which two replicas were found to differ. */
export type Moment =
  /** They were equal before this command. */
  | { kind: "after-command"; logged: LoggedCommand }
  /**
   * They differed before this command, or at the end if there is none.
   * `skippedCount` commands have passed since they were last compared.
   */
  | {
    kind: "between-commands";
    next: LoggedCommand | undefined;
    skippedCount: number;
  };

/** The ids of two replicas' nodes. They are equal if a node has restarted. */
export type NodePair = readonly [first: string, other: string];

/** A difference between the states that two replicas save at the same index. */
export interface Divergence {
  nodeIds: NodePair;
  difference: JsonDifference;
  moment: Moment;
}

/** The different results of two replicas for the same call at the same index. */
export interface Disagreement {
  nodeIds: NodePair;
  call: Call;
  results: readonly [Result, Result];
  /** A node of the two whose state stems from a snapshot, if there is one. */
  restoredNodeId: string | undefined;
}

/**
 * Describes different results, and their cause if that is known.
 *
 * @param first The run's first divergence. If a command has caused it, it comes
 *   first. Any other may be a harmless label of the snapshot, so it is left out.
 */
export function describeDisagreement(
  disagreement: Disagreement,
  first: Divergence | undefined,
): string {
  const { nodeIds, call, results, restoredNodeId } = disagreement;
  const [one, other] = nameReplicas(nodeIds);
  const { subject, outcomes } = describeResults(call, results);
  const time = call.method === "apply"
    ? `at log entry ${call.logged.index}`
    : "at the end";
  const proof = `${time}, ${subject} ${outcomes[0]} on ${one}, but ${
    outcomes[1]
  } on ${other}`;
  if (first?.moment.kind === "after-command") {
    return `${describeDivergence(first)}, and ${proof}. ${RULE_OF_APPLY}`;
  }
  const rule = restoredNodeId === undefined
    ? RULE_OF_CHANGES
    : `${restoredNodeId} has restored a snapshot, and ${RULE_OF_RESTORE}`;
  return `the replicas' results differ: ${proof}. ${RULE_OF_RESULTS}. ${rule}`;
}

/** Describes a divergence that has changed no result. */
export function describeHarmlessDivergence(divergence: Divergence): string {
  const rule = divergence.moment.kind === "after-command"
    ? RULE_OF_APPLY
    : RULE_OF_CHANGES;
  return `${
    describeDivergence(divergence)
  }. No result differed, so this may be harmless, like a label or another order. ${rule}`;
}

function describeDivergence(
  { nodeIds, difference, moment }: Divergence,
): string {
  const [one, other] = nameReplicas(nodeIds);
  const detail = describeDifference(difference, `on ${one}`, `on ${other}`);
  const subject = `the states of ${one} and ${other}`;
  if (moment.kind === "after-command") {
    const command = describeCommand(moment.logged);
    return `${subject} first differ after ${command}: ${detail}`;
  }
  const { next, skippedCount } = moment;
  const time = next ? `before ${describeCommand(next)}` : "at the end";
  if (skippedCount === 0) {
    return `${subject} differ ${time}, and no command has caused that: ${detail}`;
  }
  const skipped = plural(skippedCount, "command");
  return `${subject} differ ${time}: ${detail}. They are large, so they were not compared during the last ${skipped}; a run with fewer operations can name the command`;
}

function nameReplicas([first, other]: NodePair): NodePair {
  return [first === other ? `${first}'s earlier process` : first, other];
}

/**
 * Words two results of a call, such as `read(1).total` with "is 2" and "is 3".
 *
 * @param showsWhole Whether to show the whole results, not their first difference.
 */
export function describeResults(
  call: Call,
  results: readonly [Result, Result],
  showsWhole = false,
): { subject: string; outcomes: string[] } {
  const place = showsWhole ? undefined : findPlace(...results);
  return {
    subject: describeCall(call) + (place?.path ?? ""),
    outcomes: place?.path
      ? place.values.map((value) => `is ${describeValue(value)}`)
      : results.map(describeResult),
  };
}

function findPlace(one: Result, other: Result): JsonDifference | undefined {
  if (!("value" in one && "value" in other)) return undefined;
  return findJsonDifference(one.value, other.value);
}

function describeCall(call: Call): string {
  if (call.method === "save") return "save()";
  const input = call.method === "read" ? call.query : call.logged.command;
  return `${call.method}(${describeValue(input)})`;
}

function describeResult(result: Result): string {
  if ("value" in result) return `returns ${describeValue(result.value)}`;
  const { code, text, details } = result;
  return `fails with error ${code} ${
    describeValue(details ? { text, ...details } : text)
  }`;
}

/** Describes the error of a machine that has failed to save or restore a snapshot. */
export function describeFailure(
  node: string,
  method: "save" | "restore",
  error: unknown,
): string {
  return `${node} can't ${method} a snapshot, as '${method}' fails: ${
    describeError(error)
  }`;
}

function describeCommand({ command, index }: LoggedCommand): string {
  return `the command ${describeValue(command)} (log entry ${index})`;
}

function describeDifference(
  { path, values: [one, other] }: JsonDifference,
  whereOne: string,
  whereOther: string,
): string {
  const place = shorten(`save()${path}`, MAX_SHOWN_LENGTH);
  const first = `${describeValue(one)} ${whereOne}`;
  return `${place} is ${first}, but ${describeValue(other)} ${whereOther}`;
}

/** Returns the start of a value's JSON. */
export function describeValue(value: unknown): string {
  return shorten(stringifyJson(value) ?? "undefined", MAX_SHOWN_LENGTH);
}
