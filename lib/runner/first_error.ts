/** The line of a log that says why a program has ended. */

/** The first line of a panic or exception, in the format of several languages. */
const ERROR =
  /^(panic: |fatal error: |thread '.*panicked at|(\S.*)?\b\w*(Error|Exception)\b)/;
/** Python prints this above an exception that ends a thread. */
const HEADING = /^Exception in thread .*:$/;
/** Rust prints the message below the place. */
const PLACE = /panicked at .*:$/;
/** The place of an error in the lines above it: Node.js, Python. */
const PLACE_ABOVE = /^(\S+:\d+)$|^ *File "(.*)", line (\d+)/;
/** The place of an error in the lines below it: JavaScript, Go. */
const PLACE_BELOW = /^\s+at .*?(file:\/\/[^()]*:\d+:\d+)\)?$|^\t(\S+\.go:\d+)/;

/** Code of a language or a library: the error's cause is in the program that calls it. */
const LIBRARY = /\/lib\/python|site-packages|\/go\/(src|pkg)\/|node_modules/;

/**
 * Finds the first error in the last lines of a log.
 *
 * @param lines The lines.
 * @returns The error and its place, or else the last line; `undefined` if there are none.
 */
export function firstError(lines: readonly string[]): string | undefined {
  return findError(lines) ??
    lines.findLast((line) => line.trim() !== "")?.trim();
}

/**
 * Finds the first exception or panic in the last lines of a log.
 *
 * @param lines The lines.
 * @returns The error and its place.
 */
export function findError(lines: readonly string[]): string | undefined {
  const at = lines.findIndex((line) => ERROR.test(line) && !HEADING.test(line));
  if (at === -1) return undefined;
  const line = lines[at]!.trim();
  if (PLACE.test(line)) return `${line} ${lines[at + 1] ?? ""}`.trim();
  const place = placeIn(lines.slice(0, at).reverse(), PLACE_ABOVE) ??
    placeIn(lines.slice(at + 1), PLACE_BELOW);
  return place === undefined ? line : `${line} (${place})`;
}

function placeIn(
  lines: readonly string[],
  pattern: RegExp,
): string | undefined {
  const places = lines.flatMap((line) => {
    const found = pattern.exec(line)?.slice(1).filter(Boolean);
    return found ? [found.join(":")] : [];
  });
  return places.find((place) => !LIBRARY.test(place)) ?? places[0];
}
