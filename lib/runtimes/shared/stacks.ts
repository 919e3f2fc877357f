/** Helpers for the stacks and exceptions that runtimes print. */
import type { Crash, Frame } from "../runtime.ts";

/** Gyre adds this line to the log of a WebAssembly program, after the last of its stacks. */
export const END_OF_STACKS =
  "gyre: made a system call fail on purpose, to get the stacks above";
/** The first line of an exception, in most languages. */
const EXCEPTION = /^(\S.*)?\b(\w*(Error|Exception)|Uncaught)\b/;

/** Returns the user's innermost frame, and the frame that it has called. */
export function borderOf<T extends Frame>(
  frames: readonly T[],
): [own: T | undefined, called: T | undefined] {
  const at = frames.findIndex(({ isOwn }) => isOwn);
  return [frames[at], frames[at - 1]];
}

export function placesOf(frames: readonly Frame[]): Crash["places"] {
  return frames.filter(({ line }) => line !== undefined)
    .map(({ file, line, isOwn }) => ({ text: `${file}:${line}`, isOwn }));
}

/**
 * Finds the first line of a log that reports an error.
 *
 * @param placesAround Gets the lines above it, the nearest first, and those below it.
 */
export function findCrash(
  log: readonly string[],
  placesAround: (above: string[], below: string[]) => Crash["places"],
  heading: RegExp = EXCEPTION,
): Crash | undefined {
  // A line that ends with a colon only announces an exception in a thread.
  const at = log.findIndex((line) =>
    heading.test(line) && !/^Exception .*:$/.test(line)
  );
  if (at === -1) return undefined;
  const places = placesAround(log.slice(0, at).reverse(), log.slice(at + 1));
  return { at, text: log[at]!.trim(), places };
}
