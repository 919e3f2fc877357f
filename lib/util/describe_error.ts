/** Reads thrown values. User code can throw anything, even objects whose getters throw. */

/**
 * Formats an error, and the first reason of an `AggregateError`. It never throws,
 * even if reading the error does.
 *
 * @param error Any thrown value.
 */
export function describeError(error: unknown): string {
  try {
    const [reason] = error instanceof AggregateError ? error.errors : [];
    if (reason !== undefined) return `${error}: ${reason}`;
  } catch {
    // Its title may still be readable.
  }
  return toStringSafely(error);
}

/** Like `String(error)`, but it never throws. */
export function toStringSafely(error: unknown): string {
  try {
    return String(error);
  } catch { // for example an object without a prototype
    return "an error that can't be shown";
  }
}

/**
 * Returns the stack of an error, if it has one.
 *
 * @param error Any thrown value.
 */
export function stackOf(error: unknown): string | undefined {
  try {
    return error instanceof Error ? error.stack : undefined;
  } catch {
    return undefined;
  }
}
