/**
 * A traced thread: its registers, its memory, and its stops. Only the thread
 * that started it may use it.
 */
import { errno, libc, readMemory, scratch, writeMemory } from "./libc.ts";
import { ERRNO, getLong, PTRACE, setLong, SIGNAL, viewOf } from "./linux.ts";
import { DEBUG_REGISTERS, REGISTERS } from "./x86_64.ts";

/** Makes `waitpid` report threads as well as processes. */
const ALL_TASKS = 0x40000000;
/** Makes `waitpid` return at once. */
const NO_HANG = 1;
/** The signal of a stop at the end of a system call. */
export const CALL_ENDED: number = SIGNAL.SIGTRAP | 0x80;
/** The event of a stop by {@linkcode Tracee.interrupt}, or by SIGCONT. */
export const INTERRUPTED = 128;

/**
 * The result of `waitpid`. Its low byte is 0x7f for a stop. The next byte has
 * the stop's signal or the exit code, and the byte above has the ptrace event.
 */
export type Status = number;
export const hasEnded = (status: Status): boolean => (status & 0xff) !== 0x7f;
export const eventOf = (status: Status): number => status >> 16;
export const signalOf = (status: Status): number => status >> 8 & 0xff;
/** Returns the signal that has ended a thread, or 0 if it has exited. */
export const fatalSignalOf = (status: Status): number => status & 0x7f;
export const exitCodeOf = (status: Status): number => status >> 8;

/** The position of an argument of a system call. */
export type Position = 0 | 1 | 2 | 3 | 4 | 5;

/** The phases of a system call, by their numbers in the kernel. */
const CALL_PHASES = [undefined, "start", "end"] as const;

/** The memory in which `waitpid` leaves its result. */
const statusCell = new Int32Array(new ArrayBuffer(4));
const scratchView = viewOf(scratch);

/**
 * A thread that is stopped, except between {@linkcode Tracee.resume} and its
 * next status.
 */
export class Tracee {
  /** The thread's id in the kernel. */
  readonly tid: number;
  readonly #registers = new Uint8Array(new ArrayBuffer(REGISTERS.size));
  /** The thread's registers, as last loaded. */
  readonly registers: DataView = viewOf(this.#registers);

  /** The signal that the thread takes when it continues, or 0 for none. */
  signal = 0;

  constructor(tid: number) {
    this.tid = tid;
  }

  loadRegisters(): void {
    libc.ptraceInto(PTRACE.GETREGS, this.tid, 0n, this.#registers);
  }

  storeRegisters(): void {
    libc.ptraceInto(PTRACE.SETREGS, this.tid, 0n, this.#registers);
  }

  /** Returns the registers as last loaded, for {@linkcode Tracee.restoreRegisters}. */
  copyRegisters(): Uint8Array {
    return this.#registers.slice();
  }

  restoreRegisters(copy: Uint8Array): void {
    this.#registers.set(copy);
    this.storeRegisters();
  }

  /** Tells apart the two stops of a system call that "any call" causes. */
  callPhase(): "start" | "end" | undefined {
    // Only the first byte of `struct ptrace_syscall_info` is needed.
    libc.ptraceInto(PTRACE.GET_SYSCALL_INFO, this.tid, 1n, scratch);
    return CALL_PHASES[scratchView.getUint8(0)];
  }

  get(register: number): number {
    return getLong(this.registers, register);
  }

  set(register: number, value: number): void {
    setLong(this.registers, register, value);
  }

  /** Returns a 32-bit argument of the thread's system call. */
  int(position: Position): number {
    return this.registers.getInt32(REGISTERS.arguments[position], true);
  }

  /**
   * Returns an address or a size among the arguments of the thread's system
   * call.
   */
  long(position: Position): number {
    return this.get(REGISTERS.arguments[position]);
  }

  /** Returns the 64-bit integer at an address in the thread's memory. */
  wordAt(address: number): number {
    return getLong(this.peek(address, 8), 0);
  }

  /**
   * Returns up to 64 KiB of the thread's memory, which is valid until the next
   * access. Bytes that can't be read are 0.
   */
  peek(address: number, length: number): DataView {
    const count = readMemory(this.tid, address, length);
    if (count < length) scratch.fill(0, Math.max(0, count), length);
    return scratchView;
  }

  /** Returns a copy of the thread's memory. Bytes that can't be read are 0. */
  read(address: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let at = 0; at < length; at += scratch.length) {
      const size = Math.min(scratch.length, length - at);
      this.peek(address + at, size);
      bytes.set(scratch.subarray(0, size), at);
    }
    return bytes;
  }

  /** Writes up to 64 KiB to the thread's memory, unless the address is 0. */
  write(address: number, bytes: Uint8Array): void {
    if (address === 0) return;
    scratch.set(bytes);
    writeMemory(this.tid, address, bytes.length);
  }

  /** Replaces up to 8 bytes of the thread's code, which is read-only. */
  patch(address: number, code: Uint8Array): void {
    const word = this.read(address, 8);
    word.set(code);
    const value = viewOf(word).getBigInt64(0, true);
    libc.ptrace(PTRACE.POKETEXT, this.tid, BigInt(address), value);
  }

  /**
   * Makes the thread stop with SIGTRAP before the instructions at some
   * addresses, and no others.
   */
  setBreakpoints(addresses: readonly number[]): void {
    const set = (at: number, value: number) =>
      libc.ptrace(PTRACE.POKEUSER, this.tid, BigInt(at), BigInt(value));
    let enabled = 0;
    for (const [i, address] of addresses.entries()) {
      set(DEBUG_REGISTERS.addresses + 8 * i, address);
      enabled |= 1 << (2 * i); // bit 2i enables breakpoint i
    }
    set(DEBUG_REGISTERS.control, enabled);
  }

  /**
   * Lets the thread run to its next stop.
   *
   * @param signal The signal that it takes first, or 0.
   * @param until With "any call", it also stops at the start and the end of
   * every system call.
   */
  resume(signal = 0, until: "next stop" | "any call" = "next stop"): void {
    const request = until === "any call" ? PTRACE.SYSCALL : PTRACE.CONT;
    libc.ptrace(request, this.tid, 0n, BigInt(signal));
  }

  /** Lets the thread run one instruction. It then stops with SIGTRAP. */
  singleStep(): void {
    libc.ptrace(PTRACE.SINGLESTEP, this.tid, 0n, 0n);
  }

  /**
   * Stops the thread in a system call that blocks. The call starts again when
   * it continues.
   */
  interrupt(): void {
    libc.ptrace(PTRACE.INTERRUPT, this.tid, 0n, 0n);
  }

  /**
   * Waits until the thread stops or ends. Returns `undefined` if a signal to
   * this process came first.
   */
  tryWait(): Status | undefined {
    if (libc.waitpid(this.tid, statusCell, ALL_TASKS) > 0) return lastStatus();
    // The engine's own calls can overwrite EINTR before it is read. The only
    // other error is ECHILD.
    if (errno() !== ERRNO.ECHILD) return undefined;
    throw new Error(
      `can't wait for thread ${this.tid}: it is no child of Gyre`,
    );
  }

  /** Waits for a stop or an end that is certain to come. */
  waitFully(): Status {
    for (;;) {
      const result = this.tryWait();
      if (result !== undefined) return result;
    }
  }

  /** Collects the thread if it has ended, without waiting. */
  tryCollect(): boolean {
    return libc.waitpid(this.tid, statusCell, ALL_TASKS | NO_HANG) > 0 &&
      hasEnded(lastStatus());
  }
}

function lastStatus(): Status {
  return statusCell[0]!;
}
