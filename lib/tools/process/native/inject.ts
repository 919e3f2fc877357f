/** Makes a stopped thread perform system calls for Gyre. */
import { SIGNAL } from "./linux.ts";
import { Refused } from "./spawn.ts";
import { eventOf, hasEnded, signalOf, type Tracee } from "./tracee.ts";
import {
  CALL_AND_TRAP,
  type CallName,
  PAGE_SIZE,
  REGISTERS,
  SYSCALL,
} from "./x86_64.ts";

/** An argument of a system call. Bytes are passed by their address. */
type Argument = number | Uint8Array;

/**
 * Makes the thread perform a system call, and returns the result. Only one argument
 * may be bytes.
 *
 * @throws {Refused} The call has failed.
 */
export type Inject = (call: CallName, ...args: readonly Argument[]) => number;

/**
 * Lets a thread make system calls, and then restores its code, stack and registers.
 * Its registers must be loaded.
 *
 * @param makeCalls Also gets the address to which the bytes of an argument are copied.
 */
export function withInjectedCalls<T>(
  thread: Tracee,
  makeCalls: (inject: Inject, spareAddress: number) => T,
): T {
  const saved = thread.copyRegisters();
  const start = thread.get(REGISTERS.instruction);
  const code = thread.read(start, CALL_AND_TRAP.length);
  const spareAddress = thread.get(REGISTERS.stack) - PAGE_SIZE;
  const spareBytes = thread.read(spareAddress, PAGE_SIZE);
  thread.patch(start, CALL_AND_TRAP);
  const result = makeCalls((call, ...args) => {
    thread.set(REGISTERS.instruction, start);
    // The register for the result also takes the number of the call.
    thread.set(REGISTERS.result, SYSCALL[call]);
    REGISTERS.arguments.forEach((at, i) => {
      const argument = args[i] ?? 0;
      const isNumber = typeof argument === "number";
      if (!isNumber) thread.write(spareAddress, argument);
      thread.set(at, isNumber ? argument : spareAddress);
    });
    thread.storeRegisters();
    runToTrap(thread);
    thread.loadRegisters();
    const returned = thread.get(REGISTERS.result);
    if (returned < 0) throw new Refused(call);
    return returned;
  }, spareAddress);
  thread.write(spareAddress, spareBytes); // the arguments differ between runs
  thread.patch(start, code);
  thread.restoreRegisters(saved);
  return result;
}

function runToTrap(thread: Tracee): void {
  for (;;) {
    thread.resume();
    const status = thread.waitFully();
    if (hasEnded(status)) throw new Error("it was killed while it started");
    if (eventOf(status) !== 0) continue;
    if (signalOf(status) === SIGNAL.SIGTRAP) return;
    thread.signal = signalOf(status);
  }
}
