/**
 * The interface between a search and the engines that run its nodes. A seed
 * determines a whole run. A cut removes parts of that run, which is how a
 * failure is shrunk.
 */
import type { Hint } from "../../testing/checkers/history.ts";
import type { ObservedRun } from "../source_lines/observed_run.ts";
import type { ShortRun } from "./short_run.ts";
import type { TestResult } from "../runner/result.ts";
import type { Demands } from "./judge.ts";

/**
 * The parts of a seed's run that are kept. Nodes, requests and faults are
 * listed by their positions, from 0. A missing field keeps everything.
 */
export interface Cut {
  /** The kept nodes. They are renamed n0, n1, …, as programs expect. */
  nodes?: readonly number[] | undefined;
  requests?: readonly number[] | undefined;
  faults?: readonly number[] | undefined;
  /** The longest wait for a request or the start of a fault, in ms. */
  maxGapMs?: number | undefined;
  /** The longest wait for the end of a fault, in ms. */
  maxFaultMs?: number | undefined;
  /** The wait between the set-up and the first request, in ms. */
  waitMs?: number | undefined;
  /**
   * Selects other latencies, thread switches and random numbers. 0 is the
   * seed's own.
   */
  timing?: number | undefined;
}

/** A run to play. */
export interface Trial {
  seed: number;
  cut: Cut;
  demands: Demands;
  /** Whether the run must reuse nothing of earlier runs, like the command that repeats it. */
  startsAnew?: boolean;
}

/** A trial and its result. */
export interface Played extends Trial, ShortRun {
  /**
   * Whether the run was stopped because a node hung, so that playing it again
   * would only cost time.
   */
  hangs?: boolean;
  /**
   * Whether the run took so much real time that only smaller runs are worth
   * playing.
   */
  isSlow?: boolean;
  /**
   * In real time: how many further runs of a failure failed in the same way.
   */
  repeats?: { failed: number; of: number };
  /** In real time: a failure of the same trial that did not happen again. */
  unconfirmed?: TestResult;
  /** Says why a replica's `restore` never ran, if the nodes have a replica. */
  restoreGap?: string | undefined;
  /** The hints of the simulator's checks. Unlike those in `result`, they never fail a run. */
  hints?: readonly Hint[];
}

/**
 * Whether a run is still of use. An engine may keep asking, before and after
 * its start.
 */
export type IsWanted = (hasStarted: boolean) => boolean;

/** The error for a run that was ended early, as it was no longer wanted. */
export class Dropped extends Error {}

/** Awaits a run, and resolves to `undefined` if the run is dropped. */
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
  /**
   * The time after which the program certainly serves requests, in ms. It is 0
   * if the program serves at once, or never.
   */
  waitMs: number;
  /** Whether any node has sent another node a message. */
  hasPeerMessages: boolean;
  /** The types of requests that have succeeded. */
  succeeded: readonly string[];
  /** The time for which the program got requests, in ms. */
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

/** A summary of all seeds that an engine prints in place of the usual one. */
export interface Statistics {
  lines: string[];
  /**
   * Whether the statistics are free of failures, such as a missing rare event.
   */
  passes: boolean;
}

/**
 * Changes to the flags of the user's command, by name. A string is a flag's new
 * value, `true` adds a switch, and `undefined` removes a flag.
 */
export type FlagChanges = Readonly<Record<string, string | true | undefined>>;

/**
 * Runs nodes: programs in virtual or real time, or Gyre's nodes in the
 * simulator.
 */
export interface Engine {
  /** Whether two runs of one trial differ. */
  readonly isRealTime?: boolean;
  /** Plays and judges a trial. Calls may overlap. */
  play(trial: Trial, isWanted?: IsWanted): Promise<Played>;
  /**
   * Returns the state of the oldest run that is being played, if it is slow.
   */
  slowRun?(): RunProgress | undefined;
  /** Finds out how long the nodes need before they serve. */
  warmUp?(): Promise<WarmUp>;
  /** Looks for a smaller run that fails in the same way. */
  shrink(failing: Played, limits: ShrinkLimits): Promise<Smallest>;
  /**
   * Returns the run to show, with its `threadSwitch`, if experiments prove that
   * a failure needs one.
   */
  findSwitch?(
    failing: Played,
    signal: AbortSignal,
  ): Promise<Played | undefined>;
  /**
   * Returns a function that plays a run of the user's module again, and records
   * the calls behind its messages. Engines for programs don't implement this.
   */
  observerOf?(
    run: Played,
  ): (() => Promise<ObservedRun | undefined>) | undefined;
  /** Returns the flags that repeat a trial, besides its seed and demands. */
  flagsOf(trial: Trial): FlagChanges;
  /**
   * Returns an engine whose runs have only the clients and faults of the
   * challenge, or without one, only partitions.
   */
  withinChallenge?(): Engine;
  /** Describes the seeds so far, in place of the usual line. */
  statistics?(seconds: number): Statistics | undefined;
}
