/** Runs the Linux programs of one test under `ptrace`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { Random } from "../../util/random.ts";
import type { Guests } from "../guest.ts";
import type { Pace } from "../machine.ts";
import { NodeClock } from "../node_clock.ts";
import { pinToCore } from "./affinity.ts";
import { HANDLED } from "./calls/handlers.ts";
import { environmentIn } from "./environment.ts";
import { filterFor } from "./filter.ts";
import { libc, syscall } from "./libc.ts";
import { OutputPipes } from "./pipes.ts";
import { Refused } from "./spawn.ts";
import { TracedProgram } from "./traced_program.ts";
import { startTicks } from "./watchdog.ts";

/**
 * Prepares this thread for tracing.
 *
 * @param core The position of the core to use.
 */
export function tracedGuests(pace: Pace, core?: number): Guests {
  const outputs = new OutputPipes();
  const directory = mkdtempSync(join(tmpdir(), "gyre-nodes-"));
  const settings = {
    pace,
    outputs,
    ...environmentIn(directory, pace),
    filter: filterFor(HANDLED, pace.interleaves),
    realStartMs: Date.now(),
  };
  const unpin = pinToCore(core);
  const stopTicks = startTicks();
  return {
    create: ({ file, args = [] }, host) =>
      new TracedProgram([file, ...args], host, settings),
    close() {
      stopTicks();
      unpin();
      outputs.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Traces a trivial program. Returns the system call that the kernel refuses, if any. */
export function findRefusedCall(): string | undefined {
  const pidfd = syscall("pidfd_open", process.pid);
  const copy = syscall("pidfd_getfd", pidfd, pidfd);
  for (const fd of [pidfd, copy]) libc.close(fd);
  if (copy < 0) return "pidfd_getfd";
  const guests = tracedGuests({ busyMs: 0, interleaves: false });
  let guest;
  try {
    guest = guests.create({ file: "/bin/sh", args: ["-c", ":"] }, {
      clock: new NodeClock(0),
      index: 0,
      random: (purpose) => new Random(0, purpose),
      output() {},
      log() {},
      refused() {},
      exited() {},
    });
    guest.run(1);
    return undefined;
  } catch (error) {
    if (error instanceof Refused) return error.message;
    throw error;
  } finally {
    guest?.kill();
    guests.close();
  }
}
