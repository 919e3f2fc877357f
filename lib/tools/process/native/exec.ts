/** Prepares a process after `execve`, before its first instruction. */
import { Unsupported } from "../guest.ts";
import { patchRandomInstructions } from "./instructions.ts";
import { cString } from "./libc.ts";
import { AT_FDCWD, longs, MAP_SHARED, OPEN, PROT, SIGNAL } from "./linux.ts";
import { Refused } from "./spawn.ts";
import { randomBytes, type Thread } from "./tasks.ts";
import { eventOf, hasEnded, signalOf } from "./tracee.ts";
import { VDSO_SIZE } from "./vdso.ts";
import {
  CALL_AND_TRAP,
  type CallName,
  is64Bit,
  PAGE_SIZE,
  REGISTERS,
  SYSCALL,
  TRAP_COUNTER,
} from "./x86_64.ts";

const PR_SET_NO_NEW_PRIVS = 38;
/**
 * The arguments of `seccomp` that add a filter, without the slow mitigations of
 * speculative execution.
 */
const ADD_FILTER = [1, 4];
/**
 * This entry of the auxiliary vector points to random bytes, which seed Go's
 * maps and scheduler.
 */
const AT_RANDOM = 25;
const RANDOM_BYTES = 16;
/** This entry has the address of the vDSO. */
const AT_SYSINFO_EHDR = 33;
const WORD_SIZE = 8;
/**
 * The size of `struct sock_fprog`, which has the length and the address of a
 * filter.
 */
const FILTER_HEADER_SIZE = 16;
const FILTER_INSTRUCTION_SIZE = 8;

/** Makes the traced thread perform a system call, and returns the result. */
type Inject = (call: CallName, ...args: readonly number[]) => number;

/**
 * Gives a process the node's clock and random numbers.
 *
 * @param filter The seccomp filter, for the node's first process. Later
 * processes inherit it.
 * @throws {Refused | Unsupported}
 */
export function prepareProcess(
  thread: Thread,
  vdsoPath: string,
  filter?: Uint8Array,
): void {
  thread.resume(0, "any call");
  thread.waitFully(); // the end of execve
  thread.loadRegisters();
  if (!is64Bit(thread.registers)) throw new Unsupported("is a 32-bit program");
  const stack = thread.get(REGISTERS.stack);
  const spareAddress = stack - PAGE_SIZE; // unused memory for the arguments of the calls
  const vdso = withInjectedCalls(thread, (inject) => {
    const address = mapVdso(thread, inject, spareAddress, vdsoPath);
    if (filter !== undefined) addFilter(thread, inject, spareAddress, filter);
    return address;
  });
  thread.write(spareAddress, new Uint8Array(PAGE_SIZE)); // the path differs between runs
  replaceAuxiliaryValues(thread, stack, vdso);
  patchRandomInstructions(thread);
}

function mapVdso(
  thread: Thread,
  inject: Inject,
  spareAddress: number,
  path: string,
): number {
  thread.write(spareAddress, cString(path));
  const fd = inject("openat", AT_FDCWD, spareAddress, OPEN.RDWR);
  const access = PROT.READ | PROT.WRITE | PROT.EXEC;
  const address = inject("mmap", 0, VDSO_SIZE, access, MAP_SHARED, fd);
  inject("close", fd);
  return address;
}

/** Installs the filter, and makes reading the time stamp counter fault. */
function addFilter(
  thread: Thread,
  inject: Inject,
  spareAddress: number,
  filter: Uint8Array,
): void {
  const filterAddress = spareAddress + FILTER_HEADER_SIZE;
  thread.write(
    spareAddress,
    longs(filter.length / FILTER_INSTRUCTION_SIZE, filterAddress),
  );
  thread.write(filterAddress, filter);
  inject("prctl", PR_SET_NO_NEW_PRIVS, 1);
  inject("prctl", ...TRAP_COUNTER);
  inject("seccomp", ...ADD_FILTER, spareAddress);
}

/**
 * Lets a thread make system calls, and then restores its code and registers.
 */
function withInjectedCalls<T>(
  thread: Thread,
  makeCalls: (inject: Inject) => T,
): T {
  const registers = new Uint8Array(thread.registers.buffer);
  const saved = registers.slice();
  const start = thread.get(REGISTERS.instruction);
  const code = thread.read(start, CALL_AND_TRAP.length);
  thread.patch(start, CALL_AND_TRAP);
  const result = makeCalls((call, ...args) => {
    thread.set(REGISTERS.instruction, start);
    // The register for the result also takes the number of the call.
    thread.set(REGISTERS.result, SYSCALL[call]);
    REGISTERS.arguments.forEach((at, i) => thread.set(at, args[i] ?? 0));
    thread.storeRegisters();
    runToTrap(thread);
    thread.loadRegisters();
    const returned = thread.get(REGISTERS.result);
    if (returned < 0) throw new Refused(call);
    return returned;
  });
  thread.patch(start, code);
  registers.set(saved);
  thread.storeRegisters();
  return result;
}

function runToTrap(thread: Thread): void {
  for (;;) {
    thread.resume();
    const status = thread.waitFully();
    if (hasEnded(status)) throw new Error("it was killed while it started");
    if (eventOf(status) !== 0) continue;
    if (signalOf(status) === SIGNAL.SIGTRAP) return;
    thread.signal = signalOf(status);
  }
}

/**
 * Points the auxiliary vector to Gyre's vDSO, and replaces its random bytes.
 * The stack starts with the number of arguments, the arguments, the environment
 * and then that vector.
 */
function replaceAuxiliaryValues(
  thread: Thread,
  stack: number,
  vdso: number,
): void {
  const argumentCount = thread.wordAt(stack);
  // Skip the count, the arguments and their final null, and then the
  // environment and its null.
  let at = stack + WORD_SIZE * (argumentCount + 2);
  while (thread.wordAt(at) !== 0) at += WORD_SIZE;
  for (at += WORD_SIZE; thread.wordAt(at) !== 0; at += 2 * WORD_SIZE) {
    const type = thread.wordAt(at);
    const valueAddress = at + WORD_SIZE;
    if (type === AT_SYSINFO_EHDR) thread.write(valueAddress, longs(vdso));
    if (type === AT_RANDOM) {
      const bytes = randomBytes(thread.node, RANDOM_BYTES);
      thread.write(thread.wordAt(valueAddress), bytes);
    }
  }
}
