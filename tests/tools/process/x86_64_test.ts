import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import {
  emulateInstruction,
  findRandomInstructions,
  REGISTERS,
} from "../../../lib/tools/process/native/x86_64.ts";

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
