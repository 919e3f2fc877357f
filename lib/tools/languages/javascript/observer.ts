/**
 * The observer for Node.js and Deno, which records the source lines behind a
 * failure. The part that runs inside the program is in `embedded/observer/`.
 *
 * The observer has these limits:
 * - It can't tell which source line sent output through `pipeTo`.
 * - It notices an endless loop, but not a node that is stuck in recursion or
 *   in a regular expression.
 * - It can't be loaded into a `deno task` that lacks permissions.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import { MAX_RECORDED, REPORTS_VARIABLE } from "../shared/observer.ts";
import type { Observer } from "../runtime.ts";
import { installLoader, type Preload, wrapCommand } from "./preload.ts";
import { FUNCTION_START, type RawReport, translate } from "./report.ts";

/**
 * Writes the observer's files, and makes the runtime load them before the
 * program.
 */
export const observer: Observer = {
  signal: "SIGQUIT",
  isPortable: true,
  install(folder, { isStuck, hasCrashed, mayWait, isRealTime }) {
    const preload = preloadIn(folder);
    const observerFolder = dirname(preload.file);
    const settings = JSON.stringify({
      isStuck,
      hasCrashed,
      mayWait,
      isRealTime,
      maxRecorded: MAX_RECORDED,
    });
    mkdirSync(observerFolder);
    for (const [path, text] of Object.entries(EMBEDDED)) {
      if (!path.startsWith("javascript/observer/")) continue;
      writeFileSync(
        join(observerFolder, basename(path)),
        text.replace('"<settings>"', settings),
      );
    }
    return installLoader(preload);
  },
  wrap: (folder, program) => wrapCommand(program, preloadIn(folder)),
  translate: (contents) => translate(contents as RawReport),
  functionStart: FUNCTION_START,
};

function preloadIn(folder: string): Preload {
  return {
    file: join(folder, "gyre_observer", "main.cjs"),
    access: { read: folder, write: folder, env: REPORTS_VARIABLE },
  };
}
