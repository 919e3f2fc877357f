/**
 * Connects a guest, which is a program that runs only when it is told to, to
 * the time of a test. The guest runs in slices of a limited number of system
 * calls.
 */
import { Buffer } from "node:buffer";
import { isNonEmpty } from "../../util/non_empty.ts";
import { Random } from "../../util/random.ts";
import type { Coverage } from "../languages/runtime.ts";
import {
  EndlessLoop,
  type Guest,
  type Guests,
  MAX_COMPUTE_MS,
  Unsupported,
} from "./guest.ts";
import { describeLastInputs } from "./input_words.ts";
import { countLines } from "./lines.ts";
import type { LockExperiment } from "./lock_experiment.ts";
import { LoopWatch } from "./loop_watch.ts";
import type {
  ClockFault,
  NodeProcess,
  ProcessExit,
  ProcessOptions,
  Refusal,
  TestTime,
  Usage,
} from "./machine.ts";
import { NodeClock } from "./node_clock.ts";
import { ProcessOutput } from "./output.ts";
import { OutputWatch } from "./output_watch.ts";
import { Refusals } from "./refusals.ts";
import { DUMP_MS } from "./stack_signals.ts";
import type { StartVariant } from "./start_variants.ts";

/**
 * Programs start up to this much apart, in µs. Some seed their random numbers
 * with the time.
 */
const MAX_START_US = 2000;
/**
 * A node that keeps running gets a slice of system calls in each interval of
 * this length, in µs.
 */
const SLICE_US = 1000;
/**
 * The system calls in a slice. Slices without output shrink, so that a polling
 * loop costs little.
 */
const MAX_CALLS = 256;
const MIN_CALLS = 16;
/**
 * Stacks end after this many bytes, about 300 goroutines. Go makes a system
 * call for each word.
 */
const MAX_DUMP_BYTES = 400_000;
/**
 * A guest may use this much CPU time for its stacks, in ms. A test can end before
 * it has noticed an endless loop, and that loop would need hours to use up the
 * virtual time.
 */
const MAX_DUMP_CPU_MS = 10_000;
const KILLED: ProcessExit = { code: null, signal: "SIGKILL" };

/** The surroundings of a {@linkcode VirtualProcess}. */
export interface VirtualContext {
  time: TestTime;
  guests: Guests;
  seed: number;
  /** The wall clock at the start of the test, in ms since 1970. */
  startMs: number;
  /** The number of processes that the test has started before this one. */
  index: number;
  processId: number;
  variant: StartVariant;
  /**
   * The mean time for which the program is busy before it reads new input, in
   * ms.
   */
  busyMs: number;
  experiment?: LockExperiment | undefined;
}

/** Runs a guest whenever it has input, or one of its timers is due. */
export class VirtualProcess implements NodeProcess {
  readonly #ended = Promise.withResolvers<ProcessExit>();
  readonly exited: Promise<ProcessExit> = this.#ended.promise;
  readonly #options: ProcessOptions;
  readonly #time: TestTime;
  readonly #busyMs: number;
  /** Draws the delays of inputs. */
  readonly #delays: Random;
  /**
   * Draws the clock's sub-µs steps. It is separate from `#delays`, because
   * observing a guest changes how often it runs, which must not change the
   * delays.
   */
  readonly #clockSteps: Random;
  readonly #clock: NodeClock;
  readonly #output: ProcessOutput;
  readonly #refusals = new Refusals();
  readonly #guest: Guest;
  readonly #watch: LoopWatch;
  readonly #outputWatch: OutputWatch;
  /** The input that has arrived while the guest was busy. */
  #input = "";
  /** The time at which the guest gets that input; `Infinity` if there is none. */
  #inputUs = Infinity;
  #endsInput = false;
  /** The last lines that the guest got before it began to compute. */
  #lastInput = "";
  /** The guest's next slice. */
  #next: { us: number; cancel(): void } | undefined;
  /** The number of system calls in that slice. */
  #calls = MAX_CALLS;
  /** The size of all that the guest has written, to stdout and to stderr. */
  #writtenBytes = 0;
  /** The guest's exit, if it has ended by itself. */
  #exit: ProcessExit | undefined;
  #isPaused = false;
  /** Whether the guest has been released, after its exit or a kill. */
  #isOver = false;

  constructor(options: ProcessOptions, context: VirtualContext) {
    const { time, guests, seed, startMs, index, busyMs, experiment } = context;
    const random = (purpose: string) => new Random(seed, `${purpose} ${index}`);
    this.#options = options;
    this.#time = time;
    this.#clock = new NodeClock(startMs);
    this.#clock.advanceTo(options.launchUs ?? time.nowUs(), 0);
    this.#busyMs = busyMs;
    this.#delays = random("pace");
    this.#clockSteps = random("clock");
    this.#guest = guests.create(options, {
      clock: this.#clock,
      processId: context.processId,
      variant: context.variant,
      random,
      experiment: experiment?.forNode(
        options.node ?? "",
        random("experiment"),
        () => this.#clock.usAt(this.#clock.ns) / 1000,
      ),
      output: (bytes) => {
        this.#writtenBytes += bytes.length;
        this.#calls = MAX_CALLS;
        this.#refusals.recordOutput();
        this.#watch.recordOutput();
        this.#outputWatch.recordOutput(bytes);
        this.#output.stdout(bytes);
      },
      isPipeFull: () => this.#outputWatch.isPipeFull,
      stopsAtOutput: options.stopsAtOutput,
      log: (bytes) => {
        this.#writtenBytes += bytes.length;
        this.#watch.recordLog(bytes.length, countLines(bytes));
        this.#output.stderr(bytes);
      },
      refused: (refusal) => this.#refusals.add(refusal),
      exited: (exit) => this.#exit = exit,
    });
    this.#watch = new LoopWatch(this.#guest, options);
    this.#outputWatch = new OutputWatch(options.isIgnored);
    this.#output = new ProcessOutput(options, { batchesLog: true });
    this.#runAt(time.nowUs() + this.#delays.int(MAX_START_US));
  }

  get log(): readonly string[] {
    return this.#output.log;
  }

  get unfinished(): string {
    return this.#output.unfinished;
  }

  get needed(): Refusal | undefined {
    return this.#refusals.findNeeded(this.log);
  }

  send(line: string): void {
    this.#input += line + "\n";
    this.#scheduleInput();
  }

  endInput(): void {
    this.#endsInput = true;
    this.#scheduleInput();
  }

  signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    if (name === "SIGKILL") return this.#end(KILLED);
    this.#isPaused = name === "SIGSTOP";
    this.#runAt(this.#time.nowUs());
  }

  setClock(fault: ClockFault): void {
    this.#clock.set(this.#time.nowUs(), fault);
    this.#runAt(this.#time.nowUs()); // its timers are due at another time now
  }

  usage(): Usage {
    return this.#guest.usage();
  }

  coverage(): Coverage | undefined {
    return this.#guest.coverage?.();
  }

  askProbe(): void {
    this.#guest.askProbe?.();
    this.#runAt(this.#time.nowUs());
  }

  executables(): Uint8Array[] {
    return this.#guest.executables?.() ?? [];
  }

  /**
   * Asks the program to print its stacks, and waits for them.
   *
   * @param isInEndlessLoop Whether the program is in an {@linkcode EndlessLoop}.
   */
  dumpStacks(isInEndlessLoop = false): void {
    this.#options.onStackRequest?.();
    try {
      if (this.#isOver) return;
      const canPrint = this.#guest.askForStacks?.(isInEndlessLoop);
      if (!canPrint) return;
      // An `EndlessLoop` has been reported already, but a mere suspect has not.
      if (!isInEndlessLoop && this.#watch.isSpinning) this.#options.onLoop?.();
      this.#output.divert();
      this.#awaitStacks(isInEndlessLoop);
    } catch (error) {
      // The test has its verdict already, so a failure here only costs the
      // stacks.
      if (!(error instanceof Unsupported)) throw error;
    }
  }

  stop(): Promise<ProcessExit> {
    this.#end(KILLED);
    return this.exited;
  }

  /** Runs the guest on its own clock, as the test's time has stopped. */
  #awaitStacks(isInEndlessLoop: boolean): void {
    const clock = this.#clock;
    const endBytes = this.#writtenBytes + MAX_DUMP_BYTES;
    const endNs = clock.ns + DUMP_MS * 1e6;
    // A loop may go on afterwards, and its slices take long in real time. Other
    // guests have only the limit on CPU time, so that a busy machine doesn't cut
    // their stacks short.
    const endMs = isInEndlessLoop
      ? performance.now() + MAX_COMPUTE_MS
      : Infinity;
    const isBusy = isInEndlessLoop || this.#outputWatch.isSuspect;
    const calls = isBusy ? MIN_CALLS : MAX_CALLS;
    const readCpuMs = () => this.#guest.cpuMs?.() ?? 0;
    const endCpuMs = readCpuMs() + MAX_DUMP_CPU_MS;
    while (!this.#exit && clock.ns < endNs && this.#writtenBytes < endBytes) {
      if (performance.now() > endMs || readCpuMs() > endCpuMs) return;
      // Go sleeps before it prints its stacks. A slice must take time, as it
      // does in a test, or that sleep would never end beside a busy thread.
      const sliceEndNs = clock.ns + SLICE_US * 1000;
      const untilNs = this.#guest.run(calls) ?? sliceEndNs;
      clock.ns = Math.max(clock.ns, Math.min(untilNs, endNs));
    }
  }

  /** Schedules the delivery of input after a random delay, unless one is scheduled. */
  #scheduleInput(): void {
    if (this.#inputUs !== Infinity) return;
    const busyUs = this.#busyMs * 1000 * this.#delays.exponential();
    this.#inputUs = this.#time.nowUs() + Math.ceil(busyUs);
    this.#runAt(this.#inputUs);
  }

  /** Schedules a slice, unless an earlier one is scheduled. */
  #runAt(earliestUs: number): void {
    // The guest is busy until the test has caught up with its clock.
    const us = Math.max(earliestUs, this.#clock.usAt(this.#clock.ns));
    const scheduledUs = this.#next?.us ?? Infinity;
    if (this.#isOver || us >= scheduledUs) return;
    this.#next?.cancel();
    this.#next = {
      us,
      cancel: this.#time.schedule(us, () => this.#runSlice()),
    };
  }

  #runSlice(): void {
    this.#next = undefined;
    if (this.#isPaused || this.#outputWatch.isPipeFull) return;
    const nowUs = this.#time.nowUs();
    this.#clock.advanceTo(nowUs, this.#clockSteps.int(1000));
    const { beforeRun, onRun } = this.#options;
    beforeRun?.();
    const startMs = onRun ? performance.now() : 0;
    const hasInput = this.#inputUs <= nowUs;
    if (hasInput) this.#passInput();
    const calls = this.#calls;
    this.#calls = Math.max(MIN_CALLS, calls / 2);
    let untilNs: number | undefined;
    try {
      untilNs = this.#watch.run(calls, nowUs);
      this.#outputWatch.checkRun({ hasWaited: this.#watch.isWaiting });
    } catch (error) {
      return this.#giveUp(toUnsupported(error));
    }
    onRun?.(performance.now() - startMs, hasInput);
    if (this.#exit !== undefined) return this.#end(this.#exit);
    if (untilNs === undefined) this.#runAt(nowUs + SLICE_US); // still busy
    else this.#sleepUntil(untilNs, nowUs);
  }

  /** Lets a waiting guest sleep until its timer is due, or it gets input. */
  #sleepUntil(untilNs: number, nowUs: number): void {
    this.#calls = MAX_CALLS;
    const untilUs = Math.min(this.#clock.usAt(untilNs), this.#inputUs);
    this.#runAt(Math.max(nowUs + 1, untilUs));
  }

  /** Reports that the guest can't be simulated, and kills it. */
  #giveUp(error: Unsupported): void {
    const sentences = [error.message];
    if (error instanceof EndlessLoop) {
      // Each line ends with a line break, so the last part is empty.
      const lines = this.#lastInput.split("\n").slice(0, -1);
      if (isNonEmpty(lines)) {
        sentences.push(describeLastInputs(lines, " before that"));
      }
      this.#options.onLoop?.();
      this.dumpStacks(true);
      this.#output.cutLog();
    }
    if (error.nextStep) sentences.push(error.nextStep);
    this.#options.onUnsupported?.(sentences.join(". "));
    this.#end(KILLED);
  }

  #passInput(): void {
    const isOccupied = this.#watch.isOccupied || this.#outputWatch.isSuspect;
    if (!isOccupied) this.#lastInput = this.#input;
    if (this.#input !== "") {
      // For short texts, `Buffer.from` is twice as fast as a `TextEncoder`.
      const bytes = Buffer.from(this.#input);
      this.#outputWatch.recordInput(bytes);
      this.#guest.write(bytes);
    }
    if (this.#endsInput) this.#guest.endInput();
    this.#input = "";
    this.#inputUs = Infinity;
  }

  #end(exit: ProcessExit): void {
    if (this.#isOver) return;
    if (!this.#exit && this.#guest.owesReport?.()) this.dumpStacks();
    this.#isOver = true;
    this.#next?.cancel();
    this.#guest.kill();
    this.#output.close();
    this.#options.onExit?.(exit);
    this.#ended.resolve(exit);
  }
}

function toUnsupported(error: unknown): Unsupported {
  if (error instanceof Unsupported) return error;
  return new Unsupported(`can't be simulated: ${error}`);
}
