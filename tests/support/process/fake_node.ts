/** A traced node on the fake kernel. */
import { Buffer } from "node:buffer";
import type { Refusal } from "../../../lib/tools/process/machine.ts";
import { handleCall } from "../../../lib/tools/process/native/calls/handlers.ts";
import {
  type Executable,
  executableOf,
} from "../../../lib/tools/process/native/executable.ts";
import { Forks } from "../../../lib/tools/process/native/forks.ts";
import { ints, longs } from "../../../lib/tools/process/native/linux.ts";
import type { After, Wait } from "../../../lib/tools/process/native/outcome.ts";
import {
  Tasks,
  type Thread,
  type TracedNode,
} from "../../../lib/tools/process/native/tasks.ts";
import { Timers } from "../../../lib/tools/process/native/timers.ts";
import type { CallName } from "../../../lib/tools/process/native/x86_64.ts";
import { NodeClock } from "../../../lib/tools/process/node_clock.ts";
import { Random } from "../../../lib/util/random.ts";
import { Kernel, PID, type Script, STOP, type Task } from "./fake_kernel.ts";

/** The monotonic clock at the start, and the wall clock in seconds. */
export const START_NS = 1000e9;
export const WALL_S = 1_700_000_000;
/** The id that the first process sees. */
export const ID = 5_000_001;
export const VARIANT = { generation: 0, number: 0, interleaves: false };
/** Addresses in the node's memory. */
export const [A, B, C, D] = [0x1000, 0x2000, 0x3000, 0x4000];
export const [CODE_AT, STACK_AT] = [0x10000, 0x20000];

export class FakeNode extends Kernel {
  refusals: Refusal[] = [];
  clock = new NodeClock(WALL_S * 1000);
  tasks = new Tasks(ID);
  node: TracedNode = {
    calls: 0,
    clock: this.clock,
    tasks: this.tasks,
    timers: new Timers(),
    forks: new Forks(),
    streamInodes: [],
    order: new Random(1, "order"),
    variant: VARIANT,
    entropy: new Random(1, "entropy"),
    realStartMs: 50_000,
    refused: (refusal) => this.refusals.push(refusal),
  };
  main = this.tasks.addProcess(PID, this.node);
  #firstFds = this.ours.size;
  #lastTid = PID;

  /** The number of descriptors that Gyre has opened since the start, and not closed. */
  get copies() {
    return this.ours.size - this.#firstFds;
  }

  addThread(process = this.main.process): Thread {
    this.task(++this.#lastTid);
    return this.tasks.addThread(this.#lastTid, this.node, process);
  }

  addChild(): Thread {
    this.task(++this.#lastTid);
    return this.tasks.addProcess(this.#lastTid, this.node, this.main.process);
  }

  /** Stops a thread before a system call. */
  enter(thread: Thread, name: CallName | number, ...args: number[]) {
    this.task(thread.tid).enter(name, ...args);
    thread.loadRegisters();
  }

  callIn(thread: Thread, name: CallName, ...args: number[]) {
    this.enter(thread, name, ...args);
    return handleCall(thread);
  }

  call(name: CallName, ...args: number[]) {
    return this.callIn(this.main, name, ...args);
  }

  /** Makes a call that must wait. */
  wait(name: CallName, ...args: number[]): Wait {
    const outcome = this.call(name, ...args);
    if (typeof outcome === "object") return outcome;
    throw new Error(`${name} doesn't wait: ${outcome}`);
  }

  /** Makes a call whose result Gyre changes. */
  after(name: CallName, ...args: number[]): After {
    return this.call(name, ...args) as After;
  }
}

/** Returns the bytes that a node with seed 1 draws first. */
export function firstRandomBytes(length: number) {
  const random = new Random(1, "entropy");
  return Buffer.from(Array.from({ length }, () => random.int(256)));
}

let lastProgram = 0;

/** Makes `/proc` show a new program in a process. Its code starts at `CODE_AT`. */
export function mapProgram(
  kernel: Kernel,
  pid: number,
  name = "node",
  bytes: string | Uint8Array = "",
) {
  const file = `08:01 ${++lastProgram}   /bin/${name}`;
  kernel.proc[`${pid}/maps`] = [
    `0000f000-00010000 r--p 00000000 ${file}`,
    `00010000-00011000 r-xp 00001000 ${file}`,
    `0001f000-00021000 rw-p 00000000 00:00 0   [stack]\n`,
  ].join("\n");
  kernel.proc[`${pid}/exe`] = bytes;
  kernel.proc[`${pid}/auxv`] = longs(6, 9, 9, CODE_AT, 0, 0);
}

/** Like `mapProgram`, for a program with certain facts. */
export function installProgram(
  kernel: Kernel,
  pid: number,
  facts: Partial<Executable> = {},
) {
  mapProgram(kernel, pid);
  return Object.assign(executableOf(pid), { entry: CODE_AT }, facts);
}

/** The stops of a thread that starts a 64-bit program. */
export function* exec(task: Task): Script {
  yield STOP.exec;
  task.set("cs", 0x33);
  task.set("rip", CODE_AT);
  task.set("rsp", STACK_AT);
  yield STOP.callEnded;
}

/** Returns a program whose section ".text" starts at `start`, with some functions in it. */
export function elfFile(
  start: number,
  hex: string,
  functions: [start: number, size: number][] = [],
) {
  const names = Buffer.from("\0.text\0.symtab\0.data\0");
  const symbols = functions.map(([at, size]) =>
    Buffer.concat([ints(0, 0x12), longs(at, size)])
  );
  const sections = [
    { name: 0, address: 0, bytes: names },
    {
      name: 1,
      address: start,
      bytes: Buffer.from(hex.replaceAll(" ", ""), "hex"),
    },
    { name: 7, address: 0, bytes: Buffer.concat(symbols) },
    { name: 15, address: 0x900, bytes: Buffer.alloc(16) },
  ];
  const header = Buffer.alloc(64);
  header.write("\x7fELF");
  header.set(longs(start, 0, 64), 24);
  header[60] = sections.length;
  let end = 64 * (1 + sections.length);
  const headers = sections.map(({ name, address, bytes }) => {
    end += bytes.length;
    return longs(name, 0, address, end - bytes.length, bytes.length, 0, 0, 0);
  });
  return Buffer.concat([
    header,
    ...headers,
    ...sections.map(({ bytes }) => bytes),
  ]);
}

/** Returns the text of `/proc/PID/stat`. Half of the CPU time is the user's. */
export function statLine(state: string, cpuMs: number) {
  return `100 (a) b) ${state} 1 2 3 4 5 6 7 8 9 10 ${cpuMs / 20} ${
    cpuMs / 20
  } 13 14`;
}
