/** Watches a run of the user's code for mistakes. */
import type { Snapshot, Workload } from "../../lib/testing/sim/mod.ts";
import type { Playback } from "./playback.ts";
import type { Failure } from "../failure.ts";
import {
  type Evidence,
  explainRejection,
  findCodeError,
  FLOOD_PER_NODE,
} from "./code_error.ts";
import { LoopDetector } from "./loop_detector.ts";
import type { Recorder } from "./recorder.ts";

/**
 * Collects evidence of mistakes that a snapshot of the run doesn't contain:
 * uncaught errors, forwarding loops and floods of messages.
 */
export class CodeMonitor {
  readonly #script: string;
  readonly #workload: Workload;
  readonly #playback: Playback;
  readonly #recorder: Recorder;
  #loopDetector: LoopDetector;
  /** The first error that no code has caught. */
  #rejection: { failure: Failure; atMs: number } | undefined;
  /** The time at which a flood was reported, in ms. */
  #floodMs = Infinity;

  constructor(
    script: string,
    workload: Workload,
    playback: Playback,
    recorder: Recorder,
  ) {
    this.#script = script;
    this.#workload = workload;
    this.#playback = playback;
    this.#recorder = recorder;
    this.#loopDetector = new LoopDetector(playback.trace);
  }

  /**
   * Records an error that no code has caught. Later errors are ignored, because
   * they may follow from the first.
   */
  noteRejection(reason: unknown): void {
    const { log, simulation: { nowMs } } = this.#playback;
    this.#rejection ??= {
      failure: explainRejection(reason, log, nowMs, this.#script),
      atMs: nowMs,
    };
  }

  /**
   * Returns whether so many messages are in flight that nodes seem to multiply
   * them, and records the time of such a flood. Later states never count as a
   * flood again, so that the user can continue the run.
   */
  detectFlood({ messages, nodes, nowMs }: Snapshot): boolean {
    const isFlood = messages.length >= FLOOD_PER_NODE * nodes.length &&
      nowMs <= this.#floodMs;
    if (isFlood) this.#floodMs = nowMs;
    return isFlood;
  }

  /** Forgets later evidence. Call it when the run has changed after the current step. */
  forgetLater(): void {
    const { trace, simulation: { nowMs } } = this.#playback;
    this.#loopDetector = new LoopDetector(trace);
    if (this.#floodMs > nowMs) this.#floodMs = Infinity;
    if (this.#rejection && this.#rejection.atMs > nowMs) {
      this.#rejection = undefined;
    }
  }

  /** Returns the most important error up to a state. */
  findError(
    snapshot: Snapshot,
    { lastError, problems }: Pick<Evidence, "lastError" | "problems">,
  ): Failure | undefined {
    const { nowMs, events } = snapshot;
    const { simulation: { history }, log, trace } = this.#playback;
    const rejection = this.#rejection;
    return findCodeError({
      snapshot,
      trace: trace.slice(0, events),
      history,
      log,
      script: this.#script,
      workload: this.#workload,
      lastError,
      rejection: rejection && rejection.atMs <= nowMs
        ? rejection.failure
        : undefined,
      oneWayTypes: this.#recorder.oneWayTypes(events),
      fields: this.#recorder.fields(),
      problems,
      forwardingLoop: this.#loopDetector.findWithin(events),
      isFlood: this.detectFlood(snapshot),
    });
  }
}
