/** Copies values as a message between nodes would. */

/**
 * Returns a value as the receiver of a message would see it: a deep copy in which
 * a `Date` is a string, `NaN` is `null`, and fields that are `undefined` are
 * missing. A value that JSON omits, such as a function, becomes `undefined`.
 *
 * @throws {TypeError} The value contains a cycle or a bigint.
 */
export function copyJson<T>(value: T): T {
  const json: string | undefined = JSON.stringify(value);
  return json === undefined ? undefined as T : JSON.parse(json);
}
