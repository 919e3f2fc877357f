/** Finds the line of the user's own code that an error comes from. */
import { stackOf, toStringSafely } from "./describe_error.ts";

/** Matches a stack frame in a local file, and captures "file:line:column". */
const FRAME = /^ +at (?:async )?(?:.*? \()?((?:file:|\/|\w:\\).+?:\d+:\d+)/gm;
/** Only the end of a stack is searched, because a long message would take too long. */
const MAX_SEARCHED_CHARS = 10_000;
/** Matches the path of an installed package. */
const PACKAGE = /\/node_modules\/|\/npm\/registry/;
/** Matches the end of a place in this module. In a bundle, the file has another name. */
const OWN_FILE_AND_POSITION = /(util\/error_location\.\w+)?:\d+:\d+$/;

let libraryRoot: string | undefined;

/**
 * Returns the first place in the stack of an error, or else of its cause, that is neither
 * in this library nor in a package, such as "file:///home/me/node.ts:7:11".
 *
 * @param error Any thrown value.
 */
export function errorLocation(error: unknown): string | undefined {
  const places = [...listPlaces(error), ...listPlaces(findCause(error))];
  return places.find(isUserCode);
}

function isUserCode(place: string): boolean {
  libraryRoot ??= findLibraryRoot();
  return !place.startsWith(libraryRoot) && !PACKAGE.test(place);
}

/**
 * Returns this library's folder as stacks spell it, or its file if it is bundled. If it
 * is not a local file, the result is empty, and no place counts as the user's.
 */
function findLibraryRoot(): string {
  const [here = ""] = listPlaces(new Error());
  return here.replace(OWN_FILE_AND_POSITION, "");
}

/** Looks up to two levels deep, because `retry` and `Kv` may each wrap an RPC's error. */
function findCause(error: unknown): unknown {
  try {
    const { cause } = error as { cause?: { cause?: unknown } };
    return cause?.cause ?? cause;
  } catch { // the value is `null` or `undefined`, or a getter throws
    return undefined;
  }
}

function listPlaces(error: unknown): string[] {
  // User code can set `stack` to any value.
  const stack = toStringSafely(stackOf(error));
  // The message is removed, because it may look like a stack.
  const frames = stack.replace(toStringSafely(error), "").slice(
    -MAX_SEARCHED_CHARS,
  );
  return [...frames.matchAll(FRAME)].flatMap(([_frame, ...place]) => place);
}
