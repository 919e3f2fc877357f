/** Writes the last lines of a replay, which compare it with the stored run. */
import { MAX_QUOTED_LINE_LENGTH } from "../../testing/causes/phrases.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import { sentText } from "../diagnosis/words/event_words.ts";
import { exitText } from "../process/machine.ts";
import type { Input, NodeScript, TimedMessage } from "./node_script.ts";
import type { ReplayEnd } from "./replay.ts";
import {
  describeOutcome,
  describeStored,
  nameRequest,
} from "./replay_words.ts";

/** The longest excerpt of a crash's error, in characters. */
const MAX_ERROR_LENGTH = 2 * MAX_QUOTED_LINE_LENGTH;

/** Counts the lines that a replayed node has printed. */
export interface OutputCounts {
  /** The replies to clients that were compared with the stored run. */
  replies: number;
  /** The compared replies that differ. */
  different: number;
  /** The lines that are not valid messages. */
  misprinted: number;
  /** The replies that can't be compared, because the stored run ignored the node by then. */
  ignored: number;
}

/** The end of a replay, and the observations that led up to it. */
export interface ReplayResult extends ReplayEnd {
  counts: Readonly<OutputCounts>;
  /** The last input that the node was given. */
  lastInput: Input | undefined;
  /** The error in the node's log that would explain an exit. */
  crashError: string | undefined;
  /** The first stored message whose place a request with another content has taken. */
  firstReplaced: TimedMessage | undefined;
  /** The first client's request whose reply differs from the stored one. */
  firstDifferent: TimedMessage | undefined;
  /** The clients' requests that have a reply in neither run. */
  neverAnswered: readonly TimedMessage[];
  /** Whether the failure has occurred again, or `undefined` if the replay can't tell. */
  hasRecurred: boolean | undefined;
}

/** Whether the replay was complete, and the node behaved as in the stored run. */
export function isAsStored(
  { exit, missing, isCancelled, counts }: ReplayResult,
): boolean {
  const isComplete = !exit && !missing && !isCancelled;
  return isComplete && counts.different === 0 && counts.misprinted === 0;
}

/** Returns the lines that conclude the replay of a script. */
export function describeResult(
  script: NodeScript,
  result: ReplayResult,
): string[] {
  return [
    ...exitLines(script.node, result),
    ...departureLines(script.node, result),
    ...replyLines(result),
    ...outcomeLines(script, result),
  ];
}

function exitLines(
  node: string,
  { exit, lastInput, crashError }: ReplayResult,
): string[] {
  if (!exit) return [];
  const when = lastInput ? ` after message ${lastInput.message.m}` : "";
  const lines = [`${node} ${exitText(exit)}${when}.`];
  if (crashError) {
    lines.push(`Its log says: ${crashError.slice(0, MAX_ERROR_LENGTH)}`);
  }
  return lines;
}

/** Names the points at which the node's messages departed from the stored run. */
function departureLines(node: string, result: ReplayResult): string[] {
  const { missing, surplus, early, firstReplaced } = result;
  const lines: string[] = [];
  if (missing) {
    const place = describeStored(missing);
    lines.push(
      `${node} has left the stored run at ${place}. This time, it did not.`,
    );
  }
  // An extra request is only worth mentioning if something else differs.
  if (surplus && !isAsStored(result)) {
    const reason = early
      ? `the stored run has that request only later, as message ${early.m}, and a replay keeps the stored order`
      : "a replay has only those of the stored run";
    lines.push(`${sentText(surplus)}, and got no reply: ${reason}.`);
  }
  if (firstReplaced) {
    lines.push(
      `From message ${firstReplaced.m} on, ${node} got stored replies to requests that had another content.`,
    );
  }
  return lines;
}

function replyLines(
  { neverAnswered, counts: { replies, different }, firstDifferent }:
    ReplayResult,
): string[] {
  const lines: string[] = [];
  if (isNonEmpty(neverAnswered)) {
    const requests = plural(neverAnswered.length, "request");
    const first = nameRequest(neverAnswered[0]);
    lines.push(
      `As in the stored run, there was no reply to ${requests}. The first is ${first}.`,
    );
  }
  const same = replies - different;
  const pointer = firstDifferent
    ? ` The first of these is for ${nameRequest(firstDifferent)}.`
    : "";
  lines.push(
    `Replies to clients: ${same} as in the stored run, ${different} different.${pointer}`,
  );
  return lines;
}

/** Says whether the failure has occurred again, and how much that proves. */
function outcomeLines(script: NodeScript, result: ReplayResult): string[] {
  const { counts, surplus, isCancelled, hasRecurred } = result;
  const hasDeparted = counts.different > 0 || hasSkippedMessage(result);
  const wasMisled = result.firstReplaced !== undefined;
  const isFaithful = !hasDeparted && !wasMisled && counts.ignored === 0;
  const outcome = describeOutcome(script, { hasRecurred, isFaithful });
  const lines: string[] = [];
  if (outcome && !isCancelled) lines.push(outcome);
  // An extra request has already been named as the reason.
  if (hasDeparted && !surplus) {
    lines.push(
      "Differences come from changes to the program, or from its clock, threads and random numbers. A replay skips the pauses between inputs.",
    );
  }
  if (hasDeparted || wasMisled || hasRecurred === false) {
    lines.push("Only a new run can check a fix.");
  }
  if (isCancelled) lines.push("The replay was interrupted.");
  return lines;
}

/**
 * Whether the node left out a stored message. After an exit or Ctrl-C, it may
 * just have had no time for that message.
 */
function hasSkippedMessage(
  { missing, exit, surplus, isCancelled }: ReplayEnd,
): boolean {
  if (missing === undefined || exit) return false;
  const hasSentAnother = surplus !== undefined;
  return !isCancelled || hasSentAnother;
}
