/** Runs scripts in a worker. Unlike `eval`, this gives their syntax errors a line number. */

/**
 * The worker's `importScripts`, saved before the global is removed to lock the
 * user's code out.
 */
const importScripts: (url: string) => void = Reflect.get(
  globalThis,
  "importScripts",
);

/** Runs a script in the worker's global scope. */
export function importScript(text: string): void {
  const blob = new Blob([text], { type: "text/javascript" });
  const url = URL.createObjectURL(blob);
  try {
    importScripts(url);
  } finally {
    URL.revokeObjectURL(url);
  }
}
