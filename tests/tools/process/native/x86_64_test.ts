import { Buffer } from "node:buffer";
import { assertEquals } from "@std/assert";
import {
  emulateInstruction,
  findRandomInstructions,
  REGISTERS,
} from "../../../../lib/tools/process/native/x86_64.ts";

const code = (hex: string) => Buffer.from(hex.replaceAll(" ", ""), "hex");

Deno.test("rdrand and rdseed are told from the same bytes in other instructions", () => {
  const real = ["0fc7f0 7205", "0fc7f8 89442404 0f42c2", "0fc7f1 0f92c0"];
  for (const hex of real) {
    assertEquals(findRandomInstructions(code(`90 ${hex}`)), [1], hex);
  }
  const call = "e8 0fc7f5ff 4889c7";
  const compareAndExchange = "0fc70f 7205";
  assertEquals(findRandomInstructions(code(call + compareAndExchange)), []);
});

Deno.test("a faulting random instruction fills its register, and reports success", () => {
  const registers = new DataView(new ArrayBuffer(REGISTERS.size));
  const sources = { ticks: () => 0n, random: () => 0x1122334455667788n };
  const get = (at: number) => registers.getBigUint64(at, true);
  const [r9, rax, flags] = [64, 80, 144];
  emulateInstruction(code("490f0bf1"), registers, sources);
  emulateInstruction(code("0f0bf8"), registers, sources);
  assertEquals(emulateInstruction(code("0f0b90"), registers, sources), false);
  assertEquals(
    [r9, rax, flags, REGISTERS.instruction].map(get),
    [0x1122334455667788n, 0x55667788n, 1n, 7n],
  );
});

Deno.test("the time stamp counter is split over two registers, and rdtscp reports core 0", () => {
  const emulate = (hex: string) => {
    const registers = new DataView(new ArrayBuffer(REGISTERS.size));
    registers.setUint8(88, 7);
    assertEquals(
      emulateInstruction(code(hex), registers, {
        ticks: () => 0x500000006n,
        random: () => 0n,
      }),
      true,
    );
    return [80, 96, 88, REGISTERS.instruction].map((at) =>
      Number(registers.getBigUint64(at, true))
    );
  };
  assertEquals(
    [emulate("0f3190"), emulate("0f01f990")],
    [[6, 5, 7, 2], [6, 5, 0, 3]],
  );
});

Deno.test("a random instruction can fill any register, also with 16 bits, and keeps the other flags", () => {
  const offsets = Array.from({ length: 16 }, (_, number) => {
    const bytes = Buffer.alloc(REGISTERS.size);
    bytes.writeUint16LE(0xad4, 144);
    const hex = `664${number >> 3}0f0bf${number & 7}`;
    emulateInstruction(code(hex), new DataView(bytes.buffer), {
      ticks: () => 0n,
      random: () => 0x11227788n,
    });
    assertEquals(bytes.readUint16LE(144), 0x201);
    return bytes.indexOf(code("88770000"));
  });
  assertEquals(offsets, [
    80,
    88,
    96,
    40,
    152,
    32,
    104,
    112,
    72,
    64,
    56,
    48,
    24,
    16,
    8,
    0,
  ]);
});

Deno.test("every random instruction is found, also with the longest test of its success", () => {
  assertEquals(
    findRandomInstructions(code("0fc7f0 4889442408 480f42c2 0fc7f0 7305")),
    [0, 12],
  );
});
