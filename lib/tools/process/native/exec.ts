/** Prepares a process after `execve`, before its first instruction. */
import { Buffer } from "node:buffer";
import type { Random } from "../../../util/random.ts";
import { Unsupported } from "../guest.ts";
import { randomOf } from "../start_variants.ts";
import { type Inject, withInjectedCalls } from "./inject.ts";
import { patchRandomInstructions } from "./instructions.ts";
import { cString } from "./libc.ts";
import { AT_FDCWD, longs, MAP_FIXED, MAP_SHARED, OPEN, PROT } from "./linux.ts";
import { randomBytes, type Thread } from "./tasks.ts";
import { VDSO_SIZE } from "./vdso.ts";
import { is64Bit, PAGE_SIZE, REGISTERS, TRAP_COUNTER } from "./x86_64.ts";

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
export const RANDOM_BYTES = 16;
/** This entry has the address of the vDSO. */
const AT_SYSINFO_EHDR = 33;
const WORD_SIZE = 8;
/**
 * The size of `struct sock_fprog`, which has the length and the address of a
 * filter.
 */
const FILTER_HEADER_SIZE = 16;
const FILTER_INSTRUCTION_SIZE = 8;
/** The largest gap before a process's heap, and before its mappings. */
const MAX_GAP_PAGES = 8192;
/** The flags of `mmap` for a gap: MAP_PRIVATE, MAP_ANONYMOUS and MAP_NORESERVE. */
const GAP_FLAGS = 0x4022;

/**
 * Gives a process the node's clock, addresses and random numbers.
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
  const vdso = withInjectedCalls(thread, (inject, spareAddress) => {
    const address = mapVdso(inject, vdsoPath);
    shiftAddresses(inject, randomOf(thread.node.variant, "addresses"));
    if (filter !== undefined) addFilter(inject, spareAddress, filter);
    return address;
  });
  thread.process.layout = {
    vdso,
    random: replaceAuxiliaryValues(thread, vdso),
  };
  patchRandomInstructions(thread);
}

/**
 * Maps Gyre's vDSO into a process, and returns its address.
 *
 * @param oldAddress The address of the vDSO that the new one replaces.
 */
export function mapVdso(inject: Inject, path: string, oldAddress = 0): number {
  const fd = inject("openat", AT_FDCWD, cString(path), OPEN.RDWR);
  const access = PROT.READ | PROT.WRITE | PROT.EXEC;
  const flags = oldAddress === 0 ? MAP_SHARED : MAP_SHARED | MAP_FIXED;
  const address = inject("mmap", oldAddress, VDSO_SIZE, access, flags, fd);
  inject("close", fd);
  return address;
}

/** Moves a process's heap and its later mappings, as the kernel would if it weren't told not to. */
function shiftAddresses(inject: Inject, random: Random): void {
  const drawGap = () => (1 + random.int(MAX_GAP_PAGES)) * PAGE_SIZE;
  inject("mmap", 0, drawGap(), 0, GAP_FLAGS, -1);
  inject("brk", inject("brk", 0) + drawGap());
}

/** Installs the filter, and makes reading the time stamp counter fault. */
function addFilter(
  inject: Inject,
  spareAddress: number,
  filter: Uint8Array,
): void {
  const header = longs(
    filter.length / FILTER_INSTRUCTION_SIZE,
    spareAddress + FILTER_HEADER_SIZE,
  );
  inject("prctl", PR_SET_NO_NEW_PRIVS, 1);
  inject("prctl", ...TRAP_COUNTER);
  inject("seccomp", ...ADD_FILTER, Buffer.concat([header, filter]));
}

/**
 * Points the auxiliary vector to Gyre's vDSO, and replaces its random bytes.
 * The stack starts with the number of arguments, the arguments, the environment
 * and then that vector.
 *
 * @returns The address of the random bytes.
 */
function replaceAuxiliaryValues(thread: Thread, vdso: number): number {
  const stack = thread.get(REGISTERS.stack);
  const argumentCount = thread.wordAt(stack);
  // Skip the count, the arguments and their final null, and then the
  // environment and its null.
  let at = stack + WORD_SIZE * (argumentCount + 2);
  while (thread.wordAt(at) !== 0) at += WORD_SIZE;
  let randomAddress = 0;
  for (at += WORD_SIZE; thread.wordAt(at) !== 0; at += 2 * WORD_SIZE) {
    const type = thread.wordAt(at);
    const valueAddress = at + WORD_SIZE;
    if (type === AT_SYSINFO_EHDR) thread.write(valueAddress, longs(vdso));
    if (type === AT_RANDOM) randomAddress = thread.wordAt(valueAddress);
  }
  thread.write(randomAddress, randomBytes(thread.node, RANDOM_BYTES));
  return randomAddress;
}
