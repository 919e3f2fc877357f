/** Finds the most important error in the user's code, and explains it. */
import type {
  HistoryEntry,
  Playback,
  Snapshot,
  Workload,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import { explainSet } from "./lost_set.ts";
import { LINES, missingKeyIn } from "./missing_key.ts";
import {
  explainTimeout,
  malformedIn,
  placeHandler,
  silentIn,
  timeoutsMatter,
  unheardIn,
} from "./own_handlers.ts";
import type { LoggedError } from "./log.ts";
import type { Problem } from "./result.ts";
import { lacksValue, mentionsNothing, wrongFieldIn } from "./wrong_field.ts";
import { wrongMemberIn } from "./wrong_member.ts";

/** The number of messages in flight per node that is reported. */
export const FLOOD = 150;

/** The facts about a run of the user's code. */
export interface Evidence {
  playback: Playback;
  /** The current state. */
  snapshot: Snapshot;
  script: string;
  workload: Workload;
  /** The last error in the log. */
  lastError: LoggedError | undefined;
  /** The first error that no code has caught. */
  rejection: Failure | undefined;
  /** The types of messages that nodes have sent each other without expecting a reply. */
  told: readonly string[];
  /** The names of the fields that were sent to nodes, by the type of the message. */
  fields: ReadonlyMap<string, ReadonlySet<string>>;
  /** The failed checks. */
  problems: readonly Problem[];
  /** A message that nodes pass on without end. */
  forwardingLoop: Failure | undefined;
  /** Whether too many messages are in flight. */
  isFlood: boolean;
}

/** Returns the error; `undefined` if there is none. */
export function codeErrorIn(
  { playback, snapshot, script, workload, ...known }: Evidence,
): Failure | undefined {
  const { simulation: { history }, log, trace } = playback;
  const { nowMs, events } = snapshot;
  const { lastError, problems, fields } = known;
  const hasTrouble =
    (lastError ?? known.rejection ?? problems[0] ?? known.forwardingLoop) !==
      undefined;
  const misspelt = hasTrouble ? wrongMemberIn(script) : undefined;
  if (misspelt !== undefined) return misspelt;
  if (lastError !== undefined) {
    const error = placeHandler(lastError, script);
    const wrong = mentionsNothing(error) && wrongFieldIn(fields, script);
    if (wrong) {
      const there = wrong.line === error.line ? "" : `In line ${wrong.line}, `;
      return {
        ...error,
        message: `${error.message}. ${there}${wrong.message}`,
      };
    }
    return explainSet(error, trace.slice(0, events));
  }
  return known.rejection ??
    unhandledIn(history, nowMs) ??
    silentIn(log, nowMs, script, workload) ??
    (timeoutsMatter(reapedIn(snapshot), history, nowMs)
      ? explainTimeout(log, nowMs, script)
      : undefined) ??
    unheardIn(known.told, script) ??
    (problems.some(lacksValue) ? wrongFieldIn(fields, script) : undefined) ??
    malformedIn(problems, script) ??
    known.forwardingLoop ??
    (known.isFlood ? floodOf(snapshot) : undefined) ??
    missingKeyIn(
      trace.slice(Math.max(0, events - LINES), events),
      "cas" in (workload.replies ?? {}),
      script,
    );
}

/** Returns the first request that the nodes have no handler for, as an error. */
function unhandledIn(
  history: readonly HistoryEntry[],
  nowMs: number,
): Failure | undefined {
  const { request, completedAt: atMs } = history.find((
    { code, completedAt },
  ) => code === ErrorCode.notSupported && completedAt <= nowMs) ?? {};
  const type = request?.type;
  return type === undefined || atMs === undefined ? undefined : {
    atMs,
    message:
      `Clients send "${type}", but the node has no handler for it: add node.on("${type}", …), or choose other requests in “New run”`,
  };
}

/** Returns the number of requests of nodes that have timed out. */
function reapedIn({ nodes }: Snapshot): number {
  return nodes.reduce((sum, { stats }) => sum + (stats?.reaped ?? 0), 0);
}

/** Explains too many messages in flight. */
function floodOf({ nodes }: Snapshot): Failure {
  return {
    message: `More than ${
      FLOOD * nodes.length
    } messages are on their way. Do nodes pass on messages that they have seen before?`,
  };
}
