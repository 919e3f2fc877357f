/** Reads the manifests of projects for Deno, Bun and Node.js. */
import { dirname, join, relative, resolve } from "node:path";
import { isObject } from "../../../util/is_object.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Projects } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile, textOf } from "../shared/folders.ts";
import {
  findTrusted,
  hasTrusted,
  nearestTrusted,
} from "../shared/ownership.ts";
import { parseCommand } from "./start_script.ts";

/** The names of Deno's configuration file. */
export const DENO_MANIFESTS: readonly string[] = ["deno.json", "deno.jsonc"];
const MANIFESTS = [...DENO_MANIFESTS, "package.json"];
/** The files that show each package manager. The default is npm. */
const MANAGERS = {
  bun: ["bun.lock", "bun.lockb", "bunfig.toml"],
  pnpm: ["pnpm-lock.yaml"],
  yarn: ["yarn.lock"],
};
/** Matches a comment. It also captures strings, so that their text is skipped. */
const COMMENT = /("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g;
/** Matches a comma before a closing bracket. It captures strings, too. */
const TRAILING_COMMA = /("(?:[^"\\]|\\.)*")|,(?=\s*[\]}])/g;
/** The name of a script in a path or a command. */
const SCRIPT = /[\w./-]+\.[cm]?[jt]s\b/g;
/** A compiler's output. The group is its path in the source folder, without the extension. */
const OUTPUT = /^(?:\.\/)?(?:(?:dist|build|out)\/)?(.*)\.js$/;

/** The project that a script belongs to. */
export interface Project {
  /** The folder of its manifest, or else that of the script. */
  folder: string;
  /** The folder of the script, in which searches start. */
  scriptFolder: string;
  hasDenoJson: boolean;
  hasPackageJson: boolean;
  /** The package manager, such as "npm". */
  manager: string;
  /** The names of the packages in its `package.json`, and in that of its workspace. */
  packages: readonly string[];
  /** Whether its files are ES modules. */
  isModule: boolean;
  /** The commands of its scripts or tasks, by their names. */
  scripts: Readonly<Record<string, string>>;
}

/** Finds the programs in projects for Deno, Bun and Node.js. */
export const projects: Projects = { manifests: MANIFESTS, programsOf };

/**
 * Returns a project's programs: the scripts in the first field of its manifests
 * that names an existing file.
 */
function programsOf(folder: string): string[] {
  for (const field of entryFields(folder)) {
    const names = stringsIn(field).flatMap((text) => text.match(SCRIPT) ?? []);
    const scripts = names.flatMap((name) => findSource(folder, name) ?? []);
    if (scripts.length > 0) return scripts;
  }
  return [];
}

/** Returns the fields of a project's manifests that may name its programs, the most reliable first. */
function entryFields(folder: string): unknown[] {
  const { start, dev } = scriptsIn(folder);
  // If a command is too complex to parse, any script in its text counts.
  const fileOf = (command = "") => {
    const file = parseCommand(command, folder)?.file;
    return file ? relative(folder, file).replaceAll("\\", "/") : command;
  };
  return MANIFESTS.filter((name) => hasAny(folder, [name])).flatMap((name) => {
    const { bin, main, module, exports } = manifestAt(join(folder, name));
    // As in `require`, "main" may leave out the extension or "/index.js".
    const mains = main ? [main, `${main}.js`, `${main}/index.js`] : [];
    return [fileOf(start), bin, ...mains, module, fileOf(dev), exports];
  });
}

/** Returns all strings in a JSON value. Keys count, too, as `exports` may name a script in one. */
function stringsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(stringsIn);
  return isObject(value) ? Object.entries(value).flatMap(stringsIn) : [];
}

/**
 * Returns the existing file for a name in a manifest. The name may be that of
 * the compiler's output, which can be missing or out of date, so the TypeScript
 * source is preferred.
 */
function findSource(folder: string, name: string): string | undefined {
  const [, stem] = OUTPUT.exec(name) ?? [];
  const sources = stem ? [`${stem}.ts`, `src/${stem}.ts`] : [];
  return [...sources, name].map((path) => join(folder, path)).find(isFile);
}

/** Finds and describes the project that a script belongs to. */
export function projectOf(script: string): Project {
  const scriptFolder = resolve(dirname(script));
  const manifestFolder = nearestTrusted(scriptFolder, MANIFESTS);
  const folder = manifestFolder ?? scriptFolder;
  const has = (names: readonly string[]) =>
    manifestFolder !== undefined && hasAny(manifestFolder, names);
  const hasPackageJson = has(["package.json"]);
  const own = hasPackageJson ? manifestAt(join(folder, "package.json")) : {};
  const packages = [own, ...workspacesAbove(folder)].flatMap(listDependencies);
  const scripts = manifestFolder ? scriptsIn(manifestFolder) : {};
  // Without a lock file, "@types/bun" or "bun run" still shows that the project is for Bun.
  const namesBun = stringsIn([packages, scripts]).some((text) =>
    /\bbun\b/.test(text)
  );
  return {
    folder,
    scriptFolder,
    hasDenoJson: has(DENO_MANIFESTS),
    hasPackageJson,
    manager: findManager(scriptFolder) ?? (namesBun ? "bun" : "npm"),
    packages,
    isModule: own["type"] === "module",
    scripts,
  };
}

/** Returns the manifests of the workspaces that contain a project. */
function workspacesAbove(folder: string): Record<string, unknown>[] {
  return ancestorsOf(folder).slice(1).flatMap((ancestor) => {
    const manifest = manifestAt(join(ancestor, "package.json"));
    const isWorkspace = Boolean(manifest["workspaces"]) &&
      hasTrusted(folder, ancestor, "package.json");
    return isWorkspace ? [manifest] : [];
  });
}

function listDependencies(manifest: Record<string, unknown>): string[] {
  const { dependencies, devDependencies } = manifest;
  return Object.keys({ ...Object(dependencies), ...Object(devDependencies) });
}

/**
 * Returns the package manager of the nearest lock file. A workspace has its
 * lock file in its top folder.
 */
function findManager(folder: string): string | undefined {
  for (const ancestor of ancestorsOf(folder)) {
    for (const [manager, files] of Object.entries(MANAGERS)) {
      if (files.some((file) => hasTrusted(folder, ancestor, file))) {
        return manager;
      }
    }
  }
  return undefined;
}

/** Returns the commands of a project by their names. Deno's tasks win over the scripts of `package.json`. */
function scriptsIn(folder: string): Record<string, string> {
  const commands: Record<string, string> = {};
  for (const manifest of MANIFESTS.toReversed()) {
    const { tasks, scripts } = manifestAt(join(folder, manifest));
    for (const [name, task] of Object.entries(Object(tasks ?? scripts))) {
      commands[name] = commandOfTask(task);
    }
  }
  return commands;
}

/** A task of Deno is either a command, or an object with a command. */
function commandOfTask(task: unknown): string {
  const command = isObject(task) ? task["command"] : undefined;
  return String(command ?? task);
}

/** Returns the path of a file in the `node_modules` of a project, or of its workspace. */
export function findInstalled(
  { scriptFolder }: Project,
  path: string,
): string | undefined {
  return findTrusted(scriptFolder, `node_modules/${path}`);
}

/**
 * Reads a file of JSON with comments. A missing or damaged file has no fields.
 */
export function manifestAt(path: string): Record<string, unknown> {
  const withoutComments = textOf(path).replace(COMMENT, "$1");
  const json = withoutComments.replace(TRAILING_COMMA, "$1");
  return orElse(() => Object(JSON.parse(json)), {}); // the interpreter reports a damaged manifest
}
