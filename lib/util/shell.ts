/** Commands for the user's shell. On Windows, they suit both cmd and PowerShell. */

/** This file also runs in browsers, which have no `process`. */
const isWindows: boolean =
  (globalThis as { process?: { platform: string } }).process?.platform ===
    "win32";

/** The characters that mean nothing to cmd and PowerShell. */
const PLAIN = String.raw`\p{L}\p{N}_.:/\\-`;
const PLAIN_WORD = RegExp(`^[${PLAIN}]+$`, "u");
/** PowerShell may drop `--`, and splits a short option at a dot or a colon. */
const OPTION = /^--$|^-[^-].*[.:]/;
/** Other characters, with the backslashes that would escape a quote before them. */
const SPECIAL = RegExp(String.raw`\\*[^${PLAIN}]+`, "gu");
/** Variables, which one of the shells expands even in double quotes. */
const VARIABLE = /\$|%.*%/;
/** The texts that have no spelling for both shells. */
const ONLY_ESCAPED = /["`“”„]|\$[$?^({]|^[^\w.\\]/;

/** Quotes an argument for the user's shell if necessary. */
export function quoted(text: string): string {
  return isWindows ? quotedForWindows(text) : quotedForSh(text);
}

/** Quotes an argument for a POSIX shell, or for that of `deno task`, if necessary. */
export function quotedForSh(text: string): string {
  return /^[\w.,:/-]+$/.test(text)
    ? text
    : `'${text.replaceAll("'", `'"'"'`)}'`;
}

/**
 * Quotes an argument for cmd and PowerShell if necessary. If they can't agree, it is right for
 * PowerShell 7, and stays text in cmd. PowerShell doubles the last backslash of a quoted folder,
 * and version 5.1 drops inner quotes and empty arguments.
 */
export function quotedForWindows(text: string): string {
  if (PLAIN_WORD.test(text) && !OPTION.test(text)) return text;
  // A quote between the sign and the name hides a variable, as in a"$"b.
  if (VARIABLE.test(text) && !ONLY_ESCAPED.test(text)) {
    const word = text.replace(SPECIAL, '"$&"');
    // PowerShell ends a word that starts with a quote at the next one.
    if (!word.startsWith('"')) return word;
  }
  const escaped = text.replace(/\\+(?="|$)/g, "$&$&")
    .replace(/[`$“”„]/g, "`$&").replaceAll('"', '""');
  return `"${escaped}"`;
}

/** Adapts a command that starts with variables, such as "GOOS=wasip1 go build", to the user's shell. */
export function withVariables(command: string): string {
  return isWindows
    ? `cmd /c "${command.replace(/(\w+=\w+) /g, "set $1&& ")}"`
    : command;
}
