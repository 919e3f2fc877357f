/**
 * Functions that several languages share for parsing stacks and exceptions in a
 * node's log.
 */
import type { Crash, Frame } from "../runtime.ts";

/** Gyre adds this line to the log of a WebAssembly program, after the last of its stacks. */
export const END_OF_STACKS =
  "gyre: made a system call fail on purpose, to get the stacks above";

/** Returns the user's innermost frame, and the frame that it has called. */
export function findInnermostOwnFrame<T extends Frame>(
  frames: readonly T[],
): [own: T | undefined, called: T | undefined] {
  const at = frames.findIndex(({ isOwn }) => isOwn);
  if (at === -1) return [undefined, undefined];
  return [frames[at], frames[at - 1]];
}

/** Returns the frames that have a line, as the places of a crash. */
export function placesOf(frames: readonly Frame[]): Crash["places"] {
  return frames.filter(({ line }) => line !== undefined)
    .map((frame) => ({ ...frame, text: `${frame.file}:${frame.line}` }));
}

/**
 * Finds the exceptions in a log that have at least one source location.
 *
 * @param placesAround Returns the places of an exception. It gets the lines up
 * to the neighbouring exceptions: those above, the nearest first, and those
 * below.
 * @param isHeading Whether a line is the first line of an exception.
 */
export function findExceptions(
  log: readonly string[],
  placesAround: (above: string[], below: string[]) => Crash["places"],
  isHeading: (line: string, at: number) => boolean = isException,
): Crash[] {
  const headings = log.flatMap((line, at) =>
    isHeading(line, at) ? { at, text: line.trim() } : []
  );
  const crashes = headings.map(({ at, text }, i): Crash => {
    const above = log.slice(headings[i - 1]?.at, at).reverse();
    const below = log.slice(at + 1, headings[i + 1]?.at);
    const places = placesAround(above, below);
    // A wrapper such as ExecutionException says less than its root cause.
    const causeAt = below.findLastIndex((line) =>
      line.startsWith("Caused by: ")
    );
    if (causeAt === -1) return { at, text, places };
    const causePlaces = placesAround([], below.slice(causeAt + 1));
    return {
      at,
      text: `${text}. ${below[causeAt]}`,
      places: [...causePlaces, ...places],
      depth: causePlaces.length,
    };
  });
  return crashes.filter(({ places }) => places.length > 0);
}

/** Whether a line may be the first one of an exception, in most languages. */
export function isException(line: string): boolean {
  return /^(?!\s|Caused by).*(Error|Exception|Uncaught)\b/.test(line);
}
