/** Runs a simulation in the worker. */
import {
  type Finding,
  type Intervention,
  type InterventionAction,
  type InterventionOutcome,
  type LinkedRun,
  type SimulationOptions,
  type Snapshot,
} from "../../lib/testing/sim/mod.ts";
import { NotConnectedError } from "../../lib/core/node/sender.ts";
import { ErrorCode, isRpcError } from "../../lib/util/errors.ts";
import type { MessageDetails, PanelQuery, Panels } from "../panels.ts";
import type { Failure } from "../failure.ts";
import type { Frame } from "../frame.ts";
import type { Intervened, Point, Session } from "../protocol.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { resolveWorkload } from "../../lib/testing/maelstrom/workload.ts";
import { endOf, isReplicated } from "../runs.ts";
import { askedByHand } from "./asked.ts";

import { LoopDetector } from "./loop_detector.ts";
import { codeErrorIn, FLOOD } from "./code_error.ts";
import { Disks } from "./disks.ts";
import { extended } from "./extended.ts";
import {
  type FirstBreak,
  goToFirstBreak,
  hasReply,
  wrongIn,
} from "./first_break.ts";
import { frameOf, othersOf } from "./frame_of.ts";
import { logOf } from "./log.ts";
import { logsOf } from "./logs.ts";
import { OwnConsole } from "./own_console.ts";
import { explainTimeout, requestLine } from "./own_handlers.ts";
import { CodeFailure, errorText, loadCode, placeIn } from "./own_node.ts";
import { withoutEntries } from "./processes.ts";
import { raftStepText } from "./raft_step.ts";
import { Recorder, ROWS } from "./recorder.ts";
import { partitionRemark, remarkOn } from "./remark.ts";
import { diagramOf } from "./run_diagram.ts";
import { ShownRun } from "./shown_run.ts";
import { decisionBefore, eventBefore, stepOn } from "./stepping.ts";
import { NOTHING, stepText } from "./step_text.ts";
import { verdictsOf } from "./verdicts.ts";

/** The number of operations from which the checker takes long. */
const LONG_HISTORY = 2000;

/** The number of operations up to which the checker may run after each slice of the run. */
const SHORT_HISTORY = 300;

/** The state of a run. */
interface Run {
  options: SimulationOptions;
  isReplicated: boolean;
  run: ShownRun;
  recorder: Recorder;
  loopDetector: LoopDetector;
  disks: Disks | undefined;
  /** The user's code and its output. Undefined for the library's nodes. */
  own: {
    output: OwnConsole;
    script: string;
  } | undefined;
  /** The first error in the user's code that nobody has handled, and its time. */
  rejection: { failure: Failure; atMs: number } | undefined;
  /** The time at which too many messages were reported, or `Infinity`. */
  floodMs: number;
  /** The time and the number of trace lines of the last frame. */
  sinceMs: number;
  sinceEvents: number;
  /** The latest findings of the workload's checker. */
  findings: Finding[];
  /** The time at which they were found. */
  checkedMs: number;
  /** Whether the checker has yet to run for the current state. */
  isCheckDue: boolean;
  /** The latest time at which the checker is known to have passed. */
  goodMs: number;
  /** Whether the first failure of the checker was looked for. */
  hasLookedBack: boolean;
  /** The first failure, if it was found. */
  firstBreak: FirstBreak | undefined;
}

/** The worker's functions. Calls run one after the other. */
export class SimulatedSession implements Session {
  readonly #alive: () => void;
  #run: Run | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** Whether the user's code has caused an error since the last frame. */
  #hasError = false;
  /** Whether the entries of Raft's logs are visible. */
  #showsEntries = false;

  /** @param alive Called regularly during long work. */
  constructor(alive: () => void) {
    this.#alive = alive;
  }

  load(
    run: LinkedRun,
    to: Point,
    script: string | undefined,
  ): Promise<Frame> {
    return this.#inTurn(async () => {
      const output = new OwnConsole();
      const replicated = isReplicated(run);
      const options = toSimulationOptions(run);
      if (script !== undefined) {
        options.setUp = loadAloud(script, output);
        options.checks = []; // the scenario's own checks need the library's nodes
      } else if (replicated) {
        const isWanted = () => this.#showsEntries;
        options.setUp = withoutEntries(options.setUp, isWanted);
      }
      this.#hasError = false;
      if (script !== undefined) {
        options.onLog = ({ level }) => {
          if (level === "error") this.#hasError = true;
        };
      }
      const shown = new ShownRun(options, output, this.#alive);
      this.#run = {
        options,
        isReplicated: replicated,
        run: shown,
        recorder: new Recorder(shown.playback.trace),
        loopDetector: new LoopDetector(shown.playback.trace),
        disks: replicated && run.hasDisks
          ? new Disks(options, this.#alive)
          : undefined,
        own: script === undefined ? undefined : { script, output },
        rejection: undefined,
        floodMs: Infinity,
        sinceMs: 0,
        sinceEvents: 0,
        findings: [],
        checkedMs: -1,
        isCheckDue: false,
        goodMs: 0,
        hasLookedBack: false,
        firstBreak: undefined,
      };
      await shown.goTo(to);
      if (!this.#isAtEvent()) return this.#frame();
      const { stepText, ...frame } = this.#stepFrame();
      return stepText === NOTHING && !frame.decision
        ? frame
        : { ...frame, stepText };
    });
  }

  extended(run: LinkedRun, untilMs: number): Promise<LinkedRun> {
    return Promise.resolve(extended(run, untilMs));
  }

  advance(toMs: number): Promise<Frame> {
    return this.#inTurn(async () => {
      const { run, firstBreak } = this.#there;
      const isBefore = firstBreak && run.state.steps < firstBreak.step;
      const step = isBefore ? firstBreak.step : Infinity;
      const { events } = run.state;
      await run.advance({ atMs: toMs, step }, () => this.#hasError);
      if (toMs < Infinity && this.#breaksSince(events)) await this.#lookBack();
      return this.#frame();
    });
  }

  seek(to: Point): Promise<Frame> {
    return this.#inTurn(async () => {
      const { run } = this.#there;
      await run.goTo(to);
      this.#skipTo(run.state);
      return "atMs" in to ? this.#frame() : this.#stepFrame();
    });
  }

  step(isDecision = false): Promise<Frame> {
    return this.#inTurn(async () => {
      const { run } = this.#there;
      const before = await stepOn(run, isDecision);
      if (isDecision) this.#skipTo(before);
      return this.#stepFrame();
    });
  }

  /** Keeps what happened up to a state out of the next frame. */
  #skipTo({ nowMs, events }: Snapshot): void {
    this.#there.sinceMs = nowMs;
    this.#there.sinceEvents = events;
  }

  back(isDecision = false): Promise<Frame> {
    return this.#inTurn(async () => {
      const { run } = this.#there;
      const to = isDecision ? await decisionBefore(run) : eventBefore(run);
      await run.goTo({ step: to });
      this.#skipTo(run.state);
      return this.#stepFrame();
    });
  }

  intervene(action: InterventionAction): Promise<Intervened> {
    return this.#inTurn(async () => {
      const { run, recorder } = this.#there;
      await run.sync();
      await run.playback.intervene(action);
      run.forgetLater();
      recorder.forget();
      this.#there.disks?.forget();
      this.#there.loopDetector = new LoopDetector(run.playback.trace);
      this.#forgetBreak();
      const { interventions } = run.playback;
      return { frame: this.#frame(), interventions };
    });
  }

  panels(wanted: PanelQuery): Promise<Panels> {
    return this.#inTurn(async () => {
      const there = this.#there;
      const { run, recorder, own, options } = there;
      this.#showsEntries = wanted.logs === true;
      const snapshot = there.run.state;
      const { nowMs, events, steps } = snapshot;
      const { simulation, log } = run.playback;
      const interventions = allOf(snapshot, run.playback.interventions);
      if (!run.isPast) this.#check(nowMs, wanted.mayBeLong === true);
      const { findings, firstBreak } = there;
      const isWrong = !run.isPast && wrongIn(findings) !== undefined;
      const isBefore = firstBreak !== undefined && steps < firstBreak.step;
      const { messages, chart, drawing } = wanted;
      const lines = logOf(log, nowMs, own?.output.until(steps) ?? []);
      const known = findings.filter(({ outcome }) =>
        !isBefore || outcome !== "fail"
      );
      const verdicts = verdictsOf(
        snapshot.violations,
        known,
        simulation.history,
      );
      return {
        messages: messages === undefined
          ? undefined
          : recorder.messages(events, messages, ROWS),
        log: wanted.log ? lines.shown : undefined,
        logs: wanted.logs
          ? logsOf(
            snapshot,
            await there.disks?.at(
              snapshot,
              recorder.faults(),
              run.playback.interventions,
            ),
          )
          : undefined,
        chart: chart ? recorder.chart(events, nowMs) : undefined,
        faults: recorder.faults(),
        verdicts,
        remark: snapshot.over
          ? remarkOn(simulation.history, snapshot.counts, run.playback.trace) ??
            partitionRemark(
              recorder.faults(),
              recorder.hasPeers(),
              snapshot.services.filter((id) => recorder.ends(events).has(id)),
            )
          : undefined,
        isCheckDue: there.isCheckDue,
        breaks: isWrong && !there.hasLookedBack,
        diagram: drawing && diagramOf(snapshot, there, drawing),
        types: recorder.types(events),
        hasLosses: recorder.hasLosses(events),
        nodeTypes: recorder.nodeTypes(events),
        interventions,
        changed: interventions.map(({ intervention }) => {
          if (!("message" in intervention)) return undefined;
          const message = recorder.message(Infinity, intervention.message);
          return message && `${message.type} ${message.src} → ${message.dest}`;
        }),
        asked: askedByHand(snapshot, simulation.history, run.playback.trace),
        codeError: own && codeErrorIn({
          playback: run.playback,
          snapshot,
          script: own.script,
          lastError: lines.lastError,
          rejection: this.#rejectionAt(nowMs),
          told: recorder.told(events),
          fields: recorder.fields(),
          problems: [
            ...snapshot.violations,
            ...known.filter(({ outcome }) => outcome === "fail"),
          ],
          forwardingLoop: there.loopDetector.findWithin(events),
          isFlood: this.#floods(snapshot),
          workload: resolveWorkload(options.workload!),
        }),
      };
    });
  }

  goToBreak(): Promise<Frame> {
    return this.#inTurn(async () => {
      await this.#there.run.sync();
      await this.#lookBack();
      return this.#frame();
    });
  }

  survey(forMs: number): Promise<Frame> {
    return this.#inTurn(async () => {
      const { run } = this.#there;
      // The user has gone to another time already.
      if (run.playback.simulation.steps > 0) return this.#frame();
      const until = performance.now() + forMs;
      const isOver = () => run.playback.simulation.result !== undefined;
      while (!isOver() && performance.now() < until) {
        await run.advance({ atMs: Infinity, step: Infinity });
        this.#alive();
      }
      const isBroken = await this.#lookBack() ||
        run.state.violations.length > 0;
      if (!isBroken) await run.goTo({ step: 0 });
      return this.#frame();
    });
  }

  /**
   * Runs the workload's checker. With a long history, that takes so long that it
   * would delay the next call of the page.
   *
   * @param mayBeLong Whether it may take long.
   */
  #check(nowMs: number, mayBeLong: boolean): void {
    const there = this.#there;
    const { history, result } = there.run.playback.simulation;
    const isLong = history.length > LONG_HISTORY && result === undefined;
    if (isLong && nowMs <= there.checkedMs) return;
    there.isCheckDue = isLong && !mayBeLong;
    if (there.isCheckDue) return;
    there.checkedMs = nowMs;
    there.findings = there.run.playback.simulation.verdicts();
    if (wrongIn(there.findings) === undefined) {
      there.goodMs = Math.max(there.goodMs, nowMs);
    }
  }

  /**
   * Whether the workload's checker fails after new replies, so that the run can stop
   * before the page shows more. In a long run, the panels notice it later.
   */
  #breaksSince(event: number): boolean {
    const there = this.#there;
    const { playback, state: { events, nowMs, operations } } = there.run;
    if (there.hasLookedBack || operations > SHORT_HISTORY) return false;
    if (!hasReply(playback.trace.slice(event, events))) return false;
    if (wrongIn(playback.simulation.verdicts()) !== undefined) return true;
    there.goodMs = Math.max(there.goodMs, nowMs);
    return false;
  }

  /** Goes back to the first event after which the workload's checker fails. Returns whether it fails. */
  async #lookBack(): Promise<boolean> {
    const there = this.#there;
    const { run, goodMs } = there;
    if (wrongIn(run.playback.simulation.verdicts()) === undefined) return false;
    if (there.hasLookedBack) return true;
    there.firstBreak = await goToFirstBreak(
      run.playback,
      (to) => run.goTo(to).then(() => run.sync()),
      goodMs,
    );
    there.hasLookedBack = true;
    return true;
  }

  message(m: number): Promise<MessageDetails | undefined> {
    return this.#inTurn(() => {
      const { run, recorder } = this.#there;
      return recorder.message(run.state.events, m);
    });
  }

  cause(event: number): Promise<MessageDetails | undefined> {
    return this.#inTurn(async () => {
      const { run, recorder, firstBreak } = this.#there;
      await run.sync();
      const problem = firstBreak?.broken.event === event
        ? firstBreak.finding
        : run.state.violations.find((one) => one.event === event);
      const operation = run.playback.simulation.history.find(({ index }) =>
        index === problem?.operations?.[0]
      );
      const m = (operation && recorder.replyTo(operation)) ??
        recorder.messageAt(event);
      return m === undefined
        ? undefined
        : recorder.message(run.state.events, m);
    });
  }

  hash(): Promise<string> {
    return this.#inTurn(async () => {
      const hash = await this.#there.run.hash();
      this.#hasError = false; // later errors don't matter now
      return hash;
    });
  }

  prepare(): Promise<boolean> {
    return this.#inTurn(() => this.#there.run.prepare());
  }

  /** Called when the user's code has not handled a rejected promise. */
  rejected(reason: unknown): void {
    const there = this.#run;
    if (!there?.own || there.rejection) return;
    const { message, ...place } = placeIn(errorText(reason))!;
    const { log, simulation: { nowMs: atMs } } = there.run.playback;
    const isTimeout = isRpcError(reason) && reason.code === ErrorCode.timeout;
    const failure = isTimeout && explainTimeout(log, atMs, there.own.script) ||
      {
        message: reason instanceof NotConnectedError
          ? "In setUp, the node can't send yet. A handler can, such as that of init"
          : `${message} (no code catches this error). Is “await” missing before the call? Without it, try/catch has no effect`,
        line: requestLine(there.own.script),
        ...place,
      };
    there.rejection = { failure: { firstMs: atMs, ...failure }, atMs };
  }

  #rejectionAt(nowMs: number): Failure | undefined {
    const { rejection } = this.#there;
    return rejection && rejection.atMs <= nowMs ? rejection.failure : undefined;
  }

  /** Whether so many messages are in flight that the nodes probably multiply them. This is noticed once, so that the run can go on. */
  #floods({ messages, nodes, nowMs }: Snapshot): boolean {
    const there = this.#there;
    const isFlood = messages.length >= FLOOD * nodes.length &&
      nowMs <= there.floodMs;
    if (isFlood) there.floodMs = nowMs;
    return isFlood;
  }

  get #there(): Run {
    if (this.#run === undefined) {
      throw new Error("Cannot continue: call 'load' first");
    }
    return this.#run;
  }

  /** Whether something has just happened, as in the link to a single step. */
  #isAtEvent(): boolean {
    const { run } = this.#there;
    const { nowMs, events } = run.state;
    const last = run.playback.trace[events - 1];
    return nowMs > 0 && last !== undefined && JSON.parse(last).t === nowMs;
  }

  /** Returns the frame after a single step, and says what happened in it. */
  #stepFrame(): Frame {
    const { run, recorder, isReplicated } = this.#there;
    const { state } = run;
    let from = state.steps - 1;
    while (from > 0 && run.isSilent(from)) from--; // a leader may give up in silence
    const before = run.stateAfter(from);
    if (before === undefined) return this.#frame();
    const lines = run.playback.trace.slice(before.events, state.events);
    const messageOf = (m: number) => recorder.message(state.events, m);
    return {
      ...this.#frame(),
      stepText: stepText(lines, messageOf),
      decision: isReplicated
        ? raftStepText(lines, messageOf, [before, state])
        : undefined,
    };
  }

  #frame(): Frame {
    const there = this.#there;
    const { recorder, options, sinceMs, sinceEvents, firstBreak } = there;
    const snapshot = there.run.state;
    const ends = recorder.ends(snapshot.events);
    const frame = frameOf(snapshot, {
      sinceMs,
      firstBreak,
      history: there.run.playback.simulation.history,
      isReplicated: there.isReplicated,
      hasDisks: there.disks !== undefined,
      elected: recorder.elected(snapshot.events),
      // A slow machine should report a flood before it gets even slower.
      hasError: this.#hasError ||
        there.own !== undefined && this.#floods(snapshot),
      endMs: endOf(options),
      lost: recorder.lost(sinceEvents, snapshot.events, snapshot.nowMs),
      services: othersOf(snapshot, ends),
      stored: recorder.stored(snapshot.events),
      // The others are those that the simulator adds for its own requests.
      clients: snapshot.clients.map(({ id }) => id).filter((id, i) =>
        options.operations !== 0 &&
          i < (options.clients ?? snapshot.nodes.length) ||
        snapshot.interventions.some(({ intervention }) =>
          "client" in intervention && intervention.client === id ||
          "src" in intervention && intervention.src === id
        )
      ),
    });
    this.#hasError = false;
    there.sinceMs = frame.nowMs;
    there.sinceEvents = frame.events;
    return frame;
  }

  /** Called when the run has changed from now on. */
  #forgetBreak(): void {
    const there = this.#there;
    const { steps, nowMs } = there.run.playback.simulation;
    there.goodMs = Math.min(there.goodMs, nowMs);
    there.checkedMs = -1;
    if (there.firstBreak && there.firstBreak.step <= steps) return;
    there.firstBreak = undefined;
    there.hasLookedBack = false;
  }

  #inTurn<T>(fn: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(fn);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** Loads the user's code. The error of code that can't be loaded contains its output. */
function loadAloud(
  script: string,
  output: OwnConsole,
): SimulationOptions["setUp"] {
  output.now = () => ({ step: 0, atMs: 0 });
  try {
    return loadCode(script, output);
  } catch (error) {
    if (!(error instanceof CodeFailure)) throw error;
    const { shown: printed } = logOf([], 0, output.until(0));
    throw new CodeFailure({ ...error.failure, printed });
  } finally {
    output.forgetAfter(-1); // the first process prints it again
  }
}

/** Returns all interventions. A state that was kept lacks those that were made later. */
function allOf(
  { interventions: known }: Snapshot,
  all: readonly Intervention[],
): InterventionOutcome[] {
  return all.map((intervention, i) =>
    known[i] ?? { intervention, outcome: "to come" }
  );
}
