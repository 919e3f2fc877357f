/** Wraps a process, so that a caller can change some of its methods. */
import type { NodeProcess } from "./machine.ts";

type Overrides = Partial<
  Pick<NodeProcess, "send" | "signal" | "dumpStacks" | "stop">
>;

/**
 * Returns a process that forwards everything except `overrides` to `process`.
 * The overrides don't see the calls that `process` makes to its own methods.
 */
export function delegateTo(
  process: NodeProcess,
  overrides: Overrides,
): NodeProcess {
  return {
    exited: process.exited,
    get log() {
      return process.log;
    },
    get unfinished() {
      return process.unfinished;
    },
    get needed() {
      return process.needed;
    },
    send: (...args) => process.send(...args),
    endInput: (...args) => process.endInput(...args),
    signal: (...args) => process.signal(...args),
    stop: (...args) => process.stop(...args),
    setClock: process.setClock?.bind(process),
    usage: process.usage?.bind(process),
    coverage: process.coverage?.bind(process),
    askProbe: process.askProbe?.bind(process),
    executables: process.executables?.bind(process),
    dumpStacks: process.dumpStacks?.bind(process),
    ...overrides,
    // With this type, the compiler also reports a missing optional member.
  } satisfies NodeProcess & Record<keyof NodeProcess, unknown>;
}
