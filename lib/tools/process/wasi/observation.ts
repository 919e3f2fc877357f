/** Records the writes of a WebAssembly program, on its own thread. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { programFile, runtimeOf } from "../../languages/runtimes.ts";
import type { Memory } from "../../languages/shared/observer.ts";
import { Recorder } from "../recorder.ts";
import type { Launch } from "./channel.ts";
import type { WASI } from "./shim.ts";

const STDOUT = 1;

/** Replaces `fd_write` among a program's system calls. Returns a function that writes the report. */
export function observe(
  { path, reports }: NonNullable<Launch["observed"]>,
  calls: WASI["wasiImport"],
  system: WASI,
): () => void {
  const runtime = runtimeOf(programFile(path, () => readFileSync(path)));
  // The buffer is replaced whenever the memory grows.
  const bytes = () => system.inst.exports.memory.buffer;
  const memoryOf = (): Memory => ({
    start: 0,
    end: bytes().byteLength,
    read: (address, length) =>
      Buffer.from(bytes().slice(address, address + length)),
    word: (address) =>
      Number(new DataView(bytes()).getBigUint64(address, true)),
  });
  const write = calls["fd_write"]!;
  let memory: Memory | undefined;
  let recorder: Recorder | undefined;
  calls["fd_write"] = (...args: [number, number, number, number]) => {
    const [fd, buffers, count] = args;
    if (fd !== STDOUT) return write(...args);
    if (memory === undefined) {
      memory = memoryOf();
      recorder = Recorder.of(runtime, path, memory);
    }
    for (let i = 0; i < count; i++) {
      const span = memory.read(buffers + 8 * i, 8);
      recorder?.add(
        { args },
        memory.read(span.readUint32LE(0), span.readUint32LE(4)).toString(),
      );
    }
    return write(...args);
  };
  return () => recorder?.save(join(reports, "module.json"));
}
