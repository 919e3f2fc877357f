/** A recorded run, as the player gets it. */
export interface Recording {
  /** The nodes' ids. */
  nodes: readonly string[];
  /** The lines of its trace, in the order of time. */
  trace: readonly string[];
  /** The time at which the player starts, in ms. */
  startMs: number;
  /** The nodes, clients and services involved in the problem. */
  involved?: readonly string[];
  /** The nodes' log lines, in the order of time. */
  logs?: readonly { atMs: number; node: string; text: string }[];
}
