/** Warns about async callbacks whose work must be done when they return. */
import { isThenable } from "./guard.ts";
import { mistakeLoggerOf } from "./mistakes.ts";

/** The node that runs a callback. */
export interface CallbackOwner {
  /** Logs and counts a rejection. */
  unhandled(reason: unknown): void;
}

/**
 * Warns if a callback without a result has returned a promise. An error would be too
 * strict: TypeScript accepts such a callback, and it may finish its work before its
 * first `await`. For a callback whose result is needed, use `requireSync`.
 *
 * @param name The callback's name, for the warning.
 * @param node The node whose log gets the warning, and the promise's rejection. The
 * default is the console.
 */
export function warnIfAsync(
  result: unknown,
  name: string,
  node?: CallbackOwner,
): void {
  if (!isThenable(result)) return;
  warnOfPromise(name, node);
  Promise.resolve(result).catch((reason) => {
    if (node) node.unhandled(reason);
    else console.error(`error: '${name}' failed:`, reason);
  });
}

/** Logs the warning of {@linkcode warnIfAsync}, once per callback and node. */
export function warnOfPromise(name: string, node?: CallbackOwner): void {
  const text =
    `'${name}' returned a promise, but Gyre continues without waiting for it: finish the work before returning`;
  mistakeLoggerOf(node).warn(text, text);
}
