/** Tells the files of Python's libraries from the user's. */
import { existsSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { ancestorsOf } from "../shared/folders.ts";
import { isOwnFile } from "../shared/own_files.ts";
import { MODULES } from "./probe.ts";

/** The usual places of the standard library, for a node in a container. */
const USUAL_LIBRARY_PATH = /[/\\]lib(64)?[/\\](python|pypy)\d/;

/**
 * Whether a file in a traceback belongs to the standard library, to an
 * installed package or to Gyre. The interpreter can't be asked, because it has
 * ended, and a wrapper may have chosen it. So this recognizes the standard
 * library as Python does: by the file `os.py`.
 */
export function isLibrary(file: string): boolean {
  if (!isOwnFile(file) || file.startsWith("<frozen")) return true;
  if (file.split(/[/\\]/).includes(MODULES)) return true;
  return isAbsolute(file) && existsSync(file)
    ? isStandard(dirname(file))
    : USUAL_LIBRARY_PATH.test(file);
}

function isStandard(folder: string): boolean {
  return ancestorsOf(folder).some((ancestor) =>
    ["os.py", "encodings"].every((name) => existsSync(join(ancestor, name)))
  );
}
