/** The record of a run, from which its floor is measured. */

/** The environment variable that names the file of a command's runs, one in each line. */
export const RUNS_VARIABLE = "BENCH_RUNS";

/** The input of one process of a node. */
export interface Feed {
  lines: string[];
  /** The number of messages that the process has sent to clients. */
  replies: number;
}

/** One cluster, from its start to its end. */
export interface RecordedRun {
  feeds: Feed[];
  /** Whether the run repeats a failure to find its source lines. */
  isRepeat: boolean;
  /** The CPU time that the command had used before the run. */
  openedAtMs: number;
  /** The CPU time that the command had used after the run. */
  closedAtMs: number;
}

/** Whether a line of a node's output is a message to a client. Parsing would slow the measured Gyre. */
export function isForClient(line: string): boolean {
  return /"dest": ?"c/.test(line);
}
