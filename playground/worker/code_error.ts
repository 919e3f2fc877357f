/**
 * Finds the most important error in the user's node code, from the evidence of
 * a run, and explains it to a learner.
 */
import { NotConnectedError } from "../../lib/core/node/sender.ts";
import type {
  HistoryEntry,
  LogEntry,
  Snapshot,
  Workload,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode, isRpcError } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import { locateError } from "./code_failure.ts";
import {
  addHandlerLine,
  explainTimeout,
  findMalformedReply,
  findSilentHandler,
  findUnhandledMessage,
  findUnhandledRequest,
  timeoutsMatter,
} from "./handler_errors.ts";
import type { Problem } from "./headline.ts";
import type { LoggedError } from "./log.ts";
import { findMissingKey } from "./missing_key.ts";
import { findOnlyCall } from "./script_lines.ts";
import {
  findWrongField,
  lacksValue,
  mentionsMissingValue,
} from "./wrong_field.ts";
import { findWrongMember } from "./wrong_member.ts";

/** The number of messages in flight per node that counts as a flood. */
export const FLOOD_PER_NODE = 150;

/** The facts about a run of the user's code. */
export interface Evidence {
  /** The current state. */
  snapshot: Pick<Snapshot, "nowMs" | "nodes">;
  /** The trace up to the current state. */
  trace: readonly string[];
  history: readonly HistoryEntry[];
  log: readonly LogEntry[];
  script: string;
  workload: Pick<Workload, "replies">;
  /** The last error in the log. */
  lastError: LoggedError | undefined;
  /** The first error that no code has caught. */
  rejection: Failure | undefined;
  /** The types of messages that nodes have sent each other without expecting a reply. */
  oneWayTypes: readonly string[];
  /** The names of the fields that were sent to nodes, by the type of the message. */
  fields: ReadonlyMap<string, ReadonlySet<string>>;
  /** The failed checks. */
  problems: readonly Problem[];
  /** The failure to report if nodes pass a message on without end. */
  forwardingLoop: Failure | undefined;
  /** Whether too many messages are in flight. */
  isFlood: boolean;
}

/**
 * Returns the most important error. The checks are ordered so that a cause is
 * reported rather than its usual consequences.
 */
export function findCodeError(evidence: Evidence): Failure | undefined {
  const { snapshot: { nowMs }, script, history, log, workload } = evidence;
  const { lastError, rejection, problems, forwardingLoop } = evidence;
  // A misspelt member of `node` is only a guess, so it is reported only if
  // something has gone wrong.
  const wrongMember = hasTrouble(evidence)
    ? findWrongMember(script)
    : undefined;
  if (wrongMember) return wrongMember;
  if (lastError) return explainLoggedError(lastError, evidence);
  return rejection ??
    findUnhandledRequest(history, nowMs) ??
    findSilentHandler(log, nowMs, script, workload) ??
    findCauseOfTimeouts(evidence) ??
    findUnhandledMessage(evidence.oneWayTypes, script) ??
    findCauseOfMissingValue(evidence) ??
    findMalformedReply(problems, script) ??
    forwardingLoop ??
    describeFlood(evidence) ??
    findMissingKey(evidence.trace, script, {
      clientsChooseKeys: isKeyValueWorkload(workload),
    });
}

function hasTrouble(
  { problems, lastError, rejection, forwardingLoop }: Evidence,
): boolean {
  return problems.length > 0 || lastError !== undefined ||
    rejection !== undefined || forwardingLoop !== undefined;
}

/** Whether the nodes are a key-value store. Only its clients send "cas". */
function isKeyValueWorkload({ replies = {} }: Evidence["workload"]): boolean {
  return "cas" in replies;
}

/** Explains an error in the log. If it mentions a missing value, a misspelt field may be its cause. */
function explainLoggedError(
  logged: LoggedError,
  { script, fields }: Evidence,
): Failure {
  const error = addHandlerLine(logged, script);
  const cause = mentionsMissingValue(error)
    ? findWrongField(fields, script)
    : undefined;
  if (!cause) return error;
  const place = cause.line === error.line ? "" : `In line ${cause.line}, `;
  return { ...error, message: `${error.message}. ${place}${cause.message}` };
}

/** Explains the nodes' expired RPCs, if they have harmed the run. */
function findCauseOfTimeouts(
  { snapshot: { nodes, nowMs }, history, log, script }: Evidence,
): Failure | undefined {
  const count = nodes.reduce((sum, { stats }) => sum + (stats?.reaped ?? 0), 0);
  return timeoutsMatter(count, history, nowMs)
    ? explainTimeout(log, nowMs, script)
    : undefined;
}

function findCauseOfMissingValue(
  { problems, fields, script }: Evidence,
): Failure | undefined {
  return problems.some(lacksValue) ? findWrongField(fields, script) : undefined;
}

function describeFlood({ isFlood, snapshot }: Evidence): Failure | undefined {
  if (!isFlood) return undefined;
  const limit = FLOOD_PER_NODE * snapshot.nodes.length;
  return {
    message:
      `More than ${limit} messages are on their way. Do nodes pass on messages that they have seen before?`,
  };
}

/** Explains an error that no code has caught, usually a rejected promise. */
export function explainRejection(
  reason: unknown,
  log: readonly LogEntry[],
  nowMs: number,
  script: string,
): Failure {
  const isTimeout = isRpcError(reason) && reason.code === ErrorCode.timeout;
  const cause = isTimeout ? explainTimeout(log, nowMs, script) : undefined;
  if (cause) return cause;
  const { message, ...place } = locateError(reason);
  // The error's own place, if its stack has one, replaces the guessed line.
  return {
    firstMs: nowMs,
    message: reason instanceof NotConnectedError
      ? "In setUp, the node can't send yet. A handler can, such as that of init"
      : `${message} (no code catches this error). Is “await” missing before the call? Without it, try/catch has no effect`,
    line: findOnlyCall("rpc", script),
    ...place,
  };
}
