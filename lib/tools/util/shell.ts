/**
 * Formats commands for the user to paste into a shell. On Windows, the output
 * targets both cmd and PowerShell.
 */

// `process` is optional, because this file also runs in browsers.
const isWindows: boolean =
  (globalThis as { process?: { platform: string } }).process?.platform ===
  "win32";

/** A word that a POSIX shell takes literally. */
const PLAIN_SH_WORD = /^[\w.,:/-]+$/;

/** The characters that have no special meaning in cmd or PowerShell. */
const PLAIN_CHARS = String.raw`\p{L}\p{N}_.:/\\-`;
const PLAIN_WINDOWS_WORD = new RegExp(`^[${PLAIN_CHARS}]+$`, "u");
/**
 * Options that need quotes: PowerShell may drop a bare `--`, and splits a short
 * option at a dot or a colon.
 */
const FRAGILE_OPTION = /^--$|^-[^-].*[.:]/;
/**
 * A run of special characters. It includes any backslashes before it, which would
 * otherwise escape its opening quote.
 */
const SPECIAL_RUN = new RegExp(String.raw`\\*[^${PLAIN_CHARS}]+`, "gu");
/** `$name` (PowerShell) or `%name%` (cmd), which expand even inside double quotes. */
const VARIABLE = /\$|%.*%/;
/**
 * Arguments for which partial quoting can't prevent variable expansion. They
 * contain a quote, a backtick, `$$`, `$?`, `$^`, `$(` or `${`, or start with
 * anything but a word character, a dot or a backslash.
 */
const NEEDS_ESCAPES = /["`“”„]|\$[$?^({]|^[^\w.\\]/;
/** Backslashes before an inner quote, or before the closing one. */
const BACKSLASHES_BEFORE_QUOTE = /\\+(?="|$)/g;
/** The characters that PowerShell interprets inside double quotes. */
const SPECIAL_IN_QUOTES = /[`$“”„]/g;
/** A variable assignment and the space after it, such as "GOOS=wasip1 ". */
const ASSIGNMENT = /(\w+=\w+) /g;

/** Quotes an argument for the user's shell if necessary. */
export function quoted(text: string): string {
  return isWindows ? quotedForWindows(text) : quotedForSh(text);
}

/** Quotes an argument, if necessary, for a POSIX shell or the `deno task` shell. */
export function quotedForSh(text: string): string {
  if (PLAIN_SH_WORD.test(text)) return text;
  // A single quote can't be escaped inside single quotes. Close the string, add the
  // quote inside double quotes, and reopen the string.
  const escaped = text.replaceAll("'", `'"'"'`);
  return `'${escaped}'`;
}

/**
 * Quotes an argument, if necessary, for both cmd and PowerShell. Where no quoting
 * works in both shells, PowerShell 7 receives the exact value. cmd may then receive
 * a different value, but doesn't execute any part of it.
 *
 * Known limitations: in PowerShell, a quoted path's trailing backslash arrives
 * doubled. PowerShell 5.1 also drops embedded quotes and empty arguments.
 */
export function quotedForWindows(text: string): string {
  if (PLAIN_WINDOWS_WORD.test(text) && !FRAGILE_OPTION.test(text)) return text;
  // Quoting only the `$` or `%` separates it from the variable's name, which
  // prevents expansion: a$b becomes a"$"b.
  if (VARIABLE.test(text) && !NEEDS_ESCAPES.test(text)) {
    const partlyQuoted = text.replace(SPECIAL_RUN, '"$&"');
    // If an argument starts with a quote, PowerShell ends it at the closing quote.
    if (!partlyQuoted.startsWith('"')) return partlyQuoted;
  }
  const escaped = text
    .replace(BACKSLASHES_BEFORE_QUOTE, (backslashes) => backslashes.repeat(2))
    .replace(SPECIAL_IN_QUOTES, (character) => "`" + character)
    .replaceAll('"', '""');
  return `"${escaped}"`;
}

/**
 * Adapts a command that starts with environment variable assignments, such as
 * "GOOS=wasip1 go build", to the user's shell. The command must not contain
 * double quotes, or arguments that look like assignments.
 */
export function adaptEnvAssignments(command: string): string {
  if (!isWindows) return command;
  // A space before `&&` would become part of the value.
  const script = command.replace(ASSIGNMENT, "set $1&& ");
  return `cmd /c "${script}"`;
}
