/** Arguments of shell commands. */

/** Puts an argument into single quotes, so that a shell takes it as it is. */
export function inQuotes(text: string): string {
  return `'${text.replaceAll("'", `'"'"'`)}'`;
}

/** Quotes an argument for a shell if necessary. */
export function quoted(text: string): string {
  return /^[\w.,:/-]+$/.test(text) ? text : inQuotes(text);
}
