/** Reads the manifests of projects for Deno, Bun and Node.js. */
import { dirname, join, relative } from "node:path";
import type { Projects } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile, textOf } from "../shared/folders.ts";
import { parseCommand } from "./start_script.ts";
import { orElse } from "../../../util/or_else.ts";

export const DENO_MANIFESTS: readonly string[] = ["deno.json", "deno.jsonc"];
const MANIFESTS = [...DENO_MANIFESTS, "package.json"];
/** The files that show each package manager. The default is npm. */
const MANAGERS = {
  bun: ["bun.lock", "bun.lockb", "bunfig.toml"],
  pnpm: ["pnpm-lock.yaml"],
  yarn: ["yarn.lock"],
};
/** A string, which the group keeps, or a comment or a trailing comma of JSONC. */
const JSONC =
  /("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\/|,(?=(?:\s|\/\/.*\n)*[\]}])/g;
const SCRIPT = /[\w./-]+\.[cm]?[jt]s\b/g;
/** A compiler's output. The group is its path in the source folder, without the extension. */
const OUTPUT = /^(?:\.\/)?(?:(?:dist|build|out)\/)?(.*)\.js$/;

/** The project that a script belongs to. */
export interface Project {
  /** The folder of its manifest, or else that of the script. */
  folder: string;
  hasDenoJson: boolean;
  hasPackageJson: boolean;
  manager: string;
  /** The names of the packages in its `package.json`, and in that of its workspace. */
  packages: readonly string[];
  /** Whether its files are ES modules. */
  isModule: boolean;
  /** The commands of its scripts or tasks, by their names. */
  scripts: Readonly<Record<string, string>>;
}

export const projects: Projects = {
  manifests: MANIFESTS,
  programsOf(folder) {
    const { start, dev } = scriptsIn(folder);
    const fileOf = (command = "") => {
      const file = parseCommand(command, folder)?.file;
      return file ? relative(folder, file).replaceAll("\\", "/") : command;
    };
    const fields = MANIFESTS.filter((name) => hasAny(folder, [name])).flatMap(
      (name) => {
        const { bin, main, module, exports } = manifestAt(join(folder, name));
        const mains = main ? [main, `${main}.js`, `${main}/index.js`] : [];
        return [fileOf(start), bin, ...mains, module, fileOf(dev), exports];
      },
    );
    // The first field that names an existing file counts.
    return fields.map((field) =>
      (JSON.stringify(field)?.match(SCRIPT) ?? []).flatMap((name) =>
        sourceOf(folder, name) ?? []
      )
    ).find(({ length }) => length > 0) ?? [];
  },
};

/** A manifest may name the compiler's output, which can be missing or out of date. */
function sourceOf(folder: string, name: string): string | undefined {
  const [, stem] = OUTPUT.exec(name) ?? [];
  return [...stem ? [`${stem}.ts`, `src/${stem}.ts`] : [], name]
    .map((one) => join(folder, one)).find(isFile);
}

export function projectOf(script: string): Project {
  const folders = ancestorsOf(dirname(script));
  const folder = folders.find((one) => hasAny(one, MANIFESTS)) ?? folders[0]!;
  const [own = {}, ...outer] = ancestorsOf(folder).map((one) =>
    manifestAt(join(one, "package.json"))
  );
  const packages = [own, ...outer.filter((one) => one["workspaces"])]
    .flatMap(({ dependencies, devDependencies }) =>
      Object.keys({ ...Object(dependencies), ...Object(devDependencies) })
    );
  const scripts = scriptsIn(folder);
  const namesBun = /\bbun\b/.test(JSON.stringify([packages, scripts]));
  // A workspace has its lock file at the top.
  const [locked] = folders.flatMap((one) =>
    Object.entries(MANAGERS).flatMap(([name, files]) =>
      hasAny(one, files) ? name : []
    )
  );
  return {
    folder,
    hasDenoJson: hasAny(folder, DENO_MANIFESTS),
    hasPackageJson: hasAny(folder, ["package.json"]),
    manager: locked ?? (namesBun ? "bun" : "npm"),
    packages,
    isModule: own["type"] === "module",
    scripts,
  };
}

function scriptsIn(folder: string): Record<string, string> {
  return Object.fromEntries(
    MANIFESTS.toReversed().flatMap((name) => {
      const { tasks, scripts } = manifestAt(join(folder, name));
      return Object.entries(Object(tasks ?? scripts))
        .map(([name, task]) => [name, String(Object(task).command ?? task)]);
    }),
  );
}

/** Returns the path of a file in the `node_modules` of a project, or of its workspace. */
export function installed(
  { folder }: Project,
  path: string,
): string | undefined {
  return ancestorsOf(folder).map((one) => join(one, "node_modules", path)).find(
    isFile,
  );
}

export function manifestAt(path: string): Record<string, unknown> {
  const json = textOf(path).replace(JSONC, "$1");
  return orElse(() => Object(JSON.parse(json)), {}); // the interpreter reports a damaged manifest
}
