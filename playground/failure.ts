import type { LogLine } from "./log_line.ts";

/** An error in a run or in the user's code, as the page shows it. */
export interface Failure {
  message: string;
  /** The line in the node's code, from 1. */
  line?: number | undefined;
  /** The column in the node's code, from 1. */
  column?: number | undefined;
  /**
   * The simulated time at which the error happened, in ms. The run goes back to
   * this time.
   */
  atMs?: number;
  /** The console output of code that failed to load. */
  printed?: readonly LogLine[] | undefined;
  /**
   * The simulated time at which the error first happened, in ms. It replaces
   * `atMs` if the page should only offer a link to that time.
   */
  firstMs?: number;
}
