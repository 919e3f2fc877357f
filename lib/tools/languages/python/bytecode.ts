/**
 * Removes old `.pyc` files. Python compares only the size of the source and the
 * whole seconds of its time, so it can miss an edit. Turning its cache off
 * would slow down each start. Files under a `sys.pycache_prefix` are not
 * removed.
 */
import { readFileSync, realpathSync, rmSync, statSync } from "node:fs";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import type { Variables } from "../runtime.ts";
import { filesIn, isFile, pathsIn } from "../shared/folders.ts";
import { isOwnFile } from "../shared/own_files.ts";

const CACHE = "__pycache__";
const PYTHON_OR_WRAPPER = /^[^.]*$|\.(py|sh|cmd|bat)$/;
const SKIPPED = /^(\..*|node_modules)$/;
const MAX_DEPTH = 6;
/** Python reads the source up to this long before it writes the bytecode, in ms. */
const COMPILE_MS = 1000;
/** The offset of the source's time in a `.pyc` file: see PEP 552. */
const TIME_OFFSET = 8;

/** @param program A script in Python, or a wrapper that may start one. */
export function removeStaleCaches(program: string, env: Variables): void {
  if (!isFile(program) || !PYTHON_OR_WRAPPER.test(basename(program))) return;
  const imported = env["PYTHONPATH"]?.split(delimiter) ?? [];
  const roots = [dirname(realpathSync(program)), ".", ...imported];
  for (const root of new Set(roots.map((one) => resolve(one)))) {
    for (const file of bytecodeIn(root).filter(isOwnFile)) {
      orElse(() => mayHideEdit(file) && rmSync(file), undefined);
    }
  }
}

/** A root may be as large as the user's home. So below its subfolders, the search follows only Python's files. */
function bytecodeIn(root: string): string[] {
  const skips = (folder: string) =>
    SKIPPED.test(basename(folder)) ||
    dirname(folder) !== root &&
      !pathsIn(folder).some((path) => /\.pyc?$/.test(path));
  return filesIn(root, MAX_DEPTH, skips)
    .filter((file) =>
      file.endsWith(".pyc") && basename(dirname(file)) === CACHE
    );
}

/** Whether Python would accept the file's time, although the source may have changed since. */
function mayHideEdit(bytecode: string): boolean {
  const [module] = basename(bytecode).split(".");
  const source = statSync(join(dirname(bytecode), "..", `${module}.py`));
  return source.ctimeMs > statSync(bytecode).mtimeMs - COMPILE_MS &&
    readFileSync(bytecode).readUInt32LE(TIME_OFFSET) ===
      Math.floor(source.mtimeMs / 1000);
}
