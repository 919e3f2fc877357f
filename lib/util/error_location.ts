/** Finds the line of the user's own code that an error comes from. */
import { stackOf, toStringSafely } from "./describe_error.ts";

/** Matches a stack frame in a local file, and captures "file:line:column". */
const FRAME = /^ +at (?:async )?(?:.*? \()?((?:file:|\/|\w:\\).+?:\d+:\d+)/gm;
/**
 * Limits the search to the end of a stack trace, since huge messages are slow to
 * scan.
 */
const MAX_SEARCHED_CHARS = 10_000;
/** Matches the path of an installed package. */
const PACKAGE_PATH = /\/node_modules\/|\/npm\/registry/;
/**
 * Matches the suffix to strip from a location in this module to get the library's
 * root. The file name is optional, because it differs in a bundle.
 */
const OWN_FILE_AND_POSITION = /(util\/error_location\.\w+)?:\d+:\d+$/;

/** The root of a library that wasn't loaded from a local file. */
const UNKNOWN_ROOT = "";

/** Caches the result of `findLibraryRoot`. */
let libraryRoot: string | undefined;

/**
 * Returns the topmost stack location in user code, such as
 * "file:///home/me/node.ts:7:11". Frames in this library and in installed packages
 * are skipped. If the error has no user frame, its cause is searched too.
 * Returns `undefined` if neither has one, or if the library wasn't loaded from a
 * local file.
 *
 * @param error Any thrown value.
 */
export function errorLocation(error: unknown): string | undefined {
  const locations = [
    ...parseStackLocations(error),
    ...parseStackLocations(findCause(error)),
  ];
  return locations.find(isUserCode);
}

function isUserCode(location: string): boolean {
  libraryRoot ??= findLibraryRoot();
  // Without the root, the library's frames can't be told from the user's.
  if (libraryRoot === UNKNOWN_ROOT) return false;
  return !location.startsWith(libraryRoot) && !PACKAGE_PATH.test(location);
}

/**
 * Returns this library's directory as it appears in stack traces, or the path of
 * the bundle that contains the library. Returns `UNKNOWN_ROOT` if the stack has no
 * local frame.
 */
function findLibraryRoot(): string {
  const [ownLocation] = parseStackLocations(new Error());
  if (ownLocation === undefined) return UNKNOWN_ROOT;
  return ownLocation.replace(OWN_FILE_AND_POSITION, "");
}

/**
 * Returns an error's underlying cause. Unwraps up to two levels, because `retry`
 * and the key-value client may each wrap an RPC's error.
 */
function findCause(error: unknown): unknown {
  try {
    const { cause } = error as { cause?: { cause?: unknown } };
    return cause?.cause ?? cause;
  } catch { // the value is `null` or `undefined`, or a getter throws
    return undefined;
  }
}

function parseStackLocations(error: unknown): string[] {
  // User code can set `stack` to any value.
  const stack = toStringSafely(stackOf(error));
  // The message is removed, because it may look like a stack.
  const frames = stack.replace(toStringSafely(error), "");
  const matches = frames.slice(-MAX_SEARCHED_CHARS).matchAll(FRAME);
  return Array.from(matches, ([, location]) => location)
    .filter((location) => location !== undefined);
}
