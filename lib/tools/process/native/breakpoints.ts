/**
 * Hardware breakpoints, which stop a thread just before it takes a lock. They
 * change no code.
 */
import type { Random } from "../../../util/random.ts";
import type { LockSites } from "../../languages/runtime.ts";
import type { LockPlace } from "../lock_experiment.ts";
import { type Executable, loadedEntry } from "./executable.ts";
import { readStack } from "./stack.ts";
import type { Tracee } from "./tracee.ts";
import { DEBUG_REGISTERS, REGISTERS } from "./x86_64.ts";

/**
 * The breakpoints of a process end after this many stops, so that a busy lock
 * doesn't slow a run down.
 */
const MAX_HITS = 500;

/**
 * The breakpoints of one process. Each of its threads needs them in its own
 * registers.
 */
export class Breakpoints {
  readonly executable: Executable;
  /** The distance from an address in the file to the one in memory. */
  readonly #offset: number;
  readonly #addresses: readonly number[];
  readonly #armed = new WeakSet<Tracee>();
  /** The number of stops so far. */
  hits = 0;

  /**
   * @param pid A process that has just started its program.
   * @param fileAddresses The locks' addresses in the program's file.
   */
  constructor(
    pid: number,
    executable: Executable,
    fileAddresses: readonly number[],
  ) {
    this.executable = executable;
    this.#offset = loadedEntry(pid) - executable.entry;
    this.#addresses = fileAddresses.map((address) => address + this.#offset);
  }

  /**
   * Sets the breakpoints in a thread that is about to run, or clears them after
   * {@linkcode MAX_HITS} stops. On a machine without debug registers, it has no
   * effect.
   */
  update(thread: Tracee): void {
    if (this.hits >= MAX_HITS) {
      const wasArmed = this.#armed.delete(thread);
      if (wasArmed) thread.setBreakpoints([]);
    } else if (!this.#armed.has(thread)) {
      this.#armed.add(thread);
      thread.setBreakpoints(this.#addresses);
    }
  }

  /**
   * Counts a thread's SIGTRAP if it came from one of the breakpoints, and
   * returns whether it did.
   */
  recordHit(thread: Tracee): boolean {
    thread.loadRegisters();
    const address = thread.get(REGISTERS.instruction);
    if (!this.#addresses.includes(address)) return false;
    this.hits++;
    return true;
  }

  /**
   * Returns the lock and the stack of a thread that has stopped at a
   * breakpoint.
   */
  lockPlaceOf(thread: Tracee): LockPlace {
    const { path: file, lockSites } = this.executable;
    const stack = readStack(thread, this.executable, this.#offset);
    const [lockAddress] = stack;
    const index = lockSites.flat().findIndex((address) =>
      address === lockAddress
    );
    return { file, site: index, stack };
  }
}

/**
 * Draws the address of one lock for each debug register, taking from each group
 * of locks in turn.
 */
export function drawLockAddresses(
  lockSites: LockSites,
  random: Random,
): number[] {
  const groups = lockSites.map((group) => random.shuffle(group));
  const addresses: number[] = [];
  for (let round = 0; round < DEBUG_REGISTERS.count; round++) {
    addresses.push(...groups.flatMap((group) => group[round] ?? []));
  }
  return addresses.slice(0, DEBUG_REGISTERS.count);
}
