/**
 * Runs a module that only exports its node, and doesn't start it. The file
 * `node.ts` from `gyre new` is such a module.
 */
import { realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { anyOf } from "../../util/any_of.ts";
import { GYRE_PACKAGE } from "../../util/installation.ts";
import type { Launch } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { hasGyreManifest, pathOf } from "../shared/own_files.ts";
import {
  DENO_MANIFESTS,
  findInstalled,
  manifestAt,
  type Project,
} from "./project.ts";

/** Matches an unindented call that starts a node, such as "await node.run()" or "Deno.exit(main())". */
const START_CALL =
  /^((Deno|process)\.exit\()?(await |new |void )?([\w.()]+\.)?(main|run|serve|start|listen|on)\(/;
/** Matches a listener that is chained to a `require`, as in `require("readline").….on("line", …)`. */
const LISTENER_ON_REQUIRE = /^require\(.*\.on\(/;
/** Matches the check that a script is the entry point, in an ES module or in CommonJS. */
const MAIN_GUARD = /^if \((import\.meta|require)\.main\b/;
/**
 * Matches a script that starts its node itself, with a line such as "await
 * node.run()" or "if (import.meta.main)".
 */
export const STARTS_NODE: RegExp = anyOf([
  START_CALL,
  LISTENER_ON_REQUIRE,
  MAIN_GUARD,
], "m");
/** The two ways to export a node: as `setUp`, or as a default function that takes a `node`. */
const NAMED_EXPORT = /^export (.*|\{[^}]*)\bsetUp\b/m;
const DEFAULT_EXPORT = /^export default [\w ]*\(\s*(node|\w+: Node)\b/m;
const STDIO = `${GYRE_PACKAGE}/stdio`;

/** Whether a script exports a function that sets up a node, and doesn't start that node. */
export function isNodeModule(path: string): boolean {
  const text = textOf(path);
  return (NAMED_EXPORT.test(text) || DEFAULT_EXPORT.test(text)) &&
    !STARTS_NODE.test(text);
}

/** Returns the specifier of `@gyre/node/stdio` in a project's own copy of Gyre, if it has one. */
export function stdioOf(project: Project): string | undefined {
  const manifests = DENO_MANIFESTS.map((name) => join(project.folder, name));
  if (manifests.some(providesGyre)) return STDIO;
  const path = findInstalled(project, `${GYRE_PACKAGE}/dist/npm/stdio.js`);
  if (path === undefined) return undefined;
  return pathToFileURL(realpathSync(path)).href;
}

/** Whether a `deno.json` names Gyre's package, or links to a checkout. */
function providesGyre(manifest: string): boolean {
  if (textOf(manifest).includes(GYRE_PACKAGE)) return true;
  const { links } = manifestAt(manifest);
  if (!Array.isArray(links)) return false;
  return links.some((link) =>
    hasGyreManifest(resolve(dirname(manifest), pathOf(String(link))))
  );
}

/**
 * Adds a script to a command, which the runtime loads first, and which serves
 * the module's node over stdio. The module stays the entry point, because Deno
 * looks for the project's settings from there.
 */
export function servingNode(
  path: string,
  launched: Launch,
  stdio: string = STDIO,
): Launch {
  const url = pathToFileURL(path).href;
  // Deno loads the observer and the probe only after this preload has ended.
  const code = `const serve = async () => {
const { run } = await import(${JSON.stringify(stdio)});
const node = await import(${JSON.stringify(url)});
(globalThis.Deno ?? process).exit(await run(node.setUp ?? node.default));
};
globalThis.Deno ? addEventListener("load", serve) : await serve();`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(code)}`;
  return {
    ...launched,
    // The last argument is the script, and the runtime's flags must precede it.
    args: launched.args.toSpliced(-1, 0, preload),
    firstLine: undefined,
  };
}
