/**
 * Makes a Python script's imports work although the script is in a subfolder of
 * its project. It finds the folder from which the project's modules are
 * imported, and adds that to `PYTHONPATH`.
 */
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import type { ImportRoot, Variables } from "../runtime.ts";
import { ancestorsOf, pathsIn, textOf } from "../shared/folders.ts";
import { hasTrusted } from "../shared/ownership.ts";

/** Captures the package of an import. A relative import has none. */
const IMPORT = /^(?:from|import) (\w*)/gm;

const MODULE_MISSING = 3;
/** Exits with {@linkcode MODULE_MISSING} if the interpreter lacks one of the modules in its arguments. */
const FIND_MODULES =
  `import sys, importlib.util as u; sys.exit(0 if all(map(u.find_spec, sys.argv[1:])) else ${MODULE_MISSING})`;

/**
 * Returns the settings with which a script can import the modules of its
 * project. Returns `undefined` if the script finds its imports by itself, or if
 * they aren't below the working directory. It may start `python` to check for a
 * module.
 */
export function importRootOf(
  path: string,
  env: Variables,
  python: string = process.platform === "win32" ? "python" : "python3",
): ImportRoot | undefined {
  const text = textOf(path);
  // Such a script arranges its own imports.
  if (text.includes("sys.path")) return undefined;
  const scriptFolder = resolve(dirname(path));
  const names = [...text.matchAll(IMPORT)].flatMap(([, name]) => name ?? []);
  const hasRelativeImport = names.includes("");
  if (hasRelativeImport) return runAsModule(path, env);
  const importsOnlyIn = (folder: string) =>
    names.filter((name) =>
      !hasModule(scriptFolder, scriptFolder, name) &&
      hasModule(scriptFolder, folder, name)
    );
  const isInCwd = (folder: string) =>
    ancestorsOf(folder).includes(resolve("."));
  const root = ancestorsOf(scriptFolder).slice(1).find((folder) =>
    isInCwd(folder) && importsOnlyIn(folder).length > 0
  );
  if (root === undefined) return undefined;
  // A file such as uuid.py must not hide the module that the script means.
  const args = ["-c", FIND_MODULES, ...importsOnlyIn(root)];
  const { status } = spawnSync(python, args, { cwd: tmpdir(), env });
  return status === MODULE_MISSING
    ? { env: variablesFor(root, env) }
    : undefined;
}

/** Runs a script as a module of its outermost package, as its relative imports require. */
function runAsModule(path: string, env: Variables): ImportRoot {
  const scriptFolder = resolve(dirname(path));
  const isPackage = (folder: string) =>
    hasTrusted(scriptFolder, folder, "__init__.py");
  const ancestors = ancestorsOf(scriptFolder).slice(1);
  const root = ancestors.find((folder) => !isPackage(folder)) ?? scriptFolder;
  const module = relative(root, path).replace(/\.py$/, "").replaceAll(sep, ".");
  return { env: variablesFor(root, env), args: ["-m", module] };
}

/** @param start The folder in which the search for the module has started. */
function hasModule(start: string, folder: string, name: string): boolean {
  if (hasTrusted(start, folder, `${name}.py`)) return true;
  const files = pathsIn(join(folder, name));
  return files.some((path) => path.endsWith(".py")) &&
    hasTrusted(start, folder, name);
}

function variablesFor(root: string, { PYTHONPATH }: Variables): Variables {
  return { PYTHONPATH: PYTHONPATH ? PYTHONPATH + delimiter + root : root };
}
