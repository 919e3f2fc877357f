/** The protocol between the page and the simulation worker. */
import type {
  Intervention,
  InterventionAction,
  LinkedRun,
} from "../lib/testing/sim/mod.ts";
import type { Failure } from "./failure.ts";
import type { Frame } from "./frame.ts";
import type { MessageDetails, PanelQuery, Panels } from "./panels.ts";

/** A point of a run: a number of steps, or a time in ms. With both, it is the earlier one. */
export type Point = { step: number } | { atMs: number; step?: number };

/** Returns the point that a frame shows. Its step is only necessary if more follow at the same time. */
export function pointOf(
  { nowMs: atMs, step, nextMs }: Frame,
): { atMs: number; step?: number } {
  return nextMs === atMs ? { atMs, step } : { atMs };
}

/** The functions of the worker. */
export interface Session {
  /**
   * Starts a run, and goes to a point of it.
   *
   * @param script The run's source as JavaScript, if it has one.
   */
  load(
    run: LinkedRun,
    to: Point,
    script: string | undefined,
  ): Promise<Frame>;
  /**
   * Makes a run longer. Its past stays the same.
   *
   * @param untilMs The time until which clients send requests, at least, in ms.
   */
  extended(run: LinkedRun, untilMs: number): Promise<LinkedRun>;
  /** Advances to a time, but for no longer than a frame. */
  advance(toMs: number): Promise<Frame>;
  /** Goes forward or back to a point. */
  seek(to: Point): Promise<Frame>;
  /**
   * Goes to the next event, usually one step forward.
   *
   * @param isDecision Whether to go on until a Raft node has another role, term, number of votes or log.
   */
  step(isDecision?: boolean): Promise<Frame>;
  /** Goes to the event before, usually one step back, or to the decision before. */
  back(isDecision?: boolean): Promise<Frame>;
  /** Makes an intervention at the current time. */
  intervene(action: InterventionAction): Promise<Intervened>;
  /** Returns the contents of the panels. */
  panels(wanted: PanelQuery): Promise<Panels>;
  /** Goes back to the first event after which the workload's checker fails. */
  goToBreak(): Promise<Frame>;
  /** Looks for a violation in the whole run, for a limited time. Goes to it, or to the start if there is none. */
  survey(forMs: number): Promise<Frame>;
  /** Returns a message with its whole body. */
  message(m: number): Promise<MessageDetails | undefined>;
  /**
   * Returns the message that shows a violation. The run must be at the violation or later.
   *
   * @param event The violation's `event`.
   */
  cause(event: number): Promise<MessageDetails | undefined>;
  /** Runs to the end, and returns the hash of the trace. */
  hash(): Promise<string>;
  /** Works for a moment on making going back faster. Returns whether more remains to be done. */
  prepare(): Promise<boolean>;
}

/** The result of an intervention. */
export interface Intervened {
  frame: Frame;
  /** All past and future interventions, in order. */
  interventions: readonly Intervention[];
}

/** The page's message to the worker: a call of a function. */
export interface WorkerCall {
  id: number;
  name: keyof Session;
  args: unknown[];
}

/** The worker's message to the page: the result of a call, or a sign that it is not stuck. */
export type WorkerReply =
  | { id: number; result: unknown }
  | { id: number; error: Failure }
  | { alive: true };
