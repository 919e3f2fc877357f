/**
 * Emulates the processor's own sources of time and randomness. Reading the time
 * stamp counter faults in a traced process. The random instructions, `rdrand`
 * and `rdseed`, are patched so that they fault too.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { readProc } from "./libc.ts";
import { viewOf } from "./linux.ts";
import { randomBytes, type Thread } from "./tasks.ts";
import {
  emulateInstruction,
  FAULT_OPCODE,
  findRandomInstructions,
  MAX_EMULATED_LENGTH,
  RANDOM_OPCODE,
  REGISTERS,
} from "./x86_64.ts";

/**
 * A line of `/proc/PID/maps` with code from a file: its start, its end, and its
 * offset, device and inode.
 */
const CODE_MAPPING = /^(\w+)-(\w+) r-xp (\w+ \S+ [1-9]\d*) /gm;
/**
 * The offsets of random instructions in each part of a file. Searching a large
 * program takes a while.
 */
const offsetsByPart = new Map<string, readonly number[]>();

/**
 * Makes the random instructions in a process's code fault.
 *
 * @param start The address of the only mapping to change. The default is all
 * mappings.
 */
export function patchRandomInstructions(thread: Thread, start?: number): void {
  const maps = readProc(`${thread.tid}/maps`);
  for (const [, fromHex, toHex, part] of maps.matchAll(CODE_MAPPING)) {
    const from = Number(`0x${fromHex}`);
    if (start !== undefined && from !== start) continue;
    const size = Number(`0x${toHex}`) - from;
    const offsets = getOrInsert(
      offsetsByPart,
      `${part} ${size}`,
      () => findRandomInstructions(thread.read(from, size)),
    );
    for (const offset of offsets) {
      // A new file may have got the inode of an old one.
      const code = thread.read(from + offset, RANDOM_OPCODE.length);
      if (code.every((byte, i) => byte === RANDOM_OPCODE[i])) {
        thread.patch(from + offset, FAULT_OPCODE);
      }
    }
  }
}

/**
 * Performs the instruction at which a thread has faulted. Returns `false` if
 * the fault is real.
 */
export function emulateFaulting(thread: Thread): boolean {
  const { node } = thread;
  thread.loadRegisters();
  const address = thread.get(REGISTERS.instruction);
  const code = thread.read(address, MAX_EMULATED_LENGTH);
  const isEmulated = emulateInstruction(code, thread.registers, {
    ticks: () => BigInt(node.clock.read()),
    random: () => viewOf(randomBytes(node, 8)).getBigUint64(0),
  });
  if (isEmulated) thread.storeRegisters();
  return isEmulated;
}
