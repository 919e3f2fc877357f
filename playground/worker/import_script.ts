/** Runs scripts in a worker. Unlike `eval`, this gives their syntax errors a line number. */
import { CodeFailure, locateError } from "./code_failure.ts";

/**
 * The worker's `importScripts`, saved before the global is removed to lock the
 * user's code out.
 */
const importScripts: (url: string) => void = Reflect.get(
  globalThis,
  "importScripts",
);

/** The syntax error that {@linkcode findLine} is reporting. */
let reported: { error: unknown; line?: number } | undefined;
// This listener is the worker's first, so the others never see such a report.
globalThis.addEventListener("error", (event) => {
  if (reported === undefined || event.error !== reported.error) return;
  reported.line = event.lineno;
  event.preventDefault();
  event.stopImmediatePropagation();
});

/**
 * Runs a script in the worker's global scope.
 *
 * @throws {CodeFailure} The script has a syntax error.
 */
export function importScript(text: string): void {
  const blob = new Blob([text], { type: "text/javascript" });
  const url = URL.createObjectURL(blob);
  try {
    importScripts(url);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new CodeFailure({ ...locateError(error), line: findLine(error) });
  } finally {
    URL.revokeObjectURL(url);
  }
}

/**
 * Returns the line of a syntax error. Its stack lacks the line, but the event
 * for an uncaught error has it.
 */
function findLine(error: SyntaxError): number | undefined {
  reported = { error };
  reportError(error);
  const { line } = reported;
  reported = undefined;
  return line;
}
