/** Records the writes and the line counts of a WebAssembly program, on its own thread. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { programFile, runtimeOf } from "../../languages/runtimes.ts";
import type { Memory } from "../../languages/shared/observer.ts";
import { Recorder } from "../recorder.ts";
import { callNamed, type Calls } from "./calls.ts";
import { type Launch, Value } from "./channel.ts";
import type { Scheduler } from "./scheduler.ts";
import type { WASI } from "./shim.ts";

const STDOUT = 1;
/** The layout of WASI's `ciovec`, which describes one buffer of a write. */
const IOVEC = { bytes: 8, address: 0, length: 4 };

/**
 * Replaces `fd_write` and `proc_exit` among a program's system calls. Returns a function that
 * writes the report.
 */
export function observe(
  { path, reports }: NonNullable<Launch["observed"]>,
  calls: Calls,
  system: WASI,
  scheduler: Scheduler,
): () => void {
  const runtime = runtimeOf(programFile(path, () => readFileSync(path)));
  const write = callNamed(calls, "fd_write");
  // The program has no memory yet, so this waits for the first write, pause or exit.
  let started: { memory: Memory; recorder: Recorder | undefined } | undefined;
  const start = () => {
    const memory = memoryOf(system);
    return { memory, recorder: Recorder.of(runtime, path, memory) };
  };
  const sliceUs = () => scheduler.channel.get(Value.sliceUs);
  scheduler.onPause = () => (started ??= start()).recorder?.sample(sliceUs());
  calls["fd_write"] = (...args: [number, number, number, number]) => {
    const [fd, buffersAddress, count] = args;
    if (fd !== STDOUT) return write(...args);
    started ??= start();
    const { memory, recorder } = started;
    for (let i = 0; i < count; i++) {
      const buffer = memory.read(buffersAddress + IOVEC.bytes * i, IOVEC.bytes);
      const address = buffer.readUint32LE(IOVEC.address);
      const length = buffer.readUint32LE(IOVEC.length);
      recorder?.add({ args }, memory.read(address, length).toString());
    }
    return write(...args);
  };
  const exit = callNamed(calls, "proc_exit");
  calls["proc_exit"] = (code: number) => {
    (started ??= start()).recorder?.addExit();
    return exit(code);
  };
  return () => {
    scheduler.onPause = undefined;
    started?.recorder?.save(join(reports, "module.json"), sliceUs());
  };
}

function memoryOf(system: WASI): Memory {
  // The buffer is replaced whenever the memory grows.
  const bytes = () => system.inst.exports.memory.buffer;
  return {
    start: 0,
    get end(): number {
      return bytes().byteLength;
    },
    read: (address, length) =>
      Buffer.from(bytes().slice(address, address + length)),
    word: (address) =>
      Number(new DataView(bytes()).getBigUint64(address, true)),
  };
}
