/** Measures where a run in virtual time spends its real time. */
import type { Effort } from "../verdict.ts";

export type Activity = "start" | "rounds" | "reports";

export class Meter {
  readonly effort: Effort = {
    ms: { start: 0, timers: 0, messages: 0, reports: 0 },
    wakeUps: 0,
    nodeSeconds: 0,
    messages: 0,
    bytes: 0,
  };

  /** Adds the real time for which a node has run without waiting. */
  add(activity: Activity, ms: number, hadInput: boolean): void {
    const reason = hadInput ? "messages" : "timers";
    const part = activity === "rounds" ? reason : activity;
    this.effort.ms[part] += ms;
    if (part === "timers") this.effort.wakeUps++;
  }

  /** Records that some nodes have run for `ms` of virtual time. */
  ran(nodes: number, ms: number): void {
    this.effort.nodeSeconds += nodes * ms / 1000;
  }

  sent(bytes: number): void {
    this.effort.messages++;
    this.effort.bytes += bytes;
  }
}
