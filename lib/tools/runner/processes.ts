/**
 * The nodes of a test as processes: their starts, signals, crashes and logs.
 */
import { join } from "node:path";
import { isClient } from "../../testing/causes/messages/message.ts";
import { IN_REAL_TIME } from "../process/guest.ts";
import type {
  ClockFault,
  Machine,
  NodeProcess,
  ProcessExit,
  ProcessOptions,
} from "../process/machine.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { TraceEvent } from "../../testing/trace/event.ts";
import {
  crashFailureText,
  describeCrash,
  findFatalError,
} from "./crash_words.ts";
import { LastInputs } from "./last_inputs.ts";
import { LogErrors, type TimedError } from "./log_errors.ts";
import {
  type Activity,
  chooseError,
  listOtherErrors,
} from "./silencing_error.ts";
import { LoggedMistakes } from "./logged_mistakes.ts";
import type { TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import type { NodeCrash, NodeErrors } from "./result.ts";
import { StartGate } from "./start_gate.ts";
import { ThreadEvidence } from "./threads/evidence.ts";

/**
 * The wait for a silent node, in ms: once before its input is closed, and once
 * afterwards.
 */
const OVERTIME_MS = 3500;
/** The interval of checks for a silent node's output, in ms. */
const POLL_MS = 5;

/** The environment of {@linkcode Processes}. */
export interface ProcessesContext {
  machine: Machine;
  network: TestNetwork;
  /** The directory of the nodes' logs, if they are written to files. */
  logDirectory?: string | undefined;
  /**
   * Gets each line of the nodes' logs, and whether it is part of a race report
   * or of stacks.
   */
  onLog?: ((node: string, line: string, isDump: boolean) => void) | undefined;
  onLogError?: ((node: string, error: Error) => void) | undefined;
  checkForStall?: ProcessOptions["checkForStall"];
  onRun?: ProcessOptions["onRun"];
  stopsAtOutput?: ProcessOptions["stopsAtOutput"];
  /** Returns the probe for a node's new process. */
  probeOf?(node: string): ProcessOptions["probe"];
  /** Called when a process has crashed, or can't be started. */
  failed(text: string): void;
  /** Called when a node does something that can't be simulated. */
  unsupported(text: string): void;
}

/** The input of one process. */
interface ProcessInput {
  readonly gate: StartGate;
  readonly last: LastInputs;
  /** Whether a client has sent a request since the process's last message. */
  hasRequest: boolean;
}

/** Runs a program once for each node, and connects it to the network. */
export class Processes {
  readonly threads: ThreadEvidence = new ThreadEvidence();
  readonly mistakes: LoggedMistakes = new LoggedMistakes();
  readonly #options: TestOptions;
  readonly #context: ProcessesContext;
  readonly #processes = new Map<string, NodeProcess>();
  readonly #starts = new Map<string, number>();
  /**
   * The nodes that Gyre has ended on purpose, so that their exit is no crash.
   */
  readonly #ended = new Set<string>();
  /** The closed inputs and the crashes, as events of the trace. */
  readonly #events: TraceEvent[] = [];
  /** The errors of all processes so far, including those that a fault has ended. */
  readonly #logs: { node: string; errors: LogErrors }[] = [];
  /** The first crash of any node. */
  #crash: NodeCrash | undefined;
  #heldBackLine: string | undefined;
  /** Whether the test has ended, so that no output or exit counts any more. */
  #isOver = false;

  constructor(options: TestOptions, context: ProcessesContext) {
    this.#options = options;
    this.#context = context;
  }

  /**
   * The first message that a {@linkcode StartGate} held back, except after a
   * restart.
   */
  get heldBack(): Message | undefined {
    return this.#heldBackLine ? JSON.parse(this.#heldBackLine) : undefined;
  }

  /** Returns the latest process of a node. */
  get(node: string): NodeProcess | undefined {
    return this.#processes.get(node);
  }

  /** Returns how often a node has been started. */
  starts(node: string): number {
    return this.#starts.get(node) ?? 0;
  }

  /**
   * Starts a node, once its previous process has ended.
   *
   * @param launchUs See {@linkcode ProcessOptions.launchUs}.
   */
  async start(node: string, launchUs?: number): Promise<void> {
    const { machine, network, failed } = this.#context;
    await this.#processes.get(node)?.exited;
    if (this.#isOver) return;
    this.#ended.delete(node);
    const last = new LastInputs(this.#options.pace ? "virtual" : "real");
    const gate = new StartGate((line) => {
      last.add(line, machine.time.nowUs());
      this.#processOf(node).send(line);
    });
    const input: ProcessInput = { gate, last, hasRequest: false };
    const options = { ...this.#prepareProcess(node, input), launchUs };
    const process = await machine.start(options).catch((error) => {
      failed(`${options.file} can't be started: ${error.message}`);
    });
    if (!process) return;
    this.#processes.set(node, process);
    if (this.#isOver) {
      void process.stop(); // the test has ended during the start
      return;
    }
    this.#starts.set(node, this.starts(node) + 1);
    network.started(node, (line, src) => {
      input.hasRequest ||= isClient(src);
      gate.write(line, src);
    });
  }

  /**
   * Starts a new record of a node's log, and returns the options that connect
   * its next process to the test.
   */
  #prepareProcess(node: string, input: ProcessInput): ProcessOptions {
    const { bin, args, env } = this.#options;
    const { machine, network, logDirectory, unsupported } = this.#context;
    const errors = new LogErrors();
    this.#logs.push({ node, errors });
    const onLog = this.#followLog(node, errors);
    return {
      file: bin,
      node,
      args,
      env,
      probe: this.#context.probeOf?.(node),
      logFile: logFileIn(logDirectory, node),
      onLine: (line) => {
        if (this.#isOver) return;
        if (this.starts(node) === 1) {
          this.#heldBackLine ??= input.gate.firstWaiting;
        }
        input.hasRequest = false;
        const nowUs = machine.time.nowUs();
        input.last.notePrint(nowUs);
        input.gate.open();
        errors.sentMs = nowUs / 1000;
        network.fromNode(node, line);
      },
      onLogError: (error) => this.#context.onLogError?.(node, error),
      onLongLine: (start) => network.lineTooLong(node, start),
      onExit: (exit) => this.#handleExit(node, exit, errors, input.last),
      onUnsupported: (action) => unsupported(`${node} ${action}`),
      onLoop: () => {
        this.threads.expectStacks(node);
        this.threads.looping ??= node;
      },
      checkForStall: this.#context.checkForStall,
      hasRequest: () => input.hasRequest,
      isIgnored: () => network.isIgnored(node),
      onRun: this.#context.onRun,
      stopsAtOutput: this.#context.stopsAtOutput,
      onLog,
    };
  }

  /**
   * Returns a function that searches each line of a process's log for errors,
   * races and stacks, and then passes the line to `onLog`.
   */
  #followLog(node: string, errors: LogErrors): (line: string) => void {
    const { machine, onLog } = this.#context;
    const readDump = this.threads.follow(node, () => this.#isUnderTest(node));
    return (line) => {
      const isDump = readDump(line);
      if (!isDump) {
        const atMs = machine.time.nowUs() / 1000;
        errors.add(line, atMs, this.#isUnderTest(node));
      }
      this.mistakes.add(node, line);
      onLog?.(node, line, isDump);
    };
  }

  /** Kills a node as a fault, so that its exit is no crash. */
  kill(node: string): void {
    this.#ended.add(node);
    this.#context.network.nodes.delete(node);
    this.signal(node, "SIGKILL");
  }

  signal(node: string, name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    this.#processOf(node).signal(name);
  }

  setClock(node: string, fault: ClockFault): void {
    this.#processOf(node).setClock?.(fault);
  }

  /**
   * Asks nodes for their stacks. From now on, no node's output or end counts.
   */
  async dumpStacks(nodes: readonly string[]): Promise<void> {
    this.#isOver = true;
    await Promise.all(nodes.map((node) => {
      this.threads.expectStacks(node);
      return this.#processOf(node).dumpStacks?.();
    }));
  }

  /** Ends all processes. */
  async stop(): Promise<void> {
    this.#isOver = true;
    const processes = [...this.#processes.values()];
    await Promise.all(processes.map((process) => process.stop()));
  }

  /**
   * Gathers evidence on a node that has not replied: a slow program replies
   * later, and a program that doesn't flush its output replies when its input
   * ends.
   *
   * @param hasSent Whether the node has sent a message since it was asked.
   */
  async watchSilence(node: string, hasSent: () => boolean): Promise<void> {
    const { machine: { time }, network } = this.#context;
    const process = this.#processOf(node);
    const isSilent = () =>
      process.unfinished === "" && !network.isIgnored(node) && !hasSent();
    const waitForOutput = async () => {
      const untilUs = time.nowUs() + OVERTIME_MS * 1000;
      while (isSilent() && time.nowUs() < untilUs) await time.sleep(POLL_MS);
    };
    await waitForOutput();
    if (!isSilent()) return;
    this.#ended.add(node);
    this.#events.push({ t: time.nowUs() / 1000, e: "eof", node });
    process.endInput();
    await waitForOutput();
  }

  /**
   * Describes a node that fell silent after virtual time refused it a system
   * call or a network address, if there is such a node.
   */
  refusal(): string | undefined {
    for (const [node, { needed }] of this.#processes) {
      if (needed === undefined) continue;
      const resource = needed.kind === "address"
        ? `${needed.name}, as virtual time has no network`
        : `the system call ${needed.name}, which virtual time doesn't have`;
      return `${node} sent nothing after it was refused ${resource}. ${IN_REAL_TIME}`;
    }
    return undefined;
  }

  /**
   * Returns an error in the log of each node's latest process, or else its last warning.
   *
   * @param activity Shows at which error a node fell silent.
   */
  warnings(activity: Activity): Record<string, TimedError> {
    const latestLogs = new Map(
      this.#logs.map(({ node, errors }) => [node, errors]),
    );
    const warnings: Record<string, TimedError> = {};
    for (const [node, errors] of latestLogs) {
      const logged = errors.warnings().map((error) => ({ ...error, node }));
      const warning = chooseError(logged, activity);
      if (warning) warnings[node] = warning;
    }
    return warnings;
  }

  /** Returns the crashes so far, and the uncaught errors of threads. */
  errors(activity: Activity = { history: [], messages: [] }): NodeErrors {
    const uncaught = this.#logs.flatMap(({ node, errors }) =>
      errors.threadErrors().map((error) => ({ ...error, node }))
    ).sort((a, b) => a.atMs - b.atMs);
    const threadError = chooseError(uncaught, activity);
    return {
      pipeEvents: this.#events,
      threadError,
      otherThreadErrors: threadError && listOtherErrors(threadError, uncaught),
      crash: this.#crash,
    };
  }

  /**
   * Returns events for the inputs that were closed, for crashes, and for output
   * without a line break at the time `t`.
   */
  pipeEvents(t: number): TraceEvent[] {
    const events = [...this.#events];
    for (const [node, { unfinished: text }] of this.#processes) {
      if (text !== "") events.push({ t, e: "unfinished", node, text });
    }
    return events;
  }

  #processOf(node: string): NodeProcess {
    const process = this.#processes.get(node);
    if (!process) throw new Error(`${node} has not been started`);
    return process;
  }

  /** Whether a node runs as part of the test, and is not being ended. */
  #isUnderTest(node: string): boolean {
    return !this.#isOver && !this.#ended.has(node);
  }

  /**
   * Promise: A node's process runs until the test ends.
   * Source: docs/reference/verdicts.md#what-fails-a-test
   */
  #handleExit(
    node: string,
    exit: ProcessExit,
    errors: LogErrors,
    inputs: LastInputs,
  ): void {
    if (!this.#isUnderTest(node)) return;
    const runtime = this.threads.deadlockOf(node);
    if (runtime !== undefined) {
      const threads = `${runtime.stacks?.unit ?? "thread"}s`;
      return this.#context.failed(
        `${node} is deadlocked: ${runtime.name} ended it, as none of its ${threads} could run`,
      );
    }
    this.#reportCrash(node, exit, errors, inputs.lines);
  }

  /** Records the unexpected end of a process, and fails the test. */
  #reportCrash(
    node: string,
    exit: ProcessExit,
    errors: LogErrors,
    lastInputs: readonly string[],
  ): void {
    const { machine, failed } = this.#context;
    const { log } = this.#processOf(node);
    const fatalError = findFatalError(exit, log, errors);
    const hasSent = errors.sentMs > -Infinity;
    const atMs = machine.time.nowUs() / 1000;
    const crash = {
      node,
      atMs,
      lastInputs,
      ...describeCrash({ exit, log, fatalError, hasSent }),
    };
    this.#crash ??= crash;
    this.#events.push({
      t: atMs,
      e: "exit",
      node,
      text: fatalError?.text ?? "",
    });
    failed(crashFailureText(crash));
  }
}

/** Returns the path of a process's log, if there is a directory for logs. */
export function logFileIn(
  directory: string | undefined,
  name: string,
): string | undefined {
  return directory ? join(directory, `${name}.log`) : undefined;
}
