/**
 * Keeps control characters out of a command's console output. Any line may
 * quote a node's output or a file name, and those must not manipulate the
 * terminal.
 */
import process from "node:process";
import { format } from "node:util";
import { errorCode } from "../../../util/describe_error.ts";
import { sanitizeForTerminal } from "../../util/sanitize_for_terminal.ts";

/** Captures a text from its colour's code to the reset. */
// deno-lint-ignore no-control-regex
const COLOURED = /(\x1b\[\d+m[^\x1b]*\x1b\[0m)/;

/**
 * All texts that {@linkcode coloured} has returned. A node could print the same
 * escape codes, so only these exact texts keep their colours.
 */
const ownTexts = new Set<string>();

/**
 * Gives a text an ANSI colour, and registers the result, so that the guarded
 * console keeps the colour.
 */
export function coloured(text: string, code: number): string {
  const own = `\x1b[${code}m${sanitizeForTerminal(text)}\x1b[0m`;
  ownTexts.add(own);
  return own;
}

/**
 * Makes the console of this thread print no control characters but Gyre's own colours.
 * It ignores a closed terminal, because the command must still end its nodes and remove their files.
 */
export function guardConsole(): void {
  process.stderr.on("error", () => {});
  for (const name of ["log", "error", "warn", "info", "debug"] as const) {
    const print = console[name];
    console[name] = (...values: unknown[]) => {
      const text = format(...values).split(COLOURED)
        .map((part) => ownTexts.has(part) ? part : sanitizeForTerminal(part))
        .join("");
      try {
        print(text);
      } catch (error) {
        if (errorCode(error) !== "EIO") throw error;
      }
    };
  }
}
