/**
 * The options and measurements that both methods of `gyre leaks` share: the
 * check of each source line, and the check of a node's total size.
 */
import type { LeakLoad, Workload } from "../../testing/maelstrom/workload.ts";
import type { Source } from "../languages/runtime.ts";
import type { Machine, Usage } from "../process/machine.ts";
import type { TestOptions } from "../runner/options.ts";

export interface LeakOptions extends TestOptions {
  /** The test's workload, which must have a `leakLoad`. */
  load: Workload & { leakLoad: LeakLoad };
  /** The source that the program was built from. */
  source: Source | undefined;
  /**
   * The index of the CPU core reserved for this run, if several run at once.
   */
  core?: number | undefined;
  /**
   * Whether the lost messages are the requests to services, instead of those
   * between nodes.
   */
  silencesServices?: boolean;
  /**
   * A table that stops growing at this many entries in each node is no leak.
   */
  tableLimit: number;
  /** Returns the share of the time limit that has passed. */
  spent(): number;
  /** Prepares the machine for one cluster. */
  openMachine(options: LeakOptions): Promise<Machine>;
  onSample(sample: Sample): void;
}

/** The counters of the nodes since their start. */
export interface Counts {
  /** The number of messages that were lost. */
  unanswered: number;
  /**
   * The number of lost messages that have a `msg_id`, and so expect a reply.
   */
  rpcs: number;
  serviceCalls: number;
  requests: number;
  replies: number;
}

/** The state of the nodes after they have run for `ms`. */
export interface Sample extends Usage, Counts {
  ms: number;
}

/** A run is aborted if it uses more than this, to protect the machine. */
const MAX_USAGE: Usage = { bytes: 800e6, threads: 4000, files: 4000 };

/** Whether the usage endangers the machine, so that the run must be aborted. */
export function isTooLarge({ bytes, threads, files }: Usage): boolean {
  return bytes > MAX_USAGE.bytes || threads > MAX_USAGE.threads ||
    files > MAX_USAGE.files;
}

export function noCounts(): Counts {
  return { unanswered: 0, rpcs: 0, serviceCalls: 0, requests: 0, replies: 0 };
}

/**
 * Whether a line of compact JSON has a `msg_id` other than `null`. This uses a
 * pattern, because parsing each message would take too long.
 */
export function asksForReply(line: string): boolean {
  return /"msg_id":[^n]/.test(line);
}
