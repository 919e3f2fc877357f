/** Catches the errors that user code throws. */

/** Whether a value is a promise, including those of other libraries. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)
    ?.then === "function";
}

/**
 * Calls a function, and catches its errors.
 *
 * @param fn The function. It may be async.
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
