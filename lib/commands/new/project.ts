/** Fills in the templates of new projects. */
import { Buffer } from "node:buffer";
import { isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { type Files, readFiles } from "../../tools/process/files.ts";
import { EXPORTS, IS_SOURCE, LIB_URL } from "../../tools/util/installation.ts";
import { quotedForSh } from "../../tools/util/shell.ts";

/** The runtimes that have a template. */
export const RUNTIMES = ["deno", "node"] as const;
export type Runtime = typeof RUNTIMES[number];

/** The path of the checkout; `undefined` in the binary and in the npm package. */
export const CHECKOUT: string | undefined = IS_SOURCE
  ? fileURLToPath(new URL("../", LIB_URL))
  : undefined;

/** The path to Gyre in the templates. */
const TEMPLATE_PATH = "../..";
/** Matches a script below that path in a task's command, and captures the rest of the script's path. */
const TEMPLATE_SCRIPT = /\.\.\/\.\.(\/\S+)/;
/** Matches the path of a template's file, and captures its runtime and its name. */
const TEMPLATE_FILE = /^templates\/(\w+)\/([^/]+)$/;
/** The start of the template's commands that need the task "setup", which a copy lacks. */
const SETUP_STEP = "deno task --quiet setup --no-wait && ";
/** The folder of a project's copy of the package. */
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

/** Returns the files of a project for Deno in `dir` that links to a checkout. */
export function linkedProject(dir: string, checkout: string): Files {
  const gyrePath = pathBetween(dir, checkout);
  const templates = readFiles(checkout, ["templates"]);
  return fillTemplate(
    templates,
    "deno",
    gyrePath,
    (config) => linkTo(gyrePath, config),
  );
}

/** Returns the files of a project with its own copy of Gyre's npm package. */
export function projectWithCopy(runtime: Runtime, packageFiles: Files): Files {
  const files = fillTemplate(packageFiles, runtime, COPY, useCopy);
  for (const [path, bytes] of packageFiles) files.set(join(COPY, path), bytes);
  return files;
}

/**
 * Picks a runtime's template from `files`, and inserts the path to Gyre.
 *
 * @param adapt Inserts that path into `deno.json`, where replacing text isn't enough.
 */
function fillTemplate(
  files: Files,
  runtime: Runtime,
  gyrePath: string,
  adapt: (config: DenoConfig) => void,
): Files {
  const filled: Files = new Map();
  for (const [path, bytes] of files) {
    const [, fileRuntime, name] = TEMPLATE_FILE.exec(path) ?? [];
    if (fileRuntime !== runtime || name === undefined) continue;
    let text = bytes.toString();
    if (name === "deno.json") {
      const config: DenoConfig = JSON.parse(text);
      adapt(config);
      text = `${JSON.stringify(config, null, 2)}\n`;
    } else {
      text = text.replaceAll(TEMPLATE_PATH, () => gyrePath);
    }
    // npm drops files named .gitignore from packages.
    filled.set(name === "gitignore" ? ".gitignore" : name, Buffer.from(text));
  }
  return filled;
}

/** Returns the relative path between two folders, with slashes, or the target's URL if it is on another drive. */
function pathBetween(start: string, target: string): string {
  const path = relative(start, target);
  return isAbsolute(path)
    ? pathToFileURL(target).href.replace(/\/$/, "")
    : path.replaceAll(sep, "/");
}

/**
 * Points the link, and the scripts of the tasks, to a checkout.
 *
 * @param gyrePath The checkout's path from the project, or its URL.
 */
function linkTo(gyrePath: string, config: DenoConfig): void {
  config.links = [gyrePath];
  for (const task of Object.values(config.tasks)) {
    task.command = task.command.replace(
      TEMPLATE_SCRIPT,
      (_, script) => quotedForSh(gyrePath + script),
    );
  }
}

/** Imports Gyre from the copy, and replaces the scripts that only a checkout has. */
function useCopy(config: DenoConfig): void {
  const { imports, tasks } = config;
  const built = `./${COPY}/dist/npm`;
  // An upgrade replaces the folder gyre/ but keeps deno.json, so future versions
  // of Gyre must keep these paths.
  for (const subpath of Object.keys(EXPORTS)) {
    const module = subpath === "" ? "/mod" : subpath;
    imports[`@gyre/node${subpath}`] = `${built}${module}.js`;
  }
  imports["@gyre/node/sim/cli"] = `${built}/lib/commands/sim/cli.js`;
  delete config.links;
  config.exclude.push(`${COPY}/`);
  delete tasks["setup"];
  tasks.gyre.command = `deno run -A --config deno.json ${built}/gyre.js`;
  tasks.compile.command = "deno compile --output dist/node main.ts";
  for (const task of Object.values(tasks)) {
    task.command = task.command.replace(SETUP_STEP, "");
  }
}
