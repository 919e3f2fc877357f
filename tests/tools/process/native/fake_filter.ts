/** Runs a seccomp filter. */
import { Buffer } from "node:buffer";
import { ints, longs } from "../../../../lib/tools/process/native/linux.ts";
import {
  type CallName,
  SYSCALL,
} from "../../../../lib/tools/process/native/x86_64.ts";

/** Whether a filter stops a thread at a system call. */
export function stops(
  filter: Uint8Array,
  call: CallName,
  ...args: number[]
): boolean {
  const program = Buffer.from(filter);
  const data = Buffer.concat(
    [ints(SYSCALL[call], 0, 0, 0), longs(...args)],
    64,
  );
  let loaded = NaN;
  for (let at = 0;; at += 8) {
    const code = program.readUint16LE(at);
    const constant = program.readUint32LE(at + 4);
    if (code === 0x06 && constant === 0x7fff0000) return false;
    if (code === 0x06 && constant === 0x7ff00000) return true;
    if (code === 0x20) {
      loaded = data.readUint32LE(constant);
      continue;
    }
    const holds = {
      0x15: loaded === constant,
      0x25: loaded > constant,
      0x45: (loaded & constant) !== 0,
    }[code];
    if (holds === undefined) throw new Error(`unknown instruction ${code}`);
    at += 8 * program.readUint8(at + (holds ? 2 : 3));
  }
}
