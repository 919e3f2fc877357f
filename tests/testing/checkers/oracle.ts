/** An {@linkcode RpcOracle} whose process is played by a test. */
import { assertEquals } from "@std/assert";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import { RpcOracle } from "../../../lib/testing/checkers/rpc_oracle.ts";
import type { ObservedRpc } from "../../../lib/testing/checkers/observed_rpc.ts";
import type { ObservedLimits } from "../../../lib/testing/checkers/oracle_world.ts";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";

const ZERO_STATS = {
  pending: 0,
  registered: 0,
  replied: 0,
  reaped: 0,
  cancelled: 0,
  late: 0,
  duplicate: 0,
  stray: 0,
  unknown: 0,
  invalid_lines: 0,
  failures: 0,
};

export class PlayedProcess {
  readonly oracle: RpcOracle;
  nowMs = 100;
  heldUpUntilMs = 0;
  timers = { all: 0, immediate: 0, periodic: 0 };
  hasUnreadReply = false;
  isCatchingUp = false;
  readonly #events: string[] = [];

  constructor(limits: Partial<ObservedLimits> = {}) {
    this.oracle = new RpcOracle({
      now: () => this.nowMs,
      sentMessageCount: () => 5,
      timerCount: () => this.timers.all,
      immediateTimerCount: () => this.timers.immediate,
      userTimerCount: () => this.timers.periodic,
      hasUnreadReply: () => this.hasUnreadReply,
      isCatchingUp: () => this.isCatchingUp,
      heldUpUntilMs: () => this.heldUpUntilMs,
      countRareEvent: (event) => this.#events.push(event),
      reportViolation: (invariant, text) =>
        this.#events.push(`${invariant}: ${text}`),
      reportMistake: (check, text) => this.#events.push(`${check}: ${text}`),
    }, {
      maxPending: 100,
      reapIntervalMs: 0,
      inputGraceMs: 0,
      firstMsgId: 1,
      reportsReaps: true,
      inputCheckMs: 0,
      ...limits,
    });
  }

  /** Sends an RPC to n2. */
  send(id: number, timeoutMs = 10, signal?: AbortSignal): ObservedRpc {
    return this.oracle.onRpcSent(id, "n2", timeoutMs, signal, false);
  }

  receiveReply(id: number, src = "n2", sequence = 5): void {
    this.oracle.onReply({
      src,
      dest: "n1",
      body: { type: "ok", in_reply_to: id },
    }, sequence);
  }

  timeOut(rpc: ObservedRpc, costMs = 0): void {
    const error = new RpcError(ErrorCode.timeout, "timeout");
    assertEquals(
      this.oracle.onRpcSettled(rpc, error, undefined, costMs),
      "reaped",
    );
  }

  endTurn(
    { byTimer = false, pendingCount = this.oracle.pendingCount } = {},
  ): void {
    this.oracle.onTurnEnd({ pendingCount } as AnyNode, byTimer);
  }

  endRun(stats: Partial<typeof ZERO_STATS>): void {
    this.oracle.checkAtEnd(
      { stats: () => ({ ...ZERO_STATS, ...stats }) } as AnyNode,
    );
  }

  /** Asserts the violations and rare events since the last call. */
  expect(...events: string[]): void {
    assertEquals(this.#events.splice(0), events);
  }
}
