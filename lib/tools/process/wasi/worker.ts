/** The main module of a thread that runs WebAssembly programs, one after another. */
import { parentPort, workerData } from "node:worker_threads";
import { Unsupported } from "../guest.ts";
import { Channel, type Launch, TRAPPED, Turn, Value } from "./channel.ts";
import { Disk } from "./disk.ts";
import { replacesNative } from "./host_calls.ts";
import { Killed, Scheduler } from "./scheduler.ts";
import { EndlessYield } from "./streams.ts";
import { runProgram } from "./system_calls.ts";

const channel = new Channel(workerData);
const scheduler = new Scheduler(channel);
const encoder = new TextEncoder();
let disk: Disk;

parentPort!.on("message", async (launch: Launch) => {
  // Loading the observers would slow down the start of every thread.
  const observe = launch.observed &&
    (await import("./observation.ts")).observe.bind(null, launch.observed);
  channel.waitWhile(Turn.idle);
  if (!channel.values[Value.keepsFiles]) {
    disk = new Disk(replacesNative(launch.module));
  }
  try {
    channel.values[Value.exitCode] = runProgram(
      launch,
      scheduler,
      disk,
      observe,
    );
  } catch (error) {
    if (error instanceof Unsupported) {
      channel.values[Value.keptYielding] = Number(
        error instanceof EndlessYield,
      );
      channel.unsupported.write(encoder.encode(error.message));
    } else if (!(error instanceof Killed)) reportTrap(error);
  }
  channel.pass(Turn.idle);
});
channel.pass(Turn.idle);
parentPort!.postMessage("ready");

/** Logs the error with the program's part of its stack. */
function reportTrap(error: unknown): void {
  const frames = (error as Error).stack?.match(/^ +at .*wasm:\/\/.*$/gm) ?? [];
  const lines = ["", String(error), ...frames, ""];
  channel.stderr.write(encoder.encode(lines.join("\n")));
  channel.values[Value.exitCode] = TRAPPED;
}
