/** Describes how and when the states of replicas came to differ. */
import type { LoggedCommand } from "../../../protocols/raft/inspection.ts";
import { describeError } from "../../../util/describe_error.ts";
import type { JsonDifference } from "../../../util/json_difference.ts";
import { plural } from "../../../util/plural.ts";
import { shorten } from "../../../util/shorten.ts";

/** The maximum length of a command, a path or a value in a description, in characters. */
const MAX_SHOWN_LENGTH = 200;

const RULE_OF_APPLY =
  "'apply' may depend only on its command and on the state that 'save' returns, not on a clock, random numbers or the node's id";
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

/** Describes the difference between the states of two nodes at the same index. */
export function describeDivergence(
  [firstNode, other]: readonly [string, string],
  difference: JsonDifference,
  moment: Moment,
): string {
  const hasRestarted = firstNode === other;
  const one = hasRestarted ? `${firstNode}'s earlier process` : firstNode;
  const detail = describeDifference(difference, `on ${one}`, `on ${other}`);
  const subject = `the states of ${one} and ${other}`;
  if (moment.kind === "after-command") {
    const command = describeCommand(moment.logged);
    return `${subject} first differ after ${command}: ${detail}. ${RULE_OF_APPLY}`;
  }
  const { next, skippedCount } = moment;
  const time = next ? `before ${describeCommand(next)}` : "at the end";
  if (skippedCount === 0) {
    return `${subject} differ ${time}, and no command has caused that: ${detail}. ${RULE_OF_CHANGES}`;
  }
  const skipped = plural(skippedCount, "command");
  return `${subject} differ ${time}: ${detail}. They are large, so they were not compared during the last ${skipped}; a run with fewer operations can name the command`;
}

/** Describes the difference between a snapshot and the state that was restored from it. */
export function describeBadRestore(
  node: string,
  difference: JsonDifference,
): string {
  const detail = describeDifference(
    difference,
    "in the snapshot",
    "after 'restore'",
  );
  return `${node} has restored a snapshot, but has another state: ${detail}. ${RULE_OF_RESTORE}`;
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
  return shorten(JSON.stringify(value) ?? "undefined", MAX_SHOWN_LENGTH);
}
