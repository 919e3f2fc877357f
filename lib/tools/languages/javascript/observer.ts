/**
 * The observer for Node.js and Deno. The part that runs inside the program is
 * in `embedded/observer/`. It can't tell which source line sent output through
 * `pipeTo`. It notices an endless loop, but not a node that is stuck in
 * recursion or in a regular expression. `deno task` without permissions keeps
 * it out.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { EMBEDDED } from "../../../util/embedded.ts";
import { MAX_RECORDED, REPORTS_VARIABLE } from "../shared/observer.ts";
import type { Observer } from "../runtime.ts";
import { loaderOf, type Preload, wrapped } from "./preload.ts";
import { FUNCTION_START, type RawReport, translate } from "./report.ts";

export const observer: Observer = {
  signal: "SIGQUIT",
  isPortable: true,
  install(folder, { isStuck, mayWait, isRealTime }) {
    const preload = preloadIn(folder);
    const own = dirname(preload.file);
    const settings = JSON.stringify({
      isStuck,
      mayWait,
      isRealTime,
      maxRecorded: MAX_RECORDED,
    });
    mkdirSync(own);
    for (const [path, text] of Object.entries(EMBEDDED)) {
      if (!path.startsWith("javascript/observer/")) continue;
      writeFileSync(
        join(own, basename(path)),
        text.replace('"<settings>"', settings),
      );
    }
    return loaderOf(preload);
  },
  wrap: (folder, program) => wrapped(program, preloadIn(folder)),
  translate: (contents) => translate(contents as RawReport),
  functionStart: FUNCTION_START,
};

function preloadIn(folder: string): Preload {
  return {
    file: join(folder, "gyre_observer", "main.cjs"),
    access: { read: folder, write: folder, env: REPORTS_VARIABLE },
  };
}
