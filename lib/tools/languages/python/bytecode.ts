/**
 * Removes `.pyc` files that may be older than their source. Python compares
 * only the size of the source and the whole seconds of its modification time,
 * so it can miss a quick edit. Turning the cache off instead would slow down
 * each start.
 */
import { readFileSync, realpathSync, rmSync, statSync } from "node:fs";
import { homedir } from "node:os";
import {
  basename,
  delimiter,
  dirname,
  join,
  parse,
  relative,
  resolve,
} from "node:path";
import type { Variables } from "../runtime.ts";
import { filesIn, isFile, pathsIn } from "../shared/folders.ts";
import { isOwnFile } from "../shared/own_files.ts";

const CACHE = "__pycache__";
/** Matches the name of a script in Python or a shell, or any name without a dot. */
const PYTHON_OR_WRAPPER = /^[^.]*$|\.(py|sh|cmd|bat)$/;
const SKIPPED_FOLDER = /^(\..*|node_modules)$/;
/** The depth of folders to which the search for bytecode goes. */
const MAX_DEPTH = 6;
/** Python reads the source up to this long before it writes the bytecode, in ms. */
const COMPILE_MS = 1000;
/** The offset of the source's time in a `.pyc` file: see PEP 552. */
const TIME_OFFSET = 8;

/** Apple's Python has this `sys.pycache_prefix`, below the user's home. */
const APPLE_PREFIX = "Library/Caches/com.apple.python";

/** A `.pyc` file, and the folder of its source. */
interface Bytecode {
  file: string;
  sourceFolder: string;
}

/**
 * Removes the stale bytecode that a program might import: below its own folder,
 * the working directory and `PYTHONPATH`. Does nothing unless the program is a
 * script in Python, or a wrapper that may start one.
 */
export function removeStaleCaches(program: string, env: Variables): void {
  if (!isFile(program) || !PYTHON_OR_WRAPPER.test(basename(program))) return;
  const imported = env["PYTHONPATH"]?.split(delimiter) ?? [];
  const roots = [dirname(realpathSync(program)), ".", ...imported];
  const prefixes = listCachePrefixes(env);
  for (const root of new Set(roots.map((path) => resolve(path)))) {
    const candidates = [
      ...listLocalBytecode(root),
      ...prefixes.flatMap((prefix) => listMirroredBytecode(prefix, root)),
    ];
    for (const bytecode of candidates) {
      if (isOwnFile(bytecode.file)) removeIfStale(bytecode);
    }
  }
}

function removeIfStale(bytecode: Bytecode): void {
  try {
    if (mayHideEdit(bytecode)) rmSync(bytecode.file);
  } catch {
    // The source is gone, or the cache is read-only.
  }
}

/**
 * Returns the folders that may take the place of `__pycache__`. Apple's folder
 * is always among them, because a wrapper may start any Python.
 */
function listCachePrefixes(env: Variables): string[] {
  const apple = join(env["HOME"] ?? homedir(), APPLE_PREFIX);
  const chosen = env["PYTHONPYCACHEPREFIX"];
  return chosen ? [chosen, apple] : [apple];
}

/**
 * Lists the bytecode for `root` in a cache prefix. Under a prefix, Python
 * repeats the absolute path of each source, without its drive.
 */
function listMirroredBytecode(prefix: string, root: string): Bytecode[] {
  const drive = parse(root).root;
  const mirror = join(prefix, root.slice(drive.length));
  return filesIn(
    mirror,
    MAX_DEPTH,
    (folder) => SKIPPED_FOLDER.test(basename(folder)),
  )
    .filter((file) => file.endsWith(".pyc"))
    .map((file) => {
      const sourceFolder = join(root, relative(mirror, dirname(file)));
      return { file, sourceFolder };
    });
}

/**
 * Lists the bytecode in the `__pycache__` folders below `root`. A root may be
 * as large as the user's home, so beyond its direct subfolders, the search
 * enters only folders with Python files.
 */
function listLocalBytecode(root: string): Bytecode[] {
  const hasPython = (folder: string) =>
    pathsIn(folder).some((path) => /\.pyc?$/.test(path));
  const skips = (folder: string) => {
    if (SKIPPED_FOLDER.test(basename(folder))) return true;
    const isDirectSubfolder = dirname(folder) === root;
    return !isDirectSubfolder && !hasPython(folder);
  };
  return filesIn(root, MAX_DEPTH, skips)
    .filter((file) =>
      file.endsWith(".pyc") && basename(dirname(file)) === CACHE
    )
    .map((file) => ({ file, sourceFolder: dirname(dirname(file)) }));
}

/** Whether Python would accept the file's time, although the source may have changed since. */
function mayHideEdit({ file, sourceFolder }: Bytecode): boolean {
  // The bytecode of "node.py" has a name such as "node.cpython-312.pyc".
  const [module] = basename(file).split(".");
  const source = statSync(join(sourceFolder, `${module}.py`));
  const mayHaveChanged = source.ctimeMs > statSync(file).mtimeMs - COMPILE_MS;
  if (!mayHaveChanged) return false;
  const recordedSeconds = readFileSync(file).readUInt32LE(TIME_OFFSET);
  return recordedSeconds === Math.floor(source.mtimeMs / 1000);
}
