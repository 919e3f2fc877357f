/** Checks the arguments of an RPC, and works out its timeout. */
import type { Clock } from "../../util/clock.ts";
import {
  checkDuration,
  isInRange,
  quoteIfString,
} from "../../util/check_range.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { show } from "../rpc/message.ts";
import { type RpcOptions, warnOfUnknownOptions } from "./call_options.ts";
import type { SendBody } from "./handler.ts";
import { NODE_DEFAULTS } from "./options.ts";
import { warnOfWallClock } from "./wall_clock.ts";

interface PlannerParts {
  /** The node whose log gets the warnings about options. */
  node: { now(): number };
  clock: Clock;
}

/** An RPC that is ready to be sent. It expires at `now + timeoutMs`. */
interface Plan {
  /** The body, with `deadline_ms` if the RPC has a finite `deadline`. */
  request: SendBody;
  now: number;
  timeoutMs: number;
}

/** Applies the node's default timeout and the caller's deadline to each RPC. */
export class RpcPlanner {
  readonly defaultTimeoutMs: number;
  readonly #parts: PlannerParts;

  constructor(
    parts: PlannerParts,
    rpcTimeoutMs: number = NODE_DEFAULTS.rpcTimeoutMs,
  ) {
    checkDuration(rpcTimeoutMs, "rpcTimeoutMs");
    this.defaultTimeoutMs = rpcTimeoutMs;
    this.#parts = parts;
  }

  /**
   * Returns an RPC's request body and effective timeout, and warns of suspicious
   * options. Throws if an argument is invalid or the deadline is less than 1 ms
   * away.
   */
  plan(dest: string, body: SendBody, options: RpcOptions): Plan {
    const { node, clock } = this.#parts;
    checkIsNotReply(body);
    warnOfWallClock(node, options.deadline);
    warnOfUnknownOptions(node, options);
    const { deadline = Infinity, timeoutMs = this.defaultTimeoutMs } = options;
    checkDuration(timeoutMs, "timeoutMs");
    const now = clock.now();
    const hasDeadline = deadline !== Infinity;
    if (!hasDeadline) return { request: body, now, timeoutMs };
    const remainingMs = Math.min(timeoutMs, msUntil(deadline, now));
    if (remainingMs < 1) {
      throw new RpcError(ErrorCode.timeout, `no time is left to ask ${dest}`);
    }
    const isShortenedByDeadline = remainingMs < timeoutMs;
    return {
      // Rounded down, so that the receiver isn't promised more time than is left.
      request: { ...body, deadline_ms: Math.floor(remainingMs) },
      now,
      // Timeout errors are cached by their timeout, so a fraction would defeat the cache.
      timeoutMs: isShortenedByDeadline ? Math.ceil(remainingMs) : timeoutMs,
    };
  }
}

/** Throws if an RPC has an `in_reply_to`: the receiver would mistake it for a reply. */
function checkIsNotReply({ in_reply_to }: SendBody): void {
  if (in_reply_to === undefined || in_reply_to === null) return;
  const value = show(in_reply_to);
  throw new TypeError(
    `Cannot send an RPC with an 'in_reply_to', got ${value}: use send or reply to send a reply`,
  );
}

/** Returns the time until a deadline, in ms. Throws if the deadline is not a number. */
function msUntil(deadline: number, now: number): number {
  if (!isInRange(deadline, -Infinity, Infinity)) {
    const expected =
      "a time on the node's clock in ms, such as node.now() + 500";
    throw new RangeError(
      `'deadline' must be ${expected}, got ${quoteIfString(deadline)}`,
    );
  }
  return deadline - now;
}
