/**
 * Turns the faults, requests, messages and log lines of a run into the steps of
 * its timeline.
 *
 * A long timeline is folded: one step then stands for a group of similar steps,
 * and only counts the others.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import type { Takeover } from "../../../testing/elections/leader_watch.ts";
import {
  formatBody,
  formatOperation,
} from "../../../testing/causes/evidence_lines.ts";
import {
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import { isSentDuring } from "../../../testing/causes/messages/timing.ts";
import {
  formatPreciseSeconds,
  MAX_QUOTED_LINE_LENGTH,
} from "../../../testing/causes/phrases.ts";
import { isSetUpClient } from "../../../testing/maelstrom/clients.ts";
import { excerpt } from "../../../testing/util/shorten.ts";
import type { CausedFault } from "../../runner/nemesis.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { findSilences, type Silence } from "../analysis/silences.ts";
import type { Examination } from "../examine.ts";
import { messageAt } from "../message_at.ts";
import { isHeartbeatOrAnswer } from "../replication.ts";
import { waitText } from "../stacks/thread_switch.ts";
import {
  chooseVerb,
  contentText,
  describeDelay,
  describeFate,
  faultText,
  isSlow,
  rejectionText,
  sentText,
  takeoverText,
} from "../words/event_words.ts";
import { isTrouble, type LogLine, logText } from "../words/log_lines.ts";

/** An event of a timeline. */
export interface Step {
  atMs: number;
  /**
   * Orders steps with the same time. A message's step has the message's number.
   * Other steps have a value before, between or after those numbers.
   */
  order: number;
  text: string;
  /** The node that acted, or that got the request or the fault. */
  node?: string | undefined;
  /** The receiver of a message. */
  dest?: string;
  /** Steps with equal keys are folded together. A longer run uses a coarser key. */
  keys: FoldingKeys;
  /** A group of up to this many steps isn't folded. */
  maxUnfolded: number;
  weight: Weight;
}

/** The keys of a step, from the finest to the coarsest. */
export interface FoldingKeys {
  /** Equal for exact repeats. */
  exact: string;
  /** Also equal for steps with other values. */
  anyValue: string;
  /** Also equal for steps at other nodes. */
  anyNode: string;
}

/** The importance of a step. A timeline that is too long drops the lightest steps first. */
export const Weight = {
  /** Routine traffic and logging. */
  plain: 0,
  /** A loss, an error or a pause. A client's operation weighs as much. */
  unusual: 1,
  /** A fault, a wait, or a message during one of the problem's operations. */
  related: 2,
  /** A step that shows the problem itself. */
  evidence: 3,
} as const;
export type Weight = typeof Weight[keyof typeof Weight];

/**
 * Up to this many similar steps aren't folded, because a race may need that
 * many to show.
 */
const MAX_UNFOLDED = 3;
/** Up to this many waits of a thread aren't folded. */
const MAX_UNFOLDED_WAITS = 6;
/** The largest number of lines to show from one burst of logging, such as a stack trace. */
const MAX_BURST_LINES = 8;
/** A node's log lines form a burst if they are less than this far apart. */
const BURST_GAP_MS = 0.5;
/** The time of the log lines before the clock starts. A timeline shows any negative time as "set-up". */
const SET_UP_MS = -1;
/** Matches the parts of a log line that vary between its repeats: numbers, and anything in brackets or braces. */
const VARYING_PART = /[[{].*[\]}]|\d+/g;

/** Returns the steps of all events except log lines, in no particular order. */
export function eventSteps(run: Examination): Step[] {
  const { result } = run;
  return [
    ...result.causedFaults.flatMap(faultSteps),
    ...result.rejections.flatMap(rejectionSteps),
    ...trafficSteps(run),
    ...findSilences(result).map(silenceStep),
    ...switchSteps(result),
    ...(result.leadership?.takeovers ?? []).map(takeoverStep),
  ];
}

/**
 * Returns a step for each log line, except for the end of a long burst.
 *
 * @param startMs The time of the first request.
 */
export function logSteps(logs: readonly LogLine[], startMs: number): Step[] {
  const steps: Step[] = [];
  let burstLength = 0;
  for (const [i, line] of logs.entries()) {
    burstLength = continuesBurst(line, logs[i - 1]) ? burstLength + 1 : 1;
    if (burstLength <= MAX_BURST_LINES) steps.push(logStep(line, startMs));
  }
  return steps;
}

function continuesBurst(line: LogLine, previous: LogLine | undefined): boolean {
  return previous?.node === line.node &&
    line.atMs - previous.atMs < BURST_GAP_MS &&
    (line.sent ?? 0) === (previous.sent ?? 0);
}

function logStep(
  { atMs, node, text: line, sent = 0 }: LogLine,
  startMs: number,
): Step {
  const words = excerpt(logText(line), 0, MAX_QUOTED_LINE_LENGTH);
  const text = `${node} logged: ${words}`;
  const shape = `log ${words.replace(VARYING_PART, "0")}`;
  const step: Step = {
    atMs,
    // The line was logged between two messages.
    order: sent - 0.5,
    text,
    node,
    keys: { exact: text, anyValue: `${node} ${shape}`, anyNode: shape },
    maxUnfolded: MAX_UNFOLDED,
    weight: isTrouble(words) ? Weight.unusual : Weight.plain,
  };
  // A line is part of the set-up if it lies between the first message and the
  // first request, or if it precedes the start of the clock.
  const isDuringSetUp = sent > 0 && atMs < startMs;
  const isBeforeClock = atMs <= Math.min(0, startMs);
  if (!isDuringSetUp && !isBeforeClock) return step;
  // All nodes log the same while they start, so those lines are folded.
  return {
    ...step,
    atMs: atMs <= 0 ? SET_UP_MS : atMs,
    keys: sameKeys(shape),
    maxUnfolded: 1,
  };
}

function sameKeys(key: string): FoldingKeys {
  return { exact: key, anyValue: key, anyNode: key };
}

/**
 * Returns the step of a scripted fault. Other faults need none: only a search
 * prints a whole run, and all of its faults are scripted.
 */
function faultSteps({ fromUs, untilUs, nodes, scripted }: CausedFault): Step[] {
  if (scripted === undefined) return [];
  const description = faultText(scripted);
  const untilMs = untilUs < Infinity ? untilUs / 1000 : scripted.until;
  const text = `until ${formatPreciseSeconds(untilMs)}, ${description}`;
  return [{
    atMs: fromUs / 1000,
    order: -1, // before the messages of the same time
    text,
    node: nodes[0],
    keys: { exact: text, anyValue: description, anyNode: scripted.kind },
    maxUnfolded: MAX_UNFOLDED,
    weight: scripted.kind === "pause" ? Weight.unusual : Weight.related,
  }];
}

/** Returns a step that follows the messages of its time, and is folded only with its exact repeats. */
function remarkStep(atMs: number, text: string, weight: Weight): Step {
  return {
    atMs,
    order: Infinity,
    text,
    keys: sameKeys(text),
    maxUnfolded: 1,
    weight,
  };
}

function takeoverStep({ node, atUs }: Takeover): Step {
  const step = remarkStep(atUs / 1000, takeoverText(node), Weight.related);
  // A node may lead several times, and each time precedes its messages.
  return { ...step, order: -1, maxUnfolded: Infinity };
}

function silenceStep({ node, fromMs, untilMs }: Silence): Step {
  const end = formatPreciseSeconds(untilMs);
  const text =
    `until ${end}, ${node} sent nothing, while other nodes kept sending`;
  return remarkStep(fromMs, text, Weight.related);
}

/** Returns a step for each wait of the thread switch that the failure needs. */
function switchSteps({ threadSwitch }: TestResult): Step[] {
  if (!threadSwitch?.place) return [];
  const { unit, place: { node, frames, waits } } = threadSwitch;
  const description = waitText(unit, node, frames);
  return waits.map(({ fromMs, untilMs }) => ({
    atMs: fromMs,
    order: Infinity,
    text: `until ${formatPreciseSeconds(untilMs)}, ${description}`,
    keys: sameKeys(description),
    maxUnfolded: MAX_UNFOLDED_WAITS,
    weight: Weight.related,
  }));
}

function rejectionSteps({ atUs, nodes: [node], line }: Rejection): Step[] {
  if (atUs === undefined) return [];
  return [remarkStep(atUs / 1000, rejectionText(node, line), Weight.evidence)];
}

/** Returns a step for each operation, and for each other message with its reply. */
function trafficSteps(run: Examination): Step[] {
  const { result, table, involved } = run;
  const weigh = createWeigher(run);
  const setUpCount = result.setUp?.length ?? 0;
  return table.messages.slice(setUpCount).flatMap((message) => {
    const operation = table.operationOf(message);
    const isRequest = message.request === undefined;
    if (operation && isRequest) {
      return operationStep(operation, message, involved);
    }
    if (!needsOwnStep(message, run)) return [];
    return messageStep(message, table.at(message.reply), weigh(message));
  });
}

/** Creates a function that returns the weight of a message's step. */
function createWeigher(run: Examination): (message: TracedMessage) => Weight {
  const { table, involved, marks } = run;
  const completed = involved.filter(({ completedAt }) =>
    completedAt < Infinity
  );
  // A reply is shown in the step of its request.
  const toShownMessage = (m: number) => messageAt(table, m).request ?? m;
  const evidenceMarks = marks.filter(({ role }) => role !== "context");
  const evidence = new Set(evidenceMarks.map(({ m }) => toShownMessage(m)));
  return (message) => {
    if (evidence.has(message.m)) return Weight.evidence;
    if (isHeartbeatOrAnswer(message, run)) return Weight.plain;
    if (completed.some((entry) => isSentDuring(message, entry))) {
      return Weight.related;
    }
    const { type } = (table.at(message.reply) ?? message).body;
    return message.lost || type === "error" ? Weight.unusual : Weight.plain;
  };
}

/**
 * Whether a message gets a step, instead of being left out or shown with its
 * request.
 */
function needsOwnStep(
  message: TracedMessage,
  { table, history }: Examination,
): boolean {
  const { m, src, dest, request } = message;
  const isSetUp = isSetUpClient(src) || isSetUpClient(dest);
  // The set-up matters only in a run that got no further.
  if (isSetUp && history.length > 0) return false;
  const isFirstReply = table.at(request)?.reply === m;
  if (!isFirstReply) return true;
  // A request's step already shows its first reply, unless the client didn't
  // accept that reply. The operation then has neither a result nor an error code.
  const operation = table.operationOf(message);
  return operation?.status === "info" && operation.code === undefined;
}

function operationStep(
  operation: HistoryEntry,
  message: TracedMessage,
  involved: readonly HistoryEntry[],
): Step {
  const { node, request, result, error, status, code, final, probe } =
    operation;
  const fate = describeFate(message);
  const prefix = phasePrefix(operation);
  const text = prefix + formatOperation(operation, formatPreciseSeconds);
  const shape = `${prefix}${request?.type} ${status} ${code} ${fate}`;
  const content = formatBody({ type: shape, request, result, error });
  // Final reads and probes are alike in every run, so they say little.
  const isRoutine = final || probe;
  const ownWeight = isRoutine ? Weight.plain : Weight.unusual;
  return {
    atMs: operation.invokedAt,
    order: message.m,
    node,
    text: fate ? `${text}; request ${fate}` : text,
    keys: {
      exact: `${node} ${content}`,
      anyValue: `${node} ${shape}`,
      anyNode: shape,
    },
    maxUnfolded: isRoutine ? 1 : MAX_UNFOLDED,
    weight: involved.includes(operation) ? Weight.evidence : ownWeight,
  };
}

function phasePrefix({ final, probe }: HistoryEntry): string {
  if (final) return "final ";
  return probe ? "probing " : "";
}

function messageStep(
  message: TracedMessage,
  reply: TracedMessage | undefined,
  weight: Weight,
): Step {
  const { m, src, dest, body, sentMs } = message;
  const fate = describeFate(message);
  const replyName = reply && isLost(reply) ? "lost reply" : "reply";
  const clauses = [sentText(message)];
  if (fate) clauses.push(fate);
  clauses.push(...delayClauses(message));
  if (reply) {
    clauses.push(
      `${replyName}: ${contentText(reply.body)}`,
      ...delayClauses(reply),
    );
  }
  const text = clauses.join(", ");
  const code = (reply ?? message).body["code"];
  // A late message must not hide in a group of prompt ones.
  const isLate = isDelayed(message) ||
    (reply !== undefined && isDelayed(reply));
  const outcome = `${fate} ${isLate} ${replyName} ${reply?.body.type} ${code}`;
  const shape = `${chooseVerb(message)} ${body.type} ${outcome}`;
  return {
    atMs: sentMs,
    order: m,
    text,
    node: src,
    dest,
    keys: { exact: text, anyValue: `${src} ${dest} ${shape}`, anyNode: shape },
    maxUnfolded: MAX_UNFOLDED,
    weight,
  };
}

function isDelayed(message: TracedMessage): boolean {
  return isSlow(message) && !isLost(message);
}

function delayClauses(message: TracedMessage): string[] {
  return isDelayed(message) ? [describeDelay(message)] : [];
}
