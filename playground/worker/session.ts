/** Answers the page's calls by running a simulation. */
import type { Facts, InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import type { Frame } from "../frame.ts";
import type { MessageDetails, PanelQuery, Panels } from "../panels.ts";
import type {
  Intervened,
  Point,
  Repeated,
  ScriptedRun,
  Session,
} from "../protocol.ts";
import { extendRun } from "./extended.ts";
import { findOperation } from "./headline.ts";
import { importScript } from "./import_script.ts";
import { type Host, LoadedRun } from "./loaded_run.ts";
import type { RunScript } from "./own_node.ts";
import { createPanels } from "./panels.ts";
import { repeatChanges } from "./repeated_changes.ts";
import type { ShownRun } from "./shown_run.ts";
import { NO_MESSAGE } from "./step_text.ts";
import {
  eventBefore,
  rewindToDecision,
  stepToDecision,
  stepToEvent,
} from "./stepping.ts";
import { parseEvent } from "./trace_event.ts";

/**
 * Implements the worker's functions, which {@linkcode Session} documents. Calls
 * run one after another.
 */
export class SimulatedSession implements Session {
  readonly #host: Host;
  #run: LoadedRun | undefined;
  #lastCall: Promise<unknown> = Promise.resolve();
  #showsEntries = false;

  /**
   * Creates a session without a run.
   *
   * @param alive Called regularly during long work, to show that the worker
   * isn't stuck.
   * @param runScript Runs the user's code. The default only works in a
   * browser's worker.
   */
  constructor(alive: () => void, runScript: RunScript = importScript) {
    this.#host = { alive, runScript, showsEntries: () => this.#showsEntries };
  }

  load(
    linked: LinkedRun,
    to: Point,
    script: string | undefined,
  ): Promise<Frame> {
    return this.#enqueue(async () => {
      const run = new LoadedRun(linked, script, this.#host);
      this.#run = run;
      await run.shown.goTo(to);
      return createFirstFrame(run);
    });
  }

  extended(run: LinkedRun, untilMs: number): Promise<LinkedRun> {
    return Promise.resolve(extendRun(run, untilMs));
  }

  repeated(original: ScriptedRun, other: ScriptedRun): Promise<Repeated> {
    const load = ({ run, script }: ScriptedRun) =>
      new LoadedRun(run, script, this.#host);
    return this.#enqueue(() => repeatChanges(load(original), load(other)));
  }

  advance(toMs: number): Promise<Frame> {
    return this.#withRun(async (run) => {
      const { shown, checker } = run;
      const { steps, events, nowMs } = shown.state;
      // A run that has gone back stops at its first wrong answer again.
      const { firstBreak } = checker;
      const isBeforeBreak = firstBreak && steps < firstBreak.step;
      const step = isBeforeBreak ? firstBreak.step : Infinity;
      // A run with a leak ends at `endMs`, so there must be a frame at that time.
      const atMs = nowMs < run.endMs ? Math.min(toMs, run.endMs) : toMs;
      await shown.advance({ atMs, step }, () => run.hasError);
      const isFullSpeed = toMs === Infinity;
      if (!isFullSpeed && checker.checkForFailureSince(events)) {
        await checker.goToFirstBreak();
      }
      return run.nextFrame();
    });
  }

  seek(to: Point): Promise<Frame> {
    return this.#withRun(async (run) => {
      await run.shown.goTo(to);
      run.skipTo(run.shown.state);
      return "atMs" in to ? run.nextFrame() : run.nextStepFrame();
    });
  }

  step(isDecision = false): Promise<Frame> {
    return this.#withRun(async (run) => {
      if (isDecision) {
        const beforeDecision = await stepToDecision(run.shown);
        run.skipTo(beforeDecision);
      } else {
        await stepToEvent(run.shown);
      }
      return run.nextStepFrame();
    });
  }

  back(isDecision = false): Promise<Frame> {
    return this.#withRun(async (run) => {
      const { shown } = run;
      const step = isDecision
        ? await rewindToDecision(shown)
        : eventBefore(shown);
      await shown.goTo({ step });
      run.skipTo(shown.state);
      return run.nextStepFrame();
    });
  }

  intervene(action: InterventionAction): Promise<Intervened> {
    return this.#withRun(async (run) => {
      await run.intervene(action);
      const { interventions } = run.shown.playback;
      return { frame: run.nextFrame(), interventions };
    });
  }

  panels(wanted: PanelQuery): Promise<Panels> {
    return this.#withRun((run) => {
      this.#showsEntries = wanted.logs === true;
      return createPanels(run, wanted);
    });
  }

  goToBreak(): Promise<Frame> {
    return this.#withRun(async (run) => {
      await run.shown.sync();
      await run.checker.goToFirstBreak();
      return run.nextFrame();
    });
  }

  survey(forMs: number): Promise<Frame> {
    return this.#withRun(async (run) => {
      const { shown, checker } = run;
      // Don't search if the user has already gone to another time.
      if (shown.playback.simulation.steps > 0) return run.nextFrame();
      const deadline = performance.now() + forMs;
      const isOver = () => shown.playback.simulation.result !== undefined;
      while (!isOver() && performance.now() < deadline) {
        await shown.advance({ atMs: Infinity, step: Infinity });
        this.#host.alive();
      }
      const checkerFails = await checker.goToFirstBreak();
      const isBroken = checkerFails || shown.state.violations.length > 0;
      if (!isBroken) await shown.goTo({ step: 0 });
      return run.nextFrame();
    });
  }

  message(m: number): Promise<MessageDetails | undefined> {
    return this.#withRun(({ shown, recorder }) =>
      recorder.message(shown.state.events, m)
    );
  }

  cause(event: number): Promise<MessageDetails | undefined> {
    return this.#withRun(async (run) => {
      await run.shown.sync();
      const m = findCauseMessage(run, event);
      if (m === undefined) return undefined;
      return run.recorder.message(run.shown.state.events, m);
    });
  }

  hash(): Promise<string> {
    return this.#withRun(async (run) => {
      const hash = await run.shown.hash();
      run.hasError = false; // errors later in the run don't matter now
      return hash;
    });
  }

  prepare(): Promise<boolean> {
    return this.#withRun(({ shown }) => shown.prepare());
  }

  /** Notes an error that the user's code has not caught. */
  noteUncaughtError(reason: unknown): void {
    this.#run?.monitor?.noteRejection(reason);
  }

  #withRun<T>(fn: (run: LoadedRun) => T | Promise<T>): Promise<T> {
    return this.#enqueue(() => {
      if (this.#run === undefined) {
        throw new Error("Cannot continue: call 'load' first");
      }
      return fn(this.#run);
    });
  }

  #enqueue<T>(fn: () => T | Promise<T>): Promise<T> {
    const result = this.#lastCall.then(fn);
    this.#lastCall = result.catch(() => {}); // the caller gets the error
    return result;
  }
}

/**
 * Returns the frame of a run that has just been loaded. It describes the last
 * step only if the run is exactly at that step, and something happened in it.
 */
function createFirstFrame(run: LoadedRun): Frame {
  if (!isAtEvent(run.shown)) return run.nextFrame();
  const { stepText, ...frame } = run.nextStepFrame();
  const isUneventful = stepText === NO_MESSAGE && !frame.decision;
  return isUneventful ? frame : { ...frame, stepText };
}

/**
 * Returns the number of the message that shows a problem best: the reply to its
 * operation, or else the message of its trace event.
 */
function findCauseMessage(run: LoadedRun, event: number): number | undefined {
  const { shown, recorder } = run;
  const { history } = shown.playback.simulation;
  const problem = findProblemAt(run, event);
  const operation = problem ? findOperation(problem, history) : undefined;
  const reply = operation ? recorder.replyTo(operation) : undefined;
  return reply ?? recorder.messageAt(event);
}

/** Returns the checker's finding or the violation at a trace event. */
function findProblemAt(
  { shown, checker: { firstBreak } }: LoadedRun,
  event: number,
): Facts | undefined {
  if (firstBreak?.broken.event === event) return firstBreak.finding;
  return shown.state.violations.find((violation) => violation.event === event);
}

/**
 * Whether the last trace event happened at exactly the current time, as it does
 * when a link points to a single step.
 */
function isAtEvent({ state: { nowMs, events }, playback }: ShownRun): boolean {
  const last = playback.trace[events - 1];
  return nowMs > 0 && last !== undefined && parseEvent(last).t === nowMs;
}
