/** Fills in the templates of new projects, which are in `embedded/`. */
import { Buffer } from "node:buffer";
import { isAbsolute, relative, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Files } from "../../tools/process/files.ts";
import { EMBEDDED } from "../../tools/util/embedded.ts";
import { EXPORTS, IS_SOURCE, LIB_URL } from "../../tools/util/installation.ts";
import { quotedForSh } from "../../tools/util/shell.ts";
import type { Packages } from "./packages.ts";

/** The runtimes that have a template. */
export const RUNTIMES = ["deno", "node"] as const;
export type Runtime = typeof RUNTIMES[number];

/** The path of the checkout; `undefined` in the binary and in the npm package. */
export const CHECKOUT: string | undefined = IS_SOURCE
  ? fileURLToPath(new URL("../", LIB_URL))
  : undefined;

/** In the templates, this word stands for the checkout, or for the package of the commands. */
const PLACEHOLDER = "GYRE_FOLDER";
/** Matches a script of the checkout in a task's command, and captures the rest of its path. */
const TEMPLATE_SCRIPT = /GYRE_FOLDER(\/\S+)/;
/** The start of the template's commands that need the task "setup", which a copy lacks. */
const SETUP_STEP = "deno task --quiet setup --no-wait && ";
/** The folder of a project's copy of the library. */
const COPY = "gyre";

/** The parts of the template's `deno.json` that depend on where Gyre is. */
interface DenoConfig {
  imports: Record<string, string>;
  links?: string[];
  exclude: string[];
  tasks: Record<string, Task> & Record<"gyre" | "compile", Task>;
}

interface Task {
  description: string;
  command: string;
}

/** The part of the template's `package.json` that depends on where Gyre is. */
interface NodeConfig {
  devDependencies: Record<string, string>;
}

/** Returns the files of a project for Deno in `dir` that links to a checkout. */
export function linkedProject(dir: string, checkout: string): Files {
  const path = pathBetween(dir, checkout);
  const files = fillTemplate("deno", path);
  edit<DenoConfig>(files, "deno.json", (config) => linkTo(path, config));
  return files;
}

/** Returns the files of a project in `dir` that has a copy of the library, and refers to the commands. */
export function projectWithCopy(
  dir: string,
  runtime: Runtime,
  { library, commands }: Packages,
): Files {
  const path = pathBetween(dir, commands);
  const files = fillTemplate(runtime, path);
  if (runtime === "deno") {
    edit<DenoConfig>(files, "deno.json", (config) => useCopy(path, config));
  } else {
    edit<NodeConfig>(files, "package.json", ({ devDependencies }) => {
      devDependencies["@gyre/cli"] = isUrl(path) ? path : `file:${path}`;
    });
  }
  for (const [name, bytes] of library) files.set(`${COPY}/${name}`, bytes);
  return files;
}

/** Returns the files of a runtime's template. Its README links to the docs in `gyrePath`. */
function fillTemplate(runtime: Runtime, gyrePath: string): Files {
  const prefix = `new/${runtime}/`;
  const files: Files = new Map();
  for (const [path, template] of Object.entries(EMBEDDED)) {
    if (!path.startsWith(prefix)) continue;
    const name = path.slice(prefix.length);
    const text = name === "README.md"
      ? template.replaceAll(PLACEHOLDER, () => toUrl(gyrePath))
      : template;
    // Under its real name, this file would apply to the template itself.
    files.set(name === "gitignore" ? ".gitignore" : name, Buffer.from(text));
  }
  return files;
}

/** Changes a file of JSON. */
function edit<Config>(
  files: Files,
  name: string,
  change: (config: Config) => void,
): void {
  const config: Config = JSON.parse(String(files.get(name)));
  change(config);
  files.set(name, Buffer.from(`${JSON.stringify(config, null, 2)}\n`));
}

/** Returns the relative path between two folders, with slashes, or the target's URL if it is on another drive. */
function pathBetween(start: string, target: string): string {
  const path = relative(start, target);
  return isAbsolute(path)
    ? pathToFileURL(target).href.replace(/\/$/, "")
    : path.replaceAll(sep, "/");
}

function isUrl(path: string): boolean {
  return path.startsWith("file:");
}

/** Escapes a result of {@linkcode pathBetween} for a link or an import. */
function toUrl(path: string): string {
  if (isUrl(path)) return path;
  return encodeURI(path).replace(/[#?]/g, encodeURIComponent);
}

/** Points the link, and the scripts of the tasks, to a checkout. */
function linkTo(checkout: string, config: DenoConfig): void {
  config.links = [checkout];
  for (const task of Object.values(config.tasks)) {
    task.command = task.command.replace(
      TEMPLATE_SCRIPT,
      (_, script) => quotedForSh(checkout + script),
    );
  }
}

/** Imports Gyre from its two packages, and replaces the scripts that only a checkout has. */
function useCopy(commands: string, config: DenoConfig): void {
  const { imports, tasks } = config;
  const built = `./${COPY}/dist/npm`;
  // An upgrade replaces the folder gyre/ but keeps deno.json, so future versions
  // of Gyre must keep these paths.
  for (const subpath of Object.keys(EXPORTS)) {
    const module = subpath === "" ? "/mod" : subpath;
    imports[`@gyre/node${subpath}`] = `${built}${module}.js`;
  }
  imports["@gyre/node/sim/cli"] = `${built}/sim_cli.js`;
  imports["@gyre/cli/"] = `${toUrl(commands)}/`;
  delete config.links;
  config.exclude.push(`${COPY}/`);
  delete tasks["setup"];
  tasks.gyre.command = "deno run -A @gyre/cli/gyre.js";
  tasks.compile.command = "deno compile --output dist/node main.ts";
  for (const task of Object.values(tasks)) {
    task.command = task.command.replace(SETUP_STEP, "");
  }
}
