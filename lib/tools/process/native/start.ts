/**
 * Starts a node's first process, and plays its prelude. The process is a copy of a
 * checkpoint if an earlier run has left one, and otherwise a shell that starts the program.
 */
import { canonical } from "../../../util/canonical.ts";
import type { GuestHost } from "../guest.ts";
import type { Checkpoint } from "./checkpoint.ts";
import { libc } from "./libc.ts";
import { closeOnError } from "./pipes.ts";
import { Prelude } from "./prelude.ts";
import { recordPrelude } from "./record_prelude.ts";
import { seize, spawn } from "./spawn.ts";
import type { Stepper } from "./stepper.ts";
import type { Streams } from "./streams.ts";
import type { Thread } from "./tasks.ts";
import type { TraceSettings } from "./trace_settings.ts";
import type { Vdso } from "./vdso.ts";

/** The clocks of two preludes are this far apart, in ns, because some programs take the time for an id. */
const CLOCK_DISTANCE_NS = 37_003;
/** Each generation shifts those clocks by this much, in ns. */
const CLOCK_SHIFT_NS = 7919;

/** The parts of a node that exist before its process. */
interface Parts {
  streams: Streams;
  vdso: Vdso;
}

/** The start of one node. */
export class Start {
  /** The id of the node's first process in the kernel. */
  readonly pid: number;
  readonly #parts: Parts;
  readonly #settings: TraceSettings;
  /** The node's clock at the beginning of its prelude. */
  readonly #preludeNs: number;
  /** The key of the checkpoint, if this start may use or leave one. */
  readonly #key: string | undefined;
  readonly #checkpoint: Checkpoint | undefined;

  /** @throws {Error} The program can't be started, or tracing is refused. The parts are then closed. */
  constructor(
    argv: readonly string[],
    { clock, variant }: GuestHost,
    settings: TraceSettings,
    parts: Parts,
  ) {
    const { env, cwd, checkpoints, reports, favoursMain } = settings;
    this.#parts = parts;
    this.#settings = settings;
    const shiftNs = variant.generation * CLOCK_SHIFT_NS % CLOCK_DISTANCE_NS;
    this.#preludeNs = clock.ns + variant.number * CLOCK_DISTANCE_NS + shiftNs;
    // A later start, such as a restart, hardly ever has the same clock again.
    if (checkpoints && clock.sliceUs === 0 && !reports && !favoursMain) {
      const wallOffset = String(clock.wallOffsetNs);
      this.#key = canonical([argv, env, cwd, variant, wallOffset]);
      this.#checkpoint = checkpoints.find(variant.generation, this.#key);
    }
    try {
      this.pid = this.#createProcess(argv);
    } catch (error) {
      parts.streams.close();
      parts.vdso.close();
      throw error;
    }
  }

  #createProcess(argv: readonly string[]): number {
    const { env, cwd } = this.#settings;
    const { streams, vdso } = this.#parts;
    const fds = streams.programEnds;
    const checkpoint = this.#checkpoint;
    const pid = closeOnError(
      fds,
      () =>
        checkpoint?.restore({ cwd, fds, vdsoPath: vdso.path }) ??
          spawn({ argv, env, cwd, fds }),
    );
    for (const fd of fds) libc.close(fd);
    if (!checkpoint) {
      streams.awaitShell();
      seize(pid);
    }
    streams.stopBlocking();
    return pid;
  }

  /** Plays the prelude, in the node's first turn. */
  play(thread: Thread, stepper: Stepper): void {
    const { streams, vdso } = this.#parts;
    const { clock } = thread.node;
    const turnNs = clock.ns;
    clock.ns = this.#preludeNs;
    const prelude = new Prelude({ thread, stepper, vdso });
    if (this.#checkpoint) {
      prelude.continueFrom(this.#checkpoint.state);
    } else {
      // The shell is not stopped: it goes on to `execve`.
      streams.releaseShell();
      stepper.finishStep(thread);
      this.#record(prelude, stepper);
    }
    prelude.finish();
    stepper.endPrelude();
    clock.ns = Math.max(clock.ns, turnNs);
  }

  /** Leaves a checkpoint for later runs if the store wants one. */
  #record(prelude: Prelude, stepper: Stepper): void {
    const { checkpoints, isOfRun } = this.#settings;
    if (this.#key === undefined) return;
    checkpoints?.add(this.#key, () => recordPrelude(prelude, stepper, isOfRun));
  }
}
