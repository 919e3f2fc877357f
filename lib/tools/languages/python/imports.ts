/** Finds the folder from which a script's project imports its own modules. */
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import type { ImportRoot, Variables } from "../runtime.ts";
import { ancestorsOf, isFile, pathsIn, textOf } from "../shared/folders.ts";

/** Captures the package of an import. A relative import has none. */
const IMPORT = /^(?:from|import) (\w*)/gm;

const MODULE_MISSING = 3;
/** Exits with {@linkcode MODULE_MISSING} if the interpreter lacks one of the modules in its arguments. */
const FIND =
  `import sys, importlib.util as u; sys.exit(0 if all(map(u.find_spec, sys.argv[1:])) else ${MODULE_MISSING})`;

/** Returns `undefined` if the script finds its imports by itself, or if they aren't in the working directory. */
export function importRootOf(
  path: string,
  env: Variables,
  python: string = process.platform === "win32" ? "python" : "python3",
): ImportRoot | undefined {
  const text = textOf(path);
  if (text.includes("sys.path")) return undefined;
  const own = resolve(dirname(path));
  const outer = ancestorsOf(own).slice(1);
  const names = [...text.matchAll(IMPORT)].flatMap(([, name]) => name ?? []);
  const hasRelativeImport = names.includes("");
  if (hasRelativeImport) {
    // The script must run as a module of its outermost package.
    const isPackage = (folder: string) => isFile(join(folder, "__init__.py"));
    const root = outer.find((folder) => !isPackage(folder)) ?? own;
    const module = relative(root, path).replace(/\.py$/, "").replaceAll(
      sep,
      ".",
    );
    return { env: variablesFor(root, env), args: ["-m", module] };
  }
  const wanted = (folder: string) =>
    names.filter((name) => hasModule(folder, name) && !hasModule(own, name));
  const root = outer.find((folder) =>
    ancestorsOf(folder).includes(resolve(".")) && wanted(folder).length > 0
  );
  if (root === undefined) return undefined;
  // A file such as uuid.py must not hide the module that the script means.
  const { status } = spawnSync(python, ["-c", FIND, ...wanted(root)], {
    cwd: tmpdir(),
    env,
  });
  return status === MODULE_MISSING
    ? { env: variablesFor(root, env) }
    : undefined;
}

function hasModule(folder: string, name: string): boolean {
  return isFile(join(folder, `${name}.py`)) ||
    pathsIn(join(folder, name)).some((path) => path.endsWith(".py"));
}

function variablesFor(root: string, { PYTHONPATH }: Variables): Variables {
  return { PYTHONPATH: PYTHONPATH ? PYTHONPATH + delimiter + root : root };
}
