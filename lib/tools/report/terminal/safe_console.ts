/** Filters all that a command prints to the console, because any line may quote a node or a file name. */
import process from "node:process";
import { format } from "node:util";
import { errorCode } from "../../../util/describe_error.ts";
import { sanitizeForTerminal } from "../../../util/sanitize_for_terminal.ts";

/** Captures a text from its colour's code to the reset. */
// deno-lint-ignore no-control-regex
const COLOURED = /(\x1b\[\d+m[^\x1b]*\x1b\[0m)/;

/** The results of {@linkcode coloured}. A node's colours look the same, so only these exact texts pass. */
const ownTexts = new Set<string>();

/** Gives a text an ANSI colour that the console keeps. */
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
