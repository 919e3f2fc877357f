/** The pipes of a node. */
import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import type { GuestHost } from "../../../../lib/tools/process/guest.ts";
import { MachineError } from "../../../../lib/tools/process/machine.ts";
import { Forks, hangUp } from "../../../../lib/tools/process/native/forks.ts";
import {
  openPipe,
  OutputPipes,
} from "../../../../lib/tools/process/native/pipes.ts";
import { Streams } from "../../../../lib/tools/process/native/streams.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { Kernel, NONBLOCK } from "../../../support/process/fake_kernel.ts";

function open(kernel: Kernel) {
  const chunks: string[] = [];
  const host = {
    output: (bytes: Uint8Array) => void chunks.push(`out ${bytes.length}`),
    log: (bytes: Uint8Array) => void chunks.push(`err ${bytes.length}`),
  };
  const outputs = new OutputPipes();
  const streams = new Streams(host as GuestHost, outputs);
  const ends = streams.programEnds.map((fd) => kernel.ours.get(fd)!);
  const [stdin, stdout, stderr] = ends.map(({ file }) => file);
  return {
    streams,
    outputs,
    chunks,
    ends,
    stdin: stdin!,
    stdout: stdout!,
    stderr: stderr!,
  };
}

Deno.test("streams: the pipes have fixed sizes, and only Gyre's ends stop blocking once the shell is ready", () => {
  using kernel = new Kernel();
  const { streams, outputs, ends, stdin, stdout } = open(kernel);
  const { read } = kernel.libc;
  const flagsAtRead: number[] = [];
  kernel.ours.get(outputs.ends[0])!.flags = NONBLOCK; // from an earlier node
  kernel.libc.read = (fd, ...rest) =>
    flagsAtRead.push(kernel.ours.get(fd)!.flags) < 3
      ? kernel.fail(4)
      : read(fd, ...rest);
  stdout.add("\nx");
  for (const fd of streams.programEnds) kernel.libc.close(fd);
  streams.awaitShell();
  streams.stopBlocking();
  streams.releaseShell();
  assertEquals(
    [flagsAtRead, `${stdout.bytes}`, `${stdin.bytes}`],
    [[0, 0, 0], "x", "\n"],
  );
  assertEquals(ends.map(({ file, flags }) => [file.capacity, flags]), [
    [4096, 0],
    [262_144, 1],
    [262_144, 1],
  ]);
  assertEquals([...kernel.ours.values()].map(({ flags }) => flags), [
    NONBLOCK,
    NONBLOCK,
    NONBLOCK,
  ]);
  streams.close();
  outputs.close();
  assertEquals(kernel.ours.size, 0);
});

Deno.test("streams: input follows as the program reads, and its end comes last", () => {
  using kernel = new Kernel();
  const { streams, stdin } = open(kernel);
  assertEquals(streams.fillInput(), false);
  streams.write(Buffer.from("a"));
  assertEquals([streams.moveBytes(), `${stdin.take()}`], [true, "a"]);
  streams.write(Buffer.from("b".repeat(4096) + "c"));
  streams.write(Buffer.from("d"));
  streams.endInput();
  assertEquals(
    [streams.fillInput(), streams.fillInput(), stdin.take().length, kernel.log],
    [true, false, 4096, []],
  );
  assertEquals(
    [streams.fillInput(), `${stdin.take()}`, kernel.log],
    [true, "cd", ["await hang-up"]],
  );
  assertEquals(streams.fillInput(), false);
  streams.close(); // the kernel rejects a second close
});

Deno.test("streams: all output is passed on, and a thread may go on only if a pipe may have been full", () => {
  using kernel = new Kernel();
  const { streams, chunks, stdout, stderr } = open(kernel);
  const move = (out: number, err: number) => {
    stdout.add("x".repeat(out));
    stderr.add("x".repeat(err));
    return [streams.moveBytes(), ...chunks.splice(0)];
  };
  assertEquals(
    [move(0, 0), move(4095, 1), move(0, 4096)],
    [[false], [false, "out 4095", "err 1"], [true, "err 4096"]],
  );
  assertEquals(move(65_537, 0), [true, "out 65536", "out 1"]);
  streams.endInput();
  assertEquals(move(0, 0), [true]);
});

Deno.test("pipes: a lack of buffers or descriptors is explained", () => {
  using kernel = new Kernel();
  kernel.libc.fcntl = () => -1;
  assertThrows(
    () => new OutputPipes(),
    MachineError,
    "fs.pipe-user-pages-soft",
  );
  assertEquals(kernel.ours.size, 0);
  kernel.libc.pipe2 = () => kernel.fail(24);
  assertThrows(openPipe, MachineError, "raise ulimit -n");
  kernel.libc.pipe2 = () => kernel.fail(23);
  assertThrows(openPipe, MachineError, "can't open a pipe: error 23");
});

Deno.test("forks: Gyre waits for a pipe's other writers, but for at most 5 s", () => {
  using kernel = new Kernel();
  using clock = stopClock();
  const forks = new Forks();
  forks.awaitExecs();
  forks.awaitExecs();
  forks.close();
  assertEquals([kernel.takeLog().length, kernel.ours.size], [2, 0]);
  kernel.libc.poll = () => (clock.skip(1000), kernel.log.push("poll"), 0);
  hangUp(openPipe().write);
  assertEquals([kernel.log.length, kernel.ours.size], [5, 1]);
});
