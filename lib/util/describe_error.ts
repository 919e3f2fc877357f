/**
 * Inspects thrown values safely. User code can throw anything, even objects whose
 * getters throw.
 */

/**
 * Converts an error to a string. For an `AggregateError`, the first inner error is
 * appended. Never throws, even if reading the error does.
 *
 * @param error Any thrown value.
 */
export function describeError(error: unknown): string {
  try {
    const [innerError] = error instanceof AggregateError ? error.errors : [];
    if (innerError !== undefined) return `${error}: ${innerError}`;
  } catch {
    // Fall through: the outer error may be readable even if the inner one isn't.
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

/** Returns the message of an error, without its name. Any other thrown value becomes a string. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : toStringSafely(error);
}

/** Returns the code of a system error, such as "ENOENT". */
export function errorCode(error: unknown): string | undefined {
  const code = error instanceof Error && "code" in error && error.code;
  return typeof code === "string" ? code : undefined;
}
