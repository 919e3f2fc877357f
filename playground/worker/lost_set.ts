/** Explains errors about a `Set` or `Map` that another node has sent: JSON turns it into an empty object. */
import type { Failure } from "../failure.ts";

/**
 * Matches the error of code that expects a list or a set, such as "body.seen is
 * not iterable".
 */
const UNUSABLE = /([\w.]+) is not (?:iterable|a function)/;

/**
 * Returns the error with a hint added if it names a field that was sent as
 * `{}`, and unchanged otherwise.
 */
export function explainSet(error: Failure, trace: readonly string[]): Failure {
  const names = UNUSABLE.exec(error.message)?.[1]?.split(".") ?? [];
  const field = names.find((name) =>
    trace.some((line) => line.includes(`"${name}":{}`))
  );
  if (field === undefined) return error;
  const hint =
    `'${field}' arrived as {}: JSON has no Set, so send [...${field}]`;
  return { ...error, message: `${error.message}. ${hint}` };
}
