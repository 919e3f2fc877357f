/**
 * Records the stack behind each write to stdout of a traced, compiled program,
 * by reading the program's memory. It also follows the line counters. The reports
 * let Gyre show the source line that sent each message.
 */
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Memory, Registers } from "../../languages/shared/observer.ts";
import type { NodeClock } from "../node_clock.ts";
import { Recorder } from "../recorder.ts";
import { awaitRoom } from "./calls/transfers.ts";
import { executableOf } from "./executable.ts";
import { readProc } from "./libc.ts";
import { EVENT, STDOUT } from "./linux.ts";
import type { Thread } from "./tasks.ts";
import {
  eventOf,
  hasEnded,
  INTERRUPTED,
  type Status,
  Tracee,
} from "./tracee.ts";
import { REGISTERS, SYSCALL } from "./x86_64.ts";

/** Records the writes of all processes of one node. */
export class Observation {
  readonly #folder: string;
  readonly #clock: NodeClock;
  /**
   * The recorder of each process, by its pid. It is `undefined` if the program's
   * stacks can't be read, or its report has been saved.
   */
  readonly #recorders = new Map<number, Recorder | undefined>();
  #hasEnded = false;

  /** @param folder The folder for the reports. */
  constructor(folder: string, clock: NodeClock) {
    this.#clock = clock;
    this.#folder = folder;
  }

  /**
   * Handles a thread's stop: records a write to stdout, or saves the report if
   * the process exits. Returns whether the thread is about to write to stdout.
   */
  recordStop(thread: Thread, status: Status): boolean {
    if (hasEnded(status)) return false;
    const { pid } = thread.process;
    const event = eventOf(status);
    // After `execve`, the process runs another program, with other addresses.
    if (event === EVENT.EXEC) this.#recorders.delete(pid);
    if (event === INTERRUPTED && wasBlockedOnStdout(thread)) {
      // The thread will repeat the write.
      this.#recorders.get(pid)?.undo();
    }
    const isAtCall = event === EVENT.SECCOMP;
    if (!isAtCall) return false;
    thread.loadRegisters();
    const call = thread.get(REGISTERS.call);
    // A process may exit before the test ends, as Go does after a deadlock.
    if (call === SYSCALL.exit_group) this.#recordExit(thread);
    if (!writesStdout(thread)) return false;
    this.#recordWrite(thread);
    return true;
  }

  /** Records the call `write(fd, address, length)` at which a thread stands. */
  #recordWrite(thread: Thread): void {
    const recorder = this.#recorderOf(thread.process.pid);
    if (recorder === undefined) return;
    const address = thread.long(1);
    const length = thread.long(2);
    recorder.add(
      registersOf(thread),
      bytesAt(thread, address, length).toString(),
    );
  }

  #recordExit(thread: Thread): void {
    const { pid } = thread.process;
    this.#recorderOf(pid)?.addExit(registersOf(thread));
    this.#save(pid);
  }

  /**
   * Starts to record a process that has not written yet, so that its early lines
   * get their times. The process must have been loaded.
   */
  include(pid: number): void {
    this.#recorderOf(pid);
  }

  /** Reads the line counters, at the end of a slice. */
  sample(): void {
    for (const recorder of this.#recorders.values()) {
      recorder?.sample(this.#clock.sliceUs);
    }
  }

  #recorderOf(pid: number): Recorder | undefined {
    if (this.#hasEnded) return undefined;
    return getOrInsert(this.#recorders, pid, () => openRecorder(pid));
  }

  /** Saves the remaining reports. Nothing is saved after the first call. */
  end(): void {
    for (const pid of this.#recorders.keys()) this.#save(pid);
    this.#hasEnded = true;
  }

  #save(pid: number): void {
    if (this.#hasEnded) return;
    const path = join(this.#folder, `${pid}.json`);
    this.#recorders.get(pid)?.save(path, this.#clock.sliceUs);
    // A new recorder would replace the report.
    this.#recorders.set(pid, undefined);
  }
}

/** Whether a thread was interrupted in a write to a full stdout. */
function wasBlockedOnStdout(thread: Thread): boolean {
  return awaitRoom(thread) !== undefined && thread.int(0) === STDOUT;
}

function registersOf(thread: Thread): Registers {
  return {
    instruction: thread.get(REGISTERS.instruction),
    stack: thread.get(REGISTERS.stack),
  };
}

function openRecorder(pid: number): Recorder | undefined {
  const { runtime, path } = executableOf(pid);
  return Recorder.of(runtime, `/proc/${pid}/exe`, memoryOf(pid, path));
}

/**
 * Gives access to a process's memory. Its bounds are those of the program at
 * `path`.
 */
function memoryOf(pid: number, path: string): Memory {
  const tracee = new Tracee(pid);
  // Each line starts with a range of addresses, such as "00400000-004a2000".
  // `parseInt` ignores the text after the second address.
  const bounds = readProc(`${pid}/maps`).split("\n")
    .filter((line) => line.endsWith(path))
    .flatMap((line) => line.split("-", 2))
    .map((hex) => parseInt(hex, 16));
  return {
    start: Math.min(...bounds),
    end: Math.max(...bounds),
    read: (address, length) => bytesAt(tracee, address, length),
    word: (address) => tracee.wordAt(address),
  };
}

function bytesAt(tracee: Tracee, address: number, length: number): Buffer {
  return Buffer.from(tracee.read(address, length).buffer);
}

/**
 * Whether a thread stands before a write to stdout. Its registers must be
 * loaded.
 */
export function writesStdout(thread: Thread): boolean {
  return thread.get(REGISTERS.call) === SYSCALL.write &&
    thread.int(0) === STDOUT;
}
