/** Reads the manifests of projects for Deno, Bun and Node.js. */
import { dirname, join } from "node:path";
import type { Projects } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile, textOf } from "../shared/folders.ts";

const DENO_MANIFESTS = ["deno.json", "deno.jsonc"];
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
  /** The names of the packages in its `package.json`. */
  packages: readonly string[];
}

export const projects: Projects = {
  manifests: MANIFESTS,
  programsOf(folder) {
    const fields = MANIFESTS.flatMap((name) => {
      const { tasks, scripts, bin, main, module, exports } = manifestAt(
        join(folder, name),
      );
      const { start, dev } = Object(tasks ?? scripts);
      return [
        start?.command ?? start,
        bin,
        main,
        module,
        dev?.command ?? dev,
        exports,
      ];
    });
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
  const { dependencies, devDependencies, scripts } = manifestAt(
    join(folder, "package.json"),
  );
  const packages = Object.keys({
    ...Object(dependencies),
    ...Object(devDependencies),
  });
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
  };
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

function manifestAt(path: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(textOf(path).replace(JSONC, "$1")));
  } catch {
    return {}; // the interpreter reports a damaged manifest
  }
}
