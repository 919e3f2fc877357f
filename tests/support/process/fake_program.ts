/** A traced program on the fake kernel. */
import type { GuestHost } from "../../../lib/tools/process/guest.ts";
import type { Executable } from "../../../lib/tools/process/native/executable.ts";
import { Forks } from "../../../lib/tools/process/native/forks.ts";
import { OutsideFiles } from "../../../lib/tools/process/native/outside_files.ts";
import { OutputPipes } from "../../../lib/tools/process/native/pipes.ts";
import type { TraceSettings } from "../../../lib/tools/process/native/trace_settings.ts";
import { TracedProgram } from "../../../lib/tools/process/native/traced_program.ts";
import { NodeClock } from "../../../lib/tools/process/node_clock.ts";
import { Random } from "../../../lib/util/random.ts";
import { Kernel, PID, type Script, STOP, type Task } from "./fake_kernel.ts";
import { exec, ID, installProgram, VARIANT } from "./fake_node.ts";

/** The result of a run after which the program waits only for input. */
export const FOREVER = Infinity;

/** Returns a host that adds a guest's output and its exit to a list. */
export function hostFor(
  events: unknown[],
  clock = new NodeClock(0),
): GuestHost {
  const decoder = new TextDecoder();
  return {
    clock,
    processId: ID,
    variant: VARIANT,
    random: (purpose) => new Random(1, purpose),
    output: (bytes) => events.push(`stdout ${decoder.decode(bytes)}`),
    log: (bytes) => events.push(`stderr ${decoder.decode(bytes)}`),
    refused: (refusal) => events.push(refusal),
    exited: (exit) => events.push(exit),
  };
}

export class FakeProgram extends Kernel {
  /** Its output, its exit, and whatever its script adds. */
  events: unknown[] = [];
  clock = new NodeClock(0);
  program: TracedProgram;
  filter: Uint8Array | undefined;
  /** The purposes for which it has asked for random numbers. */
  purposes: string[] = [];

  constructor(
    script: (task: Task, node: FakeProgram) => Script,
    facts: Partial<Executable> = {},
    settings: Partial<TraceSettings> = {},
  ) {
    super();
    installProgram(this, PID, facts);
    this.task(PID).script = this.#runShell(script);
    this.onInjected = (name, [, , headerAt]) => {
      if (name !== "seccomp") return;
      const [count, at] = this.longs(headerAt!, 2);
      this.filter = Uint8Array.from(this.memory.subarray(at, at! + 8 * count!));
    };
    const random = (purpose: string) => {
      this.purposes.push(purpose);
      return new Random(1, purpose);
    };
    this.program = new TracedProgram(
      ["/bin/node"],
      { ...hostFor(this.events, this.clock), random },
      {
        env: {},
        cwd: "/",
        pace: { busyMs: 0, interleaves: false },
        outputs: new OutputPipes(),
        forks: new Forks(),
        outsideFiles: new OutsideFiles("/run", 0),
        isOfRun: () => false,
        realStartMs: 0,
        onExec: undefined,
        hasBreakpoints: () => true,
        ...settings,
      },
    );
  }

  run(calls = 256) {
    return this.program.run(calls);
  }

  /** Writes to stdout or stderr without a stop. */
  print(fd: 1 | 2, text: string) {
    this.theirs.get(fd)!.file.add(text);
  }

  /** Starts a thread or a process from a script. */
  *start(
    parent: Task,
    tid: number,
    flags: number,
    script: (task: Task) => Script,
  ): Script {
    const child = this.task(tid);
    child.script = (function* () {
      yield STOP.interrupted;
      return yield* script(child);
    })();
    parent.started = tid;
    parent.enter(56, flags);
    yield STOP.clone;
    yield STOP.callEnded;
  }

  *#runShell(script: (task: Task, node: FakeProgram) => Script): Script {
    if (`${this.theirs.get(0)!.file.take(1)}` !== "\n") {
      throw new Error("the shell still waits");
    }
    yield* exec(this.task(PID));
    return yield* script(this.task(PID), this);
  }
}
