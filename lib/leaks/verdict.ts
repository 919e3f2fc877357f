/** The verdicts of `gyre leaks`. */
import type { Usage } from "../process/machine.ts";
import type { Sample } from "./experiment.ts";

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
    | { reason: "too-few" | "too-large" | "out-of-time" | "interrupted" }
    | { reason: "failed"; failure: string }
  );

export type Verdict = Leak | NoLeak | NoVerdict;

/** A finished run. */
export interface LeakResult {
  verdict: Verdict;
  samples: readonly Sample[];
  /** The last lines of the node's stderr. */
  log: readonly string[];
}
