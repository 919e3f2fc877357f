/** The line of a log that says why a program has ended. */
import { all } from "../runtimes/runtimes.ts";

/** Returns the first error in the last lines of a log with its place, or else the last line. */
export function firstError(lines: readonly string[]): string | undefined {
  return findError(lines) ??
    lines.findLast((line) => line.trim() !== "")?.trim();
}

/** Returns the first exception or panic in the last lines of a log, with its place. */
export function findError(lines: readonly string[]): string | undefined {
  const crashes = all("crashIn").flatMap((find) => find(lines) ?? [])
    .sort((a, b) => a.at - b.at);
  const [first] = crashes;
  // Several languages print the same first line, but only one can read the stack.
  const places = crashes.flatMap(({ at, places }) =>
    at === first!.at ? places : []
  );
  const place = places.find(({ isOwn }) => isOwn) ?? places[0];
  return place ? `${first!.text} (${place.text})` : first?.text;
}
