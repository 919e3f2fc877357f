/** Catches the errors that user code throws. */

/** Whether a value has a `then` method, as native and third-party promises do. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)
    ?.then === "function";
}

/**
 * Calls a function, and passes any exception or promise rejection to `onError`.
 *
 * @param fn May be async, in which case it is not awaited.
 * @param onError Called with the error. It must not throw.
 */
export function guard(
  fn: () => unknown,
  onError: (error: unknown) => void,
): void {
  try {
    const result = fn();
    if (isThenable(result)) Promise.resolve(result).catch(onError);
  } catch (error) {
    onError(error);
  }
}
