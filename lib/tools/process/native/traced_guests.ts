/**
 * Runs the Linux programs of one test under `ptrace`, as guests: programs that
 * run only when they are told to. Also tries out whether this machine supports
 * tracing and hardware breakpoints.
 */
import process from "node:process";
import { Random } from "../../../util/random.ts";
import { variablesFor } from "../../languages/runtimes.ts";
import type { Guests } from "../guest.ts";
import type { Pace } from "../machine.ts";
import { NodeClock } from "../node_clock.ts";
import { firstProcessId } from "../process_ids.ts";
import {
  createRunFolder,
  differsBetweenRuns,
  maskFolderName,
  nodeWorkplaceIn,
  removeRunFolder,
} from "../run_folder.ts";
import { drawVariant } from "../start_variants.ts";
import { pinToCore } from "./affinity.ts";
import { CheckpointStore } from "./checkpoint_store.ts";
import { Forks } from "./forks.ts";
import { libc, syscall } from "./libc.ts";
import { SIGNAL } from "./linux.ts";
import { OutsideFiles } from "./outside_files.ts";
import { OutputPipes } from "./pipes.ts";
import { Refused } from "./spawn.ts";
import type { TracerOptions, TraceSettings } from "./trace_settings.ts";
import { TracedProgram } from "./traced_program.ts";
import { eventOf, signalOf } from "./tracee.ts";
import { startTicks } from "./watchdog.ts";
import { REGISTERS } from "./x86_64.ts";

export { loadGlibc } from "./glibc.ts";

/**
 * This many runs of a worker leave no checkpoints. Taking one slows a start down, and
 * many searches end with a failure in their first seeds.
 */
export const PLAIN_RUNS = 2;

/** The number of a search's runs that this thread has begun. */
let searchRuns = 0;
/** The kernel ends their processes together with this thread, which traces them. */
const checkpoints = new CheckpointStore();

/** The result of {@linkcode tryBreakpoint}, once it is needed. */
let hasBreakpoints: boolean | undefined;

/** Prepares this thread for tracing. */
export function tracedGuests(
  pace: Pace,
  { core, folder, usesCheckpoints }: TracerOptions = {},
  onExec?: TraceSettings["onExec"],
): Guests {
  const directory = folder ?? createRunFolder();
  const hasCheckpoints = usesCheckpoints && ++searchRuns > PLAIN_RUNS;
  const realStartMs = Date.now();
  const outsideFiles = new OutsideFiles(directory, realStartMs);
  const outputs = new OutputPipes();
  const forks = new Forks();
  const { cwd, env: folderEnv } = nodeWorkplaceIn(directory);
  const settings = {
    pace,
    outputs,
    forks,
    outsideFiles,
    isOfRun: (path: string) => differsBetweenRuns(path, directory),
    checkpoints: hasCheckpoints ? checkpoints : undefined,
    cwd,
    env: variablesFor({ ...process.env, ...folderEnv }, { ...pace, directory }),
    realStartMs,
    onExec,
    hasBreakpoints: () => hasBreakpoints ??= tryBreakpoint(),
  };
  const unpin = pinToCore(core);
  const stopTicks = startTicks();
  return {
    cwd,
    create: (program, host) => {
      const { file, args = [], probe, reports } = program;
      const programEnv = { ...settings.env, ...program.env };
      const env = probe?.variables(programEnv) ?? programEnv;
      const log = (bytes: Uint8Array) =>
        host.log(maskFolderName(bytes, directory));
      return new TracedProgram(
        [file, ...args],
        { ...host, log },
        { ...settings, env, reports, favoursMain: program.favoursMain },
      );
    },
    findLeftoverFile: () => outsideFiles.findLeftover(),
    close() {
      for (const path of outsideFiles.written) {
        checkpoints.discardReadersOf(path);
      }
      stopTicks();
      unpin();
      outputs.close();
      forks.close();
      removeRunFolder(directory);
    },
  };
}

/**
 * Traces a trivial program. Returns the system call that the kernel refuses, if
 * any.
 */
export function findRefusedCall(): string | undefined {
  const pidfd = syscall("pidfd_open", process.pid);
  const copy = syscall("pidfd_getfd", pidfd, pidfd);
  for (const fd of [pidfd, copy]) libc.close(fd);
  if (copy < 0) return "pidfd_getfd";
  try {
    startShell();
    return undefined;
  } catch (error) {
    if (error instanceof Refused) return error.message;
    throw error;
  }
}

/**
 * Whether a hardware breakpoint stops a thread. Some machines refuse to set
 * one, and others ignore it.
 */
export function tryBreakpoint(): boolean {
  let triggers = false;
  startShell((thread) => {
    thread.loadRegisters();
    thread.setBreakpoints([thread.get(REGISTERS.instruction)]);
    thread.resume();
    const status = thread.waitFully();
    triggers = eventOf(status) === 0 && signalOf(status) === SIGNAL.SIGTRAP;
  });
  return triggers;
}

/** Traces a trivial program up to its first instruction. */
function startShell(onExec?: TraceSettings["onExec"]): void {
  const pace = { busyMs: 0, interleaves: false };
  const guests = tracedGuests(pace, {}, onExec);
  let guest;
  try {
    guest = guests.create(
      { file: "/bin/sh", args: ["-c", ":"] },
      {
        clock: new NodeClock(0),
        processId: firstProcessId(0, 0),
        variant: drawVariant(0, 0, false),
        random: (purpose) => new Random(0, purpose),
        output() {},
        log() {},
        refused() {},
        exited() {},
      },
    );
    guest.run(0);
  } finally {
    guest?.kill();
    guests.close();
  }
}
