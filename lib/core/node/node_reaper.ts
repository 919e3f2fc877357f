/** Connects the reaper to a node's options, transport and log. */
import type { PendingRpcs } from "../rpc/pending_rpcs.ts";
import { Reaper } from "../rpc/reaper.ts";
import type { ReapReport } from "../rpc/rpc_stats.ts";
import type { Clock } from "../../util/clock.ts";
import { checkDuration } from "../../util/check_range.ts";
import { isThenable } from "../../util/guard.ts";
import { plural } from "../../util/plural.ts";
import type { NodeLog } from "./node_log.ts";
import { NODE_DEFAULTS, type NodeOptions } from "./options.ts";
import type { Sender } from "./sender.ts";

/** The parts of a node that its reaper uses. */
export interface ReaperParts {
  clock: Clock;
  log: NodeLog;
  sender: Sender;
}

/**
 * Creates the reaper, which times out the RPCs in `pending`.
 *
 * @throws {RangeError} `inputGraceMs` or `reapIntervalMs` is not between 1 ms
 * and 24 days.
 */
export function createReaper(
  pending: PendingRpcs,
  parts: ReaperParts,
  options: NodeOptions,
): Reaper {
  const { clock, log } = parts;
  const {
    inputGraceMs = NODE_DEFAULTS.inputGraceMs,
    reapIntervalMs,
    onReap = () => {},
  } = options;
  checkDuration(inputGraceMs, "inputGraceMs");
  if (reapIntervalMs !== undefined) {
    checkDuration(reapIntervalMs, "reapIntervalMs");
  }
  return new Reaper({
    pending,
    clock,
    intervalMs: reapIntervalMs,
    graceMs: Math.ceil(inputGraceMs),
    afterInput: (lateMs, then) => afterInput(parts, lateMs, then),
    report(report) {
      logReap(log, report);
      log.guard("onReap", () => onReap(report));
    },
  });
}

/**
 * Calls `then` once the transport has delivered all readable input. The call is
 * synchronous unless the transport's `caughtUp` returns a promise. If `caughtUp`
 * fails, the error is logged and `then` is still called.
 *
 * @param lateMs The delay with which the reaper's timer fired.
 */
function afterInput(
  { sender, log }: ReaperParts,
  lateMs: number,
  then: () => void,
): void {
  function onError(error: unknown): void {
    log.reportFailure("the transport's caughtUp", error);
    then();
  }
  try {
    const caughtUp = sender.transport?.caughtUp?.(lateMs);
    if (isThenable(caughtUp)) Promise.resolve(caughtUp).then(then, onError);
    else then();
  } catch (error) {
    onError(error);
  }
}

function logReap(log: NodeLog, report: ReapReport): void {
  const { count, oldestAgeMs, remaining } = report;
  const callbacks = plural(count, "expired callback");
  const ageMs = Math.round(oldestAgeMs);
  const text =
    `reaped ${callbacks}, the oldest ${ageMs} ms old; ${remaining} pending`;
  log.writeWithFacts({ kind: "timeouts", count }, "info", text);
}
