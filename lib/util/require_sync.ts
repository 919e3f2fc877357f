/** Refuses async callbacks where a result is needed at once. */
import { isThenable } from "./guard.ts";

/**
 * Returns the result of a user's callback, unless it is a promise. Plain JavaScript
 * can pass an async function anywhere, and its promise would pass for `true`, for
 * `{}` in JSON, or for finished work.
 *
 * @param name The callback's name, for the error message.
 * @throws {TypeError} The result is a promise. Its outcome is then ignored, so
 * that a rejection doesn't end the process.
 */
export function requireSync<T>(result: T, name: string): T {
  if (!isThenable(result)) return result;
  Promise.resolve(result).catch(() => {});
  throw new TypeError(
    `'${name}' must be synchronous, but it returned a promise: remove 'async', and await what it needs beforehand`,
  );
}
