/** Finds the blocked threads in the stacks that a runtime has printed. */
import type { Frame, Wait } from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";

/** The stacks of a node. */
export interface Stacks {
  node: string;
  /** The runtime's word for a thread. */
  unit: string;
  /** The places at which threads are blocked. */
  waits: readonly Wait[];
  /**
   * The frames of the user's code in each thread that has any, innermost first.
   */
  threads: readonly (readonly Frame[])[];
  /**
   * Like `threads`, for the threads that were not waiting, if the runtime can
   * tell.
   */
  running?: Stacks["threads"] | undefined;
  /**
   * Like `threads`, for the threads that were waiting for another thread, if
   * the runtime can tell.
   */
  parked?: Stacks["threads"] | undefined;
  /** Whether further threads are missing in the dump. */
  isPartial: boolean;
  /** Whether the runtime has ended the node, because no thread could run. */
  isDeadlocked?: true;
}

/** Reads a runtime's dump. Returns `undefined` if the lines have none. */
export function parseStacks(
  node: string,
  lines: readonly string[],
): Stacks | undefined {
  const format = all("stacks")
    .find(({ heading }) => lines.some((line) => heading.test(line)));
  if (format === undefined) return undefined;
  const { unit, heading, framesOf, waitOf, isPartial, deadlock } = format;
  const starts = lines.flatMap((line, i) => heading.test(line) ? i : []);
  const threadDumps = starts.map((start, i) =>
    lines.slice(start, starts[i + 1])
  );
  const isDeadlocked = lines.some((line) => line === deadlock);
  const running = format.running?.(threadDumps);
  const parked = format.isParked
    ? threadDumps.filter(format.isParked)
    : undefined;
  const ownFrames = (dumps: string[][]) =>
    dumps.map((dump) => framesOf(dump).filter(({ isOwn }) => isOwn))
      .filter(({ length }) => length > 0);
  return {
    node,
    unit,
    waits: threadDumps.flatMap((dump) => waitOf(dump, isDeadlocked) ?? []),
    ...isDeadlocked && { isDeadlocked },
    threads: ownFrames(threadDumps),
    running: running ? ownFrames(running) : undefined,
    parked: parked ? ownFrames(parked) : undefined,
    isPartial: isPartial?.(lines) ?? false,
  };
}
