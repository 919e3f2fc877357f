/**
 * The entry point of the editor's bundle. The page loads this bundle on demand,
 * and finds its exports in the global variable `gyreEditor`.
 */
import { createEditor } from "./code_mirror.ts";
import { guideFor } from "./guide.ts";
import { strip } from "./strip.ts";

/** The exports of the editor's bundle. */
export interface EditorModule {
  createEditor: typeof createEditor;
  strip: typeof strip;
  guideFor: typeof guideFor;
  /** The documentation of the API as HTML, which the build adds. */
  reference: string;
}

const { gyreReference: reference = "" } = globalThis as {
  gyreReference?: string;
};
const module: EditorModule = { createEditor, strip, guideFor, reference };
Object.assign(globalThis, { gyreEditor: module });
