/** Rejects unknown options, which TypeScript finds but plain JavaScript doesn't. */

/**
 * Rejects an option that doesn't exist, such as a misspelt one.
 *
 * @param options The given options. Those that are `undefined` are ignored.
 * @param known An object with a field for each option that exists.
 * @param subject The owner of the options, for the error, such as "a node".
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
