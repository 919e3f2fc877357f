/** The protocol between the page and the simulation worker. */
import type {
  Intervention,
  InterventionAction,
} from "../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../lib/testing/sim/link.ts";
import type { Failure } from "./failure.ts";
import type { Frame } from "./frame.ts";
import type { MessageDetails, PanelQuery, Panels } from "./panels.ts";

/**
 * A point of a run: a number of steps, or a time in ms. If both are given, the
 * point is whichever comes first.
 */
export type Point = { step: number } | { atMs: number; step?: number };

/**
 * Returns the point that a frame shows. The step is included only if more steps
 * follow at the same time.
 */
export function pointOf(
  { nowMs: atMs, step, nextMs }: Frame,
): { atMs: number; step?: number } {
  return nextMs === atMs ? { atMs, step } : { atMs };
}

/** The functions that the page can call in the worker. */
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
   * Returns a longer version of a run, whose course up to now stays the same.
   *
   * @param untilMs Clients send requests at least until this time, in ms.
   */
  extended(run: LinkedRun, untilMs: number): Promise<LinkedRun>;
  /**
   * Returns the changes of one run as they apply to a run with other code or
   * rules. The loaded run stays as it is.
   *
   * @param other Has the original's changes that don't name a message.
   */
  repeated(original: ScriptedRun, other: ScriptedRun): Promise<Repeated>;
  /**
   * Advances towards a time, but computes for no longer than one animation
   * frame.
   */
  advance(toMs: number): Promise<Frame>;
  /** Goes forward or back to a point. */
  seek(to: Point): Promise<Frame>;
  /**
   * Goes to the next event, usually one step forward.
   *
   * @param isDecision Whether to go on until a Raft node has another role, term, number of votes or log.
   */
  step(isDecision?: boolean): Promise<Frame>;
  /**
   * Goes to the previous event, usually one step back.
   *
   * @param isDecision Whether to go back to the previous decision of a Raft
   * node instead.
   */
  back(isDecision?: boolean): Promise<Frame>;
  /** Makes an intervention at the current time. */
  intervene(action: InterventionAction): Promise<Intervened>;
  /** Returns the contents of the panels. */
  panels(wanted: PanelQuery): Promise<Panels>;
  /** Goes back to the first event after which the workload's checker fails. */
  goToBreak(): Promise<Frame>;
  /**
   * Looks for a violation in the whole run, for at most `forMs` of real time.
   * Goes to the violation, or to the start if none is found.
   */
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
  /**
   * Does a short piece of background work that makes going back faster. Returns
   * whether more work remains.
   */
  prepare(): Promise<boolean>;
}

/** A run, and its source as JavaScript if it has one. */
export interface ScriptedRun {
  run: LinkedRun;
  script: string | undefined;
}

/** The changes of one run, as they apply to another. */
export interface Repeated {
  interventions: readonly Intervention[];
  /** The changes for which the other run has no corresponding message. */
  leftOut: { kind: string; type: string; src: string; dest: string }[];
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
