import process from "node:process";
import { assertEquals } from "@std/assert";
import { Vdso } from "../../../../lib/tools/process/native/vdso.ts";
import { NodeClock } from "../../../../lib/tools/process/node_clock.ts";
import { Kernel } from "../../../support/process/fake_kernel.ts";

Deno.test("vDSO: a thread gets the clock, and its readings move it", () => {
  using kernel = new Kernel();
  const clock = new NodeClock(5e6);
  const vdso = new Vdso(clock);
  vdso.publish();
  assertEquals(
    [...new BigInt64Array(kernel.mapped.buffer, 4096, 3)],
    [1000e9, 4000e9, 200].map(BigInt),
  );
  kernel.mapped.writeBigInt64LE(7n, 4096);
  vdso.collect();
  assertEquals([clock.ns, vdso.path], [7, `/proc/${process.pid}/fd/100`]);
  vdso.close();
  assertEquals([kernel.log, kernel.ours.size], [["munmap 2 8192"], 0]);
});

Deno.test("vDSO: a loader finds the function by its name and version", () => {
  using kernel = new Kernel();
  const vdso = new Vdso(new NodeClock(0));
  const image = kernel.mapped;
  const list = (at: number, size: number, length: number) =>
    Array.from(
      { length },
      (_, i) => image.readUintLE(at + size * i, Math.min(size, 6)),
    );
  assertEquals(image.toString("latin1", 0, 8), "\x7fELF\x02\x01\x01\0");
  assertEquals(
    [list(16, 2, 3), list(32, 8, 1), list(52, 2, 4)],
    [[3, 62, 1], [64], [64, 56, 2, 64]],
  );
  assertEquals(
    [list(64, 4, 2), list(72, 8, 6)],
    [[1, 5], [0, 0, 0, 4096, 4096, 8]],
  );
  assertEquals(list(120, 4, 2), [2, 4]);
  const [dynamicAt, , , dynamicSize] = list(128, 8, 4);
  const words = list(dynamicAt!, 8, dynamicSize! / 8);
  const entry = (tag: number) =>
    words[words.findIndex((word, i) => i % 2 === 0 && word === tag) + 1]!;
  const name = (at: number) =>
    image.toString(
      "latin1",
      entry(5) + image.readUint32LE(at),
      entry(5) + entry(10),
    ).split("\0")[0];
  const [symbol, version] = [entry(6) + entry(11), entry(0x6ffffffc)];
  assertEquals(
    [list(entry(4), 4, 5), list(entry(0x6ffffff0), 2, 2)],
    [[1, 2, 1, 0, 0], [0, 2]],
  );
  assertEquals(
    [name(symbol), list(symbol + 4, 2, 2)],
    ["__vdso_clock_gettime", [0x12, 1]],
  );
  assertEquals(
    [list(version, 2, 4), list(version + 8, 4, 3), name(version + 20)],
    [[1, 0, 2, 1], [0x3ae75f6, 20, 0], "LINUX_2.6"],
  );

  // Each instruction that uses a variable refers to it from its own end.
  const code = image.readUint32LE(symbol + 8);
  const target = (at: number, end: number) =>
    code + end + image.readInt32LE(code + at);
  assertEquals(
    [target(2, 6), target(19, 27), target(30, 34), target(46, 50)],
    [4112, 4096, 4096, 4104],
  );
  assertEquals(
    image.toString("hex", code, code + 70),
    "ff0d8a0d00007908b8e40000000f05c3488105650d0000f1030000488b055e0d000085ff740583ff057507480305560d000031d2b900ca9a3b48f7f14889064889560831c0c3",
  );
  assertEquals(image.readInt32LE(code + 23), 1009);
  vdso.setReadingNs(1);
  assertEquals(image.readInt32LE(code + 23), 1);
});
