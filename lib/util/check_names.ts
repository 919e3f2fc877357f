/** Validates option names at run time, for callers without type checking. */

/**
 * Rejects an option that doesn't exist, such as a misspelt one.
 *
 * @param options The caller's options. Options set to `undefined` are ignored.
 * @param known An object whose keys are the valid option names.
 * @param subject The subject of the error message, such as "a node".
 * @throws {TypeError} An option is unknown.
 */
export function checkNames(
  options: object,
  known: object,
  subject: string,
): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || Object.hasOwn(known, name)) continue;
    const names = Object.keys(known).join(", ");
    throw new TypeError(
      `${subject} has no option '${name}': there are ${names}`,
    );
  }
}
