/**
 * The main module of a thread that runs WebAssembly programs, one after
 * another.
 */
import { parentPort, workerData } from "node:worker_threads";
import { stackOf } from "../../../util/describe_error.ts";
import { Unsupported } from "../guest.ts";
import { Channel, type Launch, TRAPPED, Turn, Value } from "./channel.ts";
import { Disk } from "./disk.ts";
import { replacesNative } from "./host_calls.ts";
import { Killed, Scheduler } from "./scheduler.ts";
import { EndlessYield } from "./streams.ts";
import { type Observe, runProgram } from "./system_calls.ts";

/**
 * A frame of the program, such as "    at main
 * (wasm://wasm/1f2e:wasm-function[3]:0x4a)".
 */
const WASM_FRAME = /^ +at .*wasm:\/\/.*$/gm;

const channel = new Channel(workerData);
const scheduler = new Scheduler(channel);
const encoder = new TextEncoder();
let disk: Disk;

if (parentPort === null) throw new Error("this module must run in a worker");
parentPort.on("message", run);
channel.pass(Turn.idle);
parentPort.postMessage("ready");

async function run(launch: Launch): Promise<void> {
  const observe = launch.observed
    ? await loadObserver(launch.observed)
    : undefined;
  channel.waitWhile(Turn.idle);
  if (!channel.is(Value.keepsFiles)) {
    disk = new Disk({ copiesHost: replacesNative(launch.module) });
  }
  try {
    channel.set(Value.exitCode, runProgram(launch, scheduler, disk, observe));
  } catch (error) {
    if (error instanceof Unsupported) reportUnsupported(error);
    else if (!(error instanceof Killed)) reportTrap(error);
  }
  channel.pass(Turn.idle);
}

/** Loads the observers on demand, as they would slow down every thread's start. */
async function loadObserver(
  observed: NonNullable<Launch["observed"]>,
): Promise<Observe> {
  const { observe } = await import("./observation.ts");
  return (calls, system) => observe(observed, calls, system, scheduler);
}

function reportUnsupported(error: Unsupported): void {
  channel.set(Value.keptYielding, Number(error instanceof EndlessYield));
  channel.unsupported.write(encoder.encode(error.message));
}

/** Logs the error with the program's part of its stack. */
function reportTrap(error: unknown): void {
  const frames = stackOf(error)?.match(WASM_FRAME) ?? [];
  const lines = ["", String(error), ...frames, ""];
  channel.stderr.write(encoder.encode(lines.join("\n")));
  channel.set(Value.exitCode, TRAPPED);
}
