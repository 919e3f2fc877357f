/** Processes that exist only in memory. */
import type { ChildProcess, SpawnOptions } from "node:child_process";
import { EventEmitter } from "node:events";
import { PassThrough } from "node:stream";
import { system } from "../../../lib/tools/system/system.ts";
import { replaced } from "../replaced.ts";

export class FakeProcess extends EventEmitter {
  pid: number | undefined = 4242;
  readonly stdin = new PassThrough();
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  #hasEnded = false;

  constructor(readonly command: string[], readonly options: SpawnOptions) {
    super();
  }

  end(code: number | null, signal: string | null = null) {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.stdout.end();
    this.stderr.end();
    this.emit("exit", code, signal);
  }
}

/** Replaces all programs that Gyre starts, until the result is disposed of. */
export function fakeProcesses(onStart: (child: FakeProcess) => void) {
  return replaced(system, {
    spawn(file, args, options) {
      const child = new FakeProcess([file, ...args], options);
      onStart(child);
      return { child: child as unknown as ChildProcess, streams: child };
    },
    treeOf: (child) => ({
      signal: (name) => (child as unknown as FakeProcess).end(null, name),
      programs: () => [],
      release() {},
    }),
  });
}
