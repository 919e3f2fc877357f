/**
 * Measures where a leak check in virtual time spends its real time, so that a
 * check that runs out of time can say why.
 */
import type { Effort } from "../verdict.ts";

/**
 * The stage of a cluster: starting, playing rounds, or reporting its memory.
 */
export type Activity = "start" | "rounds" | "reports";

/** Adds up the work of all clusters of a check. */
export class Meter {
  readonly effort: Effort = {
    ms: { start: 0, timers: 0, messages: 0, reports: 0 },
    wakeUps: 0,
    nodeSeconds: 0,
    messages: 0,
    bytes: 0,
  };

  /** Adds the real time for which a node has run without waiting. */
  addRealTime(activity: Activity, ms: number, hadInput: boolean): void {
    const reason = hadInput ? "messages" : "timers";
    const part = activity === "rounds" ? reason : activity;
    this.effort.ms[part] += ms;
    if (part === "timers") this.effort.wakeUps++;
  }

  /** Records that some nodes have run for `ms` of virtual time. */
  addVirtualTime(nodes: number, ms: number): void {
    this.effort.nodeSeconds += nodes * ms / 1000;
  }

  /** Records that a message of `bytes` bytes was sent. */
  addMessage(bytes: number): void {
    this.effort.messages++;
    this.effort.bytes += bytes;
  }
}
