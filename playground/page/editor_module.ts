/** Loads the code editor when it is first needed. */
import type { EditorModule } from "../editor/editor.ts";
import type { Script } from "../editor/strip.ts";
import { createScriptUrl } from "./code.ts";
import { SessionError } from "./remote.ts";

let loaded: Promise<EditorModule> | undefined;

/** Loads the editor's bundle on the first call, and returns its exports. */
export function loadEditorModule(): Promise<EditorModule> {
  return loaded ??= injectEditorScript();
}

function injectEditorScript(): Promise<EditorModule> {
  return new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = createScriptUrl("editor-code");
    // The script leaves its exports in a global variable.
    script.onload = () => resolve(Reflect.get(globalThis, "gyreEditor"));
    script.onerror = () => reject(new Error("The editor can't be loaded"));
    document.head.append(script);
  });
}

/**
 * Turns a node's code into JavaScript.
 *
 * @throws {SessionError} The code has a syntax error.
 */
export async function compile(code: string): Promise<Script> {
  const { strip } = await loadEditorModule();
  // The worker defines `$loop`, which stops endless loops.
  const stripped = strip(code, "$loop");
  if ("failure" in stripped) throw new SessionError(stripped.failure);
  return stripped;
}
