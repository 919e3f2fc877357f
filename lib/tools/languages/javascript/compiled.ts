/**
 * Checks whether a JavaScript file is older than the TypeScript from which it
 * was compiled.
 */
import { dirname, join, relative, resolve } from "node:path";
import type { StaleBuild } from "../runtime.ts";
import { ancestorsOf, isFile, textOf } from "../shared/folders.ts";
import { nearestTrusted } from "../shared/ownership.ts";
import { isOlder, staleBuild } from "../shared/stale.ts";
import { findNeeds } from "./needs.ts";
import { manifestAt, type Project, projectOf } from "./project.ts";
import { mappedFiles } from "./source_map.ts";

const OUTPUT_FOLDERS = ["dist", "build", "out"];
/** A relative import anywhere in a line, because compilers wrap and minify them. */
const IMPORT = /\b(?:from|import|require)[ (]*["'](\.[^"'\n]*)/g;
/** The start of an import or export of types only, which loads no module. */
const TYPE_IMPORT = /^(import|export) type\b[\w\s{},*$]*\bfrom\b/gm;

/**
 * Describes the stale build if a script, or a module that it imports, is older
 * than its source.
 *
 * @param runner The name and the flags of the interpreter.
 */
export function staleBuildOf(
  script: string,
  runner: readonly string[] = [],
): StaleBuild | undefined {
  if (!/\.[cm]?[jt]s$/.test(script)) return undefined;
  const files = listOwnModules(script, runner);
  // A bundle imports none of its own modules.
  const mayBeBundle = files.length === 1;
  const isStale = (file: string) => {
    const sources = listSources(file, { mayBeBundle });
    // A source that the runner loads itself needs no build.
    const compiledSources = sources.filter((source) => !files.includes(source));
    return isOlder(file, compiledSources);
  };
  const stale = files.filter((file) => file.endsWith("js")).find(isStale);
  if (stale === undefined) return undefined;
  const project = projectOf(script);
  const builtFile = script.endsWith("js") ? script : stale;
  return {
    ...staleBuild(builtFile, findBuildCommand(project), project.folder),
    source: findTypeScript(script),
  };
}

function findBuildCommand(
  { scripts, manager, hasPackageJson }: Project,
): string | undefined {
  if (!scripts["build"]) return undefined;
  return hasPackageJson ? `${manager} run build` : "deno task build";
}

/** Returns the files from which a file of JavaScript was compiled. */
function listSources(
  file: string,
  { mayBeBundle }: { mayBeBundle: boolean },
): string[] {
  const source = findTypeScript(file);
  if (source === undefined) return mappedFiles(file);
  // A bundle also contains those imports of its source that have no output of their own.
  const hasOwnOutput = (module: string) => {
    // The output mirrors the source: if "src/a.ts" becomes "dist/a.js", then
    // "src/lib/b.ts" becomes "dist/lib/b.js".
    const mirrored = join(file, relative(source, module));
    return isFile(mirrored.replace(/ts$/, "js"));
  };
  const bundled = mayBeBundle
    ? findNeeds(source).files.filter((module) => !hasOwnOutput(module))
    : [];
  return [source, ...bundled, ...mappedFiles(file)];
}

/** Returns a script and its own modules, as its runner finds them. */
function listOwnModules(script: string, runner: readonly string[]): string[] {
  const files = new Set([script]);
  // The loop also visits the files that it adds.
  for (const file of files) {
    const text = textOf(file).replace(TYPE_IMPORT, "");
    for (const [, name] of text.matchAll(IMPORT)) {
      if (name === undefined) continue;
      const imported = resolveImport(name, file, runner);
      if (imported) files.add(imported);
    }
  }
  return [...files];
}

/**
 * Returns the file that a relative import loads. If both TypeScript and
 * JavaScript exist, tsx prefers the TypeScript, and ts-node the JavaScript. Other
 * runners prefer the exact name, and then the TypeScript.
 */
function resolveImport(
  name: string,
  importer: string,
  runner: readonly string[],
): string | undefined {
  const path = resolve(dirname(importer), name);
  const compiled = [path, `${path}.js`, join(path, "index.js")];
  if (!importer.endsWith("ts")) return compiled.find(isFile);
  const sources = compiled.map((candidate) => candidate.replace(/js$/, "ts"));
  const command = runner.join(" ");
  if (/\btsx\b|--prefer-ts-exts/.test(command)) {
    return [...sources, ...compiled].find(isFile);
  }
  if (/\bts-node\b/.test(command)) {
    return [...compiled, ...sources].find(isFile);
  }
  return [path, ...sources, ...compiled].find(isFile);
}

/** Returns the TypeScript file that corresponds to a file of JavaScript, if there is one. */
function findTypeScript(file: string): string | undefined {
  if (!file.endsWith("js")) return undefined;
  // The source of "a.mjs" is "a.mts" or "a.ts".
  const sourceNames = (path: string) => [
    path.replace(/js$/, "ts"),
    path.replace(/[cm]js$/, "ts"),
  ];
  return inSourceFolders(file)
    .flatMap(sourceNames)
    .find((path) => path.endsWith("ts") && isFile(path));
}

/** Returns the paths that a compiled file would have in the folders that may hold its source. */
function inSourceFolders(file: string): string[] {
  const project = nearestTrusted(dirname(file), ["tsconfig.json"]) ??
    projectOf(file).folder;
  const { compilerOptions } = manifestAt(join(project, "tsconfig.json"));
  const { outDir, rootDir, noEmit }: Record<string, unknown> = Object(
    compilerOptions,
  );
  // A setting may be missing, or have the wrong type.
  const inProject = (...names: unknown[]) =>
    names.flatMap((name) =>
      typeof name === "string" ? resolve(project, name) : []
    );
  const output = inProject(outDir, ...OUTPUT_FOLDERS).find((folder) =>
    ancestorsOf(file).includes(folder)
  );
  if (output === undefined) {
    const compilesInPlace = !outDir && !noEmit;
    return compilesInPlace ? [file] : [];
  }
  return inProject(rootDir, "src", ".").map((folder) =>
    join(folder, relative(output, file))
  );
}
