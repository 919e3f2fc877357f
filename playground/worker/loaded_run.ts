/**
 * A run that is loaded in the worker, together with the objects that observe
 * it: its recorder, its checker and the monitor of the user's code.
 */
import { resolveWorkload } from "../../lib/testing/maelstrom/workload.ts";
import type {
  InterventionAction,
  SimulationOptions,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import type { Frame } from "../frame.ts";
import { earliestEndMs, isReplicated } from "../runs.ts";
import { Checker } from "./checker.ts";
import { CodeMonitor } from "./code_monitor.ts";
import { Disks } from "./disks.ts";
import { findDoubt } from "./doubt.ts";
import { createFrame, listServices } from "./frame_of.ts";
import { describeLeaks } from "./leak_text.ts";
import { OwnConsole } from "./own_console.ts";
import { loadCode, type RunScript } from "./own_node.ts";
import { withoutEntries } from "./processes.ts";
import { describeRaftStep } from "./raft_step.ts";
import { Recorder } from "./recorder.ts";
import { ShownRun } from "./shown_run.ts";
import { describeStep } from "./step_text.ts";

/** The worker's surroundings, which stay the same from run to run. */
export interface Host {
  /** Called regularly during long work, to show that the worker isn't stuck. */
  alive: () => void;
  runScript: RunScript;
  /** Whether the page shows the entries of Raft's logs. */
  showsEntries: () => boolean;
}

/** Sets a run up, and creates its frames. */
export class LoadedRun {
  readonly isReplicated: boolean;
  /** The simulation, and the step of it that the page shows. */
  readonly shown: ShownRun;
  readonly recorder: Recorder;
  readonly checker: Checker;
  /** The console of the user's code. */
  readonly output: OwnConsole = new OwnConsole();
  /** Present only if the nodes run the user's code. */
  readonly monitor: CodeMonitor | undefined;
  /** Present only if the nodes are Raft replicas with disks. */
  readonly disks: Disks | undefined;
  /** Whether the user's code has logged an error since the last frame. */
  hasError = false;
  /** The time at which the nodes' timers stop, and the run ends unless RPCs are pending. */
  readonly endMs: number;
  readonly #options: SimulationOptions;
  /**
   * The next frame shows the messages lost and the requests ended since this
   * state.
   */
  #since: Pick<Snapshot, "nowMs" | "events"> = { nowMs: 0, events: 0 };

  /**
   * Sets a run up, without starting it.
   *
   * @param script The run's source as JavaScript, if it has one.
   * @throws {CodeFailure} The script can't be loaded.
   */
  constructor(run: LinkedRun, script: string | undefined, host: Host) {
    this.isReplicated = isReplicated(run);
    const options = toSimulationOptions(run);
    if (script !== undefined) {
      options.setUp = loadCode(script, this.output, host.runScript);
      options.checks = []; // the scenario's own checks need the library's nodes
      options.onLog = ({ level }) => {
        if (level === "error") this.hasError = true;
      };
    } else if (this.isReplicated) {
      options.setUp = withoutEntries(options.setUp, host.showsEntries);
    }
    this.#options = options;
    this.endMs = earliestEndMs(options);
    this.shown = new ShownRun(options, this.output, host.alive);
    const { playback } = this.shown;
    this.recorder = new Recorder(playback.trace);
    this.checker = new Checker(this.shown);
    if (this.isReplicated && run.hasDisks) {
      this.disks = new Disks(options, host.alive);
    }
    if (script !== undefined && options.workload !== undefined) {
      const workload = resolveWorkload(options.workload);
      this.monitor = new CodeMonitor(script, workload, playback, this.recorder);
    }
  }

  /**
   * Makes an intervention, and discards everything that was recorded about the
   * run's later course.
   */
  async intervene(action: InterventionAction): Promise<void> {
    await this.shown.sync();
    await this.shown.playback.intervene(action);
    this.shown.forgetLater();
    this.recorder.forget();
    this.disks?.forget();
    this.monitor?.forgetLater();
    this.checker.forgetLater();
  }

  /**
   * Makes the next frame show only the losses and ended requests after a state.
   */
  skipTo(state: Snapshot): void {
    this.#since = state;
  }

  /**
   * Returns the frame of the current state, with the events since the previous
   * frame, and starts collecting events for the next frame.
   */
  nextFrame(): Frame {
    const { recorder, shown: { state, playback } } = this;
    const { events, nowMs } = state;
    const frame = createFrame(state, {
      sinceMs: this.#since.nowMs,
      firstBreak: this.checker.firstBreak,
      history: playback.simulation.history,
      isReplicated: this.isReplicated,
      hasDisks: this.disks !== undefined,
      elected: recorder.elected(events),
      // Report a flood of messages at once, before it slows the machine down
      // further.
      hasError: this.hasError || this.monitor?.detectFlood(state) === true,
      endMs: this.endMs,
      lost: recorder.lost(this.#since.events, events, nowMs),
      services: listServices(state, recorder.endpoints(events)),
      stored: recorder.stored(events),
      clients: listShownClients(state, this.#options),
    });
    this.hasError = false;
    this.#since = state;
    const activeMs = Math.min(nowMs, this.endMs);
    const leak = describeLeaks(recorder.leaks({ events, activeMs }));
    const result = state.over ? playback.simulation.result : undefined;
    // The simulation would go on until the leaked RPCs time out, perhaps for
    // hours in which nothing else happens.
    const endsWithLeak = leak?.isCertain === true && nowMs >= this.endMs;
    return {
      ...frame,
      ended: frame.ended || endsWithLeak,
      leak,
      doubt: result && findDoubt(result),
    };
  }

  /** Like {@linkcode nextFrame}, but also describes the last step, if the state before it is known. */
  nextStepFrame(): Frame {
    const { shown, recorder } = this;
    const { state } = shown;
    const before = findStateBeforeStep(shown);
    if (before === undefined) return this.nextFrame();
    const lines = shown.playback.trace.slice(before.events, state.events);
    const getMessage = (m: number) => recorder.message(state.events, m);
    return {
      ...this.nextFrame(),
      stepText: describeStep(lines, getMessage),
      decision: this.isReplicated
        ? describeRaftStep(lines, getMessage, before, state)
        : undefined,
    };
  }
}

/**
 * Returns the state before the current step, if it was kept. Steps without trace
 * events count as part of the step after them, because a leader may have stepped
 * down in such a step.
 */
function findStateBeforeStep(shown: ShownRun): Snapshot | undefined {
  let step = shown.state.steps - 1;
  while (step > 0 && shown.isSilent(step)) step--;
  return shown.stateAfter(step);
}

/** Returns the clients of the workload and of the user, without those that the simulator adds for its own requests. */
function listShownClients(
  { clients, nodes, interventions }: Snapshot,
  options: SimulationOptions,
): string[] {
  const { operations, clients: clientCount = nodes.length } = options;
  // The workload's clients come first in the list.
  const workloadClientCount = operations === 0 ? 0 : clientCount;
  const isUsedByHand = (id: string) =>
    interventions.some(({ intervention }) =>
      ("client" in intervention && intervention.client === id) ||
      ("src" in intervention && intervention.src === id)
    );
  return clients.map(({ id }) => id)
    .filter((id, index) => index < workloadClientCount || isUsedByHand(id));
}
