/** Commands for the user's shell. On Windows, they suit both cmd and PowerShell. */

/** This file also runs in browsers, which have no `process`. */
const isWindows: boolean =
  (globalThis as { process?: { platform: string } }).process?.platform ===
    "win32";

/** A word that a POSIX shell takes literally. */
const PLAIN_SH_WORD = /^[\w.,:/-]+$/;

/** The characters that mean nothing to cmd and PowerShell. */
const PLAIN = String.raw`\p{L}\p{N}_.:/\\-`;
const PLAIN_WORD = RegExp(`^[${PLAIN}]+$`, "u");
/** PowerShell may drop `--`, and splits a short option at a dot or a colon. */
const FRAGILE_OPTION = /^--$|^-[^-].*[.:]/;
/** A run of special characters, and any backslashes before it, which would otherwise escape its opening quote. */
const SPECIAL = RegExp(String.raw`\\*[^${PLAIN}]+`, "gu");
/** Variables, which one of the shells expands even in double quotes. */
const VARIABLE = /\$|%.*%/;
/**
 * Texts whose variables can't be hidden by quoting parts of them: those with a quote
 * or a backtick, with `$$`, `$?`, `$^`, `$(` or `${`, or with a special first character.
 */
const NEEDS_ESCAPES = /["`“”„]|\$[$?^({]|^[^\w.\\]/;
/** Backslashes before an inner quote, or before the closing one. */
const BACKSLASHES_BEFORE_QUOTE = /\\+(?="|$)/g;
/** The characters that PowerShell interprets inside double quotes. */
const SPECIAL_IN_QUOTES = /[`$“”„]/g;
/** The assignment of a variable before a command, such as "GOOS=wasip1 ". */
const ASSIGNMENT = /(\w+=\w+) /g;

/** Quotes an argument for the user's shell if necessary. */
export function quoted(text: string): string {
  return isWindows ? quotedForWindows(text) : quotedForSh(text);
}

/** Quotes an argument for a POSIX shell, or for that of `deno task`, if necessary. */
export function quotedForSh(text: string): string {
  if (PLAIN_SH_WORD.test(text)) return text;
  // Single quotes have no escapes, so an inner one goes between two quoted parts.
  const escaped = text.replaceAll("'", `'"'"'`);
  return `'${escaped}'`;
}

/**
 * Quotes an argument for cmd and PowerShell if necessary. If no quoting suits both,
 * PowerShell 7 gets the exact value, and cmd may get another but doesn't execute it.
 * PowerShell doubles the last backslash of a quoted folder,
 * and version 5.1 drops inner quotes and empty arguments.
 */
export function quotedForWindows(text: string): string {
  if (PLAIN_WORD.test(text) && !FRAGILE_OPTION.test(text)) return text;
  // A quote between the sign and the name hides a variable, as in a"$"b.
  if (VARIABLE.test(text) && !NEEDS_ESCAPES.test(text)) {
    const word = text.replace(SPECIAL, '"$&"');
    // PowerShell ends a word that starts with a quote at the next one.
    if (!word.startsWith('"')) return word;
  }
  const escaped = text
    .replace(BACKSLASHES_BEFORE_QUOTE, (backslashes) => backslashes.repeat(2))
    .replace(SPECIAL_IN_QUOTES, (character) => "`" + character)
    .replaceAll('"', '""');
  return `"${escaped}"`;
}

/** Adapts a command that starts with variables, such as "GOOS=wasip1 go build", to the user's shell. */
export function withVariables(command: string): string {
  if (!isWindows) return command;
  // A space before `&&` would become part of the value.
  const script = command.replace(ASSIGNMENT, "set $1&& ");
  return `cmd /c "${script}"`;
}
