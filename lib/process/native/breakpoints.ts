/** Hardware breakpoints, which stop a thread just before it takes a lock. They change no code. */
import type { Random } from "../../util/random.ts";
import { type Executable, loadedEntry } from "./executable.ts";
import type { Tracee } from "./tracee.ts";
import { DEBUG_REGISTERS, REGISTERS } from "./x86_64.ts";

/** The breakpoints of a process end after this many stops, so that a busy lock doesn't slow a run down. */
const MAX_HITS = 500;

/** The breakpoints of one process. Each of its threads needs them in its own registers. */
export class Breakpoints {
  readonly #addresses: readonly number[];
  readonly #armed = new WeakSet<Tracee>();
  /** The number of stops so far. */
  hits = 0;

  constructor(addresses: readonly number[]) {
    this.#addresses = addresses;
  }

  /** Lets the seed choose among the locks of a process that has just started its program. */
  static atLocks(
    pid: number,
    { entry, lockSites }: Executable,
    random: Random,
  ): Breakpoints | undefined {
    const groups = lockSites.map((group) => random.shuffle(group));
    const inTurn = Array.from(
      { length: DEBUG_REGISTERS.count },
      (_, i) => groups.flatMap((group) => group[i] ?? []),
    ).flat().slice(0, DEBUG_REGISTERS.count);
    if (inTurn.length === 0) return undefined;
    const offset = loadedEntry(pid) - entry;
    return new Breakpoints(inTurn.map((address) => address + offset));
  }

  /** Prepares a thread that is about to run. Without debug registers, that has no effect. */
  arm(thread: Tracee): void {
    if (this.hits >= MAX_HITS) {
      if (this.#armed.delete(thread)) thread.setBreakpoints([]);
    } else if (!this.#armed.has(thread)) {
      this.#armed.add(thread);
      thread.setBreakpoints(this.#addresses);
    }
  }

  /** Whether a thread has got its SIGTRAP from one of them. */
  hasStopped(thread: Tracee): boolean {
    thread.loadRegisters();
    const address = thread.get(REGISTERS.instruction);
    if (!this.#addresses.includes(address)) return false;
    this.hits++;
    return true;
  }
}
