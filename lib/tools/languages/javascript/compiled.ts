/** Finds the TypeScript from which a file of JavaScript was compiled. */
import { dirname, join, relative, resolve } from "node:path";
import type { StaleBuild } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile, textOf } from "../shared/folders.ts";
import { isOlder, staleBuild } from "../shared/stale.ts";
import { needsOf } from "./needs.ts";
import { manifestAt, projectOf } from "./project.ts";
import { mappedFiles } from "./source_map.ts";

const OUTPUT_FOLDERS = ["dist", "build", "out"];
/** A relative import anywhere in a line, because compilers wrap and minify them. */
const IMPORT = /\b(?:from|import|require)[ (]*["'](\.[^"'\n]*)/g;
const TYPE_IMPORT = /^(import|export) type\b[\w\s{},*$]*\bfrom\b/gm;

/** Says whether a script, or a module that it imports, is older than its source. */
export function staleBuildOf(
  script: string,
  runner: readonly string[] = [],
): StaleBuild | undefined {
  if (!/\.[cm]?[jt]s$/.test(script)) return undefined;
  const files = modulesOf(script, runner);
  const stale = files.filter((file) => file.endsWith("js")).find((file) => {
    const source = sourceOf(file);
    // A bundle also contains the imports of its source.
    const imported = source && files.length === 1
      ? needsOf(source).files.filter((one) =>
        !isFile(join(file, relative(source, one)).replace(/ts$/, "js"))
      )
      : [];
    const sources = [source ?? [], imported, mappedFiles(file)].flat();
    return isOlder(
      file,
      sources.filter((one) => !files.includes(one)),
    );
  });
  if (stale === undefined) return undefined;
  const { scripts, manager, folder, hasPackageJson } = projectOf(script);
  const run = hasPackageJson ? `${manager} run` : "deno task";
  const build = script.endsWith("js") ? script : stale;
  return {
    ...staleBuild(build, scripts["build"] && `${run} build`, folder),
    source: sourceOf(script),
  };
}

/** Returns a script and its own modules, as its runner finds them. */
function modulesOf(script: string, runner: readonly string[]): string[] {
  const files = new Set([script]);
  // The loop also visits the files that it adds.
  for (const file of files) {
    const text = textOf(file).replace(TYPE_IMPORT, "");
    for (const [, name] of text.matchAll(IMPORT)) {
      const found = resolveImport(name!, file, runner);
      if (found) files.add(found);
    }
  }
  return [...files];
}

/** Runners differ in their choice between TypeScript and the JavaScript beside it. */
function resolveImport(
  name: string,
  importer: string,
  runner: readonly string[],
): string | undefined {
  const path = resolve(dirname(importer), name);
  const compiled = [path, `${path}.js`, join(path, "index.js")];
  if (!importer.endsWith("ts")) return compiled.find(isFile);
  const sources = compiled.map((one) => one.replace(/js$/, "ts"));
  const command = runner.join(" ");
  if (/\btsx\b|--prefer-ts-exts/.test(command)) {
    return [...sources, ...compiled].find(isFile);
  }
  if (/\bts-node\b/.test(command)) {
    return [...compiled, ...sources].find(isFile);
  }
  return [path, ...sources, ...compiled].find(isFile);
}

function sourceOf(file: string): string | undefined {
  if (!file.endsWith("js")) return undefined;
  const folder =
    ancestorsOf(dirname(file)).find((one) => hasAny(one, ["tsconfig.json"])) ??
      projectOf(file).folder;
  const { outDir, rootDir, noEmit } = Object(
    manifestAt(join(folder, "tsconfig.json"))["compilerOptions"],
  );
  const inProject = (...names: unknown[]) =>
    names.flatMap((name) =>
      typeof name === "string" ? resolve(folder, name) : []
    );
  const output = inProject(outDir, ...OUTPUT_FOLDERS)
    .find((one) => ancestorsOf(file).includes(one));
  const places = output
    ? inProject(rootDir, "src", ".").map((one) =>
      join(one, relative(output, file))
    )
    : outDir || noEmit
    ? []
    : [file];
  return places.flatMap((
    one,
  ) => [one.replace(/js$/, "ts"), one.replace(/[cm]js$/, "ts")])
    .find((one) => one.endsWith("ts") && isFile(one));
}
