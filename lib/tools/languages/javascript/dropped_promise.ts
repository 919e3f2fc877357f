/** Explains unhandled rejections of promises. */
import type { Stack } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";

/** Matches a line that hands its promise to its caller. */
const PASSES_ON =
  /^[^{]*\b(return|await)\b|^(export )?(const|let) \w+ = (async )?(\(.*\)|\w+)(: .*)? => [^{]/;
/** Matches a line that starts an async function. Its promise is created there. */
const ASYNC_START = /\basync\b/;
/** Captures the variable that a line assigns. */
const ASSIGNMENT = /^(?:const|let|var) (\w+)\b/;

const SCRIPT = /\.[cm]?[jt]sx?$/;
/** Matches the errors that the runtime throws at a faulty line. */
const RUNTIME_ERROR = /\b(Type|Reference|Syntax|Range)Error\b/;

/** Whether a crash may be an unhandled rejection. Node.js logs one like a thrown error. */
export function mayBeRejection(
  { text, stack = [] }: { text: string; stack?: Stack | undefined },
): boolean {
  return SCRIPT.test(stack[0]?.file ?? "") && !RUNTIME_ERROR.test(text);
}

/**
 * Returns the first call that keeps its promise. There is none if
 * the user's code has handed the promise to a library, as an async handler does.
 *
 * @param origin The calls that created the promise, innermost first.
 * @param linesFrom Returns a place's source line, and those below it.
 */
export function findDroppingCall(
  origin: Stack,
  linesFrom: (place: Place) => readonly string[],
): Place | undefined {
  return origin.find((place, depth) =>
    !passesOn(linesFrom(place), depth === 0)
  );
}

function passesOn(
  [first = "", ...below]: readonly string[],
  isInnermost: boolean,
): boolean {
  const text = first.trim();
  if (PASSES_ON.test(text)) return true;
  if (
    isInnermost && ASYNC_START.test(text) && !/\bPromise\(|\.then\(/.test(text)
  ) return true;
  const [, name] = ASSIGNMENT.exec(text) ?? [];
  if (name === undefined) return false;
  const indentation = first.search(/\S/);
  const end = below.findIndex((line) =>
    line.trim() && line.search(/\S/) < indentation
  );
  return below.slice(0, end === -1 ? undefined : end)
    .some((line) => RegExp(`\\breturn ${name}\\b`).test(line));
}
