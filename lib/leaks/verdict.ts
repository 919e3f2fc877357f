/** The verdicts of `gyre leaks`. */
import type { Usage } from "../process/machine.ts";
import type { LeakyLibrary, Site } from "../runtimes/runtime.ts";
import type { LineSample, Question } from "./by_line/rule.ts";
import type { Sample } from "./sample.ts";

export interface Leak {
  verdict: "leak";
  resource: keyof Usage;
  /** The thing that the resource grows with: unanswered messages, clients' requests, or only time. It is missing if the run ended too early to tell. */
  per: "message" | "request" | "hour" | undefined;
  /** The growth for each message or request, or else in an hour. */
  each: number;
  /** The growth in an hour in which the node runs. */
  hourly: number;
  /** Whether the messages are RPCs of Maelstrom's Go library. */
  usesGoLibrary: boolean;
}

/** A site whose memory has grown between the first and the last measurement. */
export interface GrownSite extends Site {
  objects: number;
  bytes: number;
}

/** The findings of a run with probes. */
export interface ByLine {
  /** The questions whose answer is no. */
  cleared: readonly Question[];
  /** The question that has found a leak, or that is still open, and its growing sites. */
  question?: Question;
  sites: readonly GrownSite[];
  nodes: number;
  /** A callback with a longer deadline than this can look like a leak, in ms. */
  deadlineMs: number;
  isRealTime: boolean;
}

export interface NoLeak {
  verdict: "no-leak";
  /** The number of messages during which nothing has grown: to peers, or to others if the node has no use for peers. */
  messages: number;
  bytes: number;
  /** The smallest leak that the run would have shown, in bytes for each of those messages. */
  smallestLeak: number;
}

export type NoVerdict =
  & { verdict: "unknown" }
  & (
    | {
      reason:
        | "too-few"
        | "too-large"
        | "no-probe"
        | "out-of-time"
        | "interrupted";
    }
    | { reason: "failed"; failure: string; needsRealTime?: boolean }
  );

export function failureOf(failure: string): NoVerdict & { reason: "failed" } {
  return { verdict: "unknown", reason: "failed", failure };
}

export type Verdict = Leak | NoLeak | NoVerdict;

/** A finished run. */
export interface LeakResult {
  verdict: Verdict;
  samples: readonly (Sample | LineSample)[];
  /** Missing if the program has no probe. */
  byLine?: ByLine;
  /** The library that has caused a leak. */
  library?: LeakyLibrary | undefined;
  /** The last lines of the first node's stderr. */
  log: readonly string[];
}
