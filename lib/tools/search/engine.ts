/** The interface between the search and the two ways to run nodes. */
import type { ObservedRun } from "../source_lines/observed_run.ts";
import type { ShortRun } from "./short_run.ts";
import type { TestResult } from "../runner/result.ts";
import type { Demands } from "./judge.ts";

/** The parts of a run that are left. Numbers count from 0, and a missing field leaves everything. */
export interface Cut {
  /** The numbers of the nodes. They get the first ids, because programs expect those. */
  nodes?: readonly number[] | undefined;
  requests?: readonly number[] | undefined;
  faults?: readonly number[] | undefined;
  /** The longest wait for a request or the start of a fault, in ms. */
  maxGapMs?: number | undefined;
  /** The longest wait for the end of a fault, in ms. */
  maxFaultMs?: number | undefined;
  /** The wait between the set-up and the first request, in ms. */
  waitMs?: number | undefined;
  /** Selects other latencies, thread switches and random numbers. 0 is the seed's own. */
  timing?: number | undefined;
}

/** A run to play. */
export interface Trial {
  seed: number;
  cut: Cut;
  demands: Demands;
}

/** A trial and its result. */
export interface Played extends Trial, ShortRun {
  /** Whether it was stopped because a node hung. Playing it again would only cost time. */
  hangs?: boolean;
  /** Whether it took so much real time that only smaller runs are worth playing. */
  isSlow?: boolean;
  /** In real time: how many further runs of a failure failed in the same way. */
  repeats?: { failed: number; of: number };
  /** In real time: a failure of the same trial that did not happen again. */
  unconfirmed?: TestResult;
}

/** Whether a run is still of use. An engine may keep asking, before and after its start. */
export type IsWanted = (hasStarted: boolean) => boolean;

/** A run was not played to its end, as it was no longer wanted. */
export class Dropped extends Error {}

export function unlessDropped<T>(run: Promise<T>): Promise<T | undefined> {
  return run.catch((error) => {
    if (error instanceof Dropped) return undefined;
    throw error;
  });
}

/** The limits and the progress of shrinking. */
export interface ShrinkLimits {
  maxMs: number;
  signal: AbortSignal;
  /** The kind of cause that a smaller run must prove. */
  cause?: string | undefined;
  /** Called after each attempt, with the size of the smallest run so far. */
  onAttempt(size: string): void;
}

/** The smallest failing run that was found. */
export interface Smallest {
  small: Played;
  /** Whether a limit ended the shrinking. */
  isCutShort: boolean;
}

/** The behaviour of a program on a healthy network. */
export interface WarmUp {
  /** The time after which it certainly serves, in ms. It is 0 if it serves at once, or never. */
  waitMs: number;
  /** The types of requests that have succeeded. */
  succeeded: readonly string[];
  /** The time for which it got requests, in ms. */
  periodMs: number;
  /** The reason why a run ended early, such as a crash. */
  failure?: string | undefined;
}

/** The state of a run that is being played. */
export interface RunProgress {
  seed: number;
  /** The virtual time since the first request, in ms. */
  nowMs: number;
  messages: number;
}

export interface Statistics {
  lines: string[];
  /** It is false if the lines reveal a failure. */
  passes: boolean;
}

/** Runs nodes: programs in virtual or real time, or Gyre's nodes in the simulator. */
export interface Engine {
  /** Whether two runs of one trial differ. */
  readonly isRealTime?: boolean;
  /** Calls may overlap. */
  play(trial: Trial, isWanted?: IsWanted): Promise<Played>;
  /** Returns the state of the oldest run that is being played, if it is slow. */
  slowRun?(): RunProgress | undefined;
  /** Finds out how long the nodes need before they serve. */
  warmUp?(): Promise<WarmUp>;
  shrink(found: Played, limits: ShrinkLimits): Promise<Smallest>;
  /** Returns the run to show, with its `threadSwitch`, if experiments prove that a failure needs one. */
  findSwitch?(
    failing: Played,
    signal: AbortSignal,
  ): Promise<Played | undefined>;
  /** Returns a function that plays a run of the user's module again, and records the calls behind its messages. A program is repeated with an observer instead. */
  observerOf?(
    run: Played,
  ): (() => Promise<ObservedRun | undefined>) | undefined;
  /** Returns the flags that repeat a trial, besides its seed and demands. `undefined` removes a flag. */
  flagsOf(trial: Trial): Record<string, string | undefined>;
  /** Returns an engine whose runs have only the clients and faults of the challenge, or without one, only partitions. */
  withinChallenge?(): Engine;
  /** Describes the seeds so far, in place of the usual line. */
  statistics?(seconds: number): Statistics | undefined;
}

/** Formats numbers for a flag, with ranges such as 3-7. */
export function rangesText(numbers: readonly number[]): string {
  const ranges: [from: number, to: number][] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last && number === last[1] + 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) => from === to ? from : `${from}-${to}`)
    .join(",") || "none";
}
