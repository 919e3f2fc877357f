import type { LogLine } from "./log_line.ts";

/** An error that the page shows. */
export interface Failure {
  message: string;
  /** The line in the node's code, from 1. */
  line?: number | undefined;
  /** The column in the node's code, from 1. */
  column?: number | undefined;
  /** The time at which it happened, in ms. */
  atMs?: number;
  /** The console output of code that failed to load. */
  printed?: readonly LogLine[] | undefined;
  /** The time at which it first happened, in ms, if the run should not return there by itself. */
  firstMs?: number;
}
