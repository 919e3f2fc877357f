/** Checks the arguments of an RPC, and works out its timeout. */
import type { Clock } from "../../util/clock.ts";
import {
  checkDuration,
  isInRange,
  quoteIfString,
} from "../../util/check_range.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { type RpcOptions, warnOfUnknownOptions } from "./call_options.ts";
import type { SendBody } from "./handler.ts";
import { NODE_DEFAULTS } from "./options.ts";
import { checkNoReply } from "./replies.ts";
import { warnOfWallClock } from "./wall_clock.ts";

interface PlannerParts {
  node: { now(): number };
  clock: Clock;
}

/** An RPC that is ready to be sent. It expires at `now + timeoutMs`. */
interface Plan {
  /** The body, with `deadline_ms` if the RPC has the option `deadline`. */
  request: SendBody;
  now: number;
  timeoutMs: number;
}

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

  /** Throws if an argument is invalid, or no time is left: see `Node.rpc`. */
  plan(dest: string, body: SendBody, options: RpcOptions): Plan {
    const { node, clock } = this.#parts;
    checkNoReply(body);
    warnOfWallClock(node, options.deadline);
    warnOfUnknownOptions(node, options);
    const { deadline = Infinity, timeoutMs = this.defaultTimeoutMs } = options;
    checkDuration(timeoutMs, "timeoutMs");
    const now = clock.now();
    if (deadline === Infinity) return { request: body, now, timeoutMs };
    const leftMs = Math.min(timeoutMs, timeLeft(deadline, now));
    if (leftMs < 1) {
      throw new RpcError(ErrorCode.timeout, `no time is left to ask ${dest}`);
    }
    return {
      request: { ...body, deadline_ms: Math.floor(leftMs) },
      now,
      // Timeout errors are cached by their timeout, so a fraction would defeat the cache.
      timeoutMs: leftMs < timeoutMs ? Math.ceil(leftMs) : timeoutMs,
    };
  }
}

/** Returns the time until a deadline, in ms. */
function timeLeft(deadline: number, now: number): number {
  if (!isInRange(deadline, -Infinity, Infinity)) {
    const expected =
      "a time on the node's clock in ms, such as node.now() + 500";
    throw new RangeError(
      `'deadline' must be ${expected}, got ${quoteIfString(deadline)}`,
    );
  }
  return deadline - now;
}
