/**
 * Tells the user's source files from installed packages, and from any copy of
 * Gyre. All languages share this rule.
 */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { anyOf } from "../../util/any_of.ts";
import { memoized } from "../../../util/memoized.ts";
import { GYRE_PACKAGE, LIB_URL } from "../../util/installation.ts";
import { orElse } from "../../../util/or_else.ts";
import { ancestorsOf, textOf } from "./folders.ts";

/** Matches a URL on the web. */
const WEB_URL = /^https?:/;
/** Matches the folders in which package managers keep other people's code. */
const PACKAGE_FOLDER =
  /\/(node_modules|(site|dist)-packages|vendor|pkg\/mod|\.cargo|\.rustup|deno\/npm|npm\/registry[^/]*)\//;
/** Matches the location of other people's code. */
const INSTALLED = anyOf([WEB_URL, PACKAGE_FOLDER]);
/** The library's folder in a checkout, and in the npm package. */
const IN_GYRE = /\/(dist\/npm|lib)\//;

/** A cached {@linkcode hasGyreManifest}. */
const isGyreRoot = memoized(hasGyreManifest);

/** Whether a path or a URL from a stack belongs to the user's own code. */
export function isOwnFile(file: string): boolean {
  return !INSTALLED.test(file.replaceAll("\\", "/")) && !isGyreFile(file);
}

/** Whether a file belongs to Gyre's library. A project may link to it, or have a copy. */
export function isGyreFile(file: string): boolean {
  const path = pathOf(file);
  if (!IN_GYRE.test(path.replaceAll("\\", "/"))) return false;
  if (path.startsWith(pathOf(LIB_URL))) return true;
  const hasFileInLibrary = (folder: string) =>
    ["lib/", "dist/npm/"].some((library) =>
      path.startsWith(join(folder, library))
    );
  return ancestorsOf(path).some((folder) =>
    hasFileInLibrary(folder) && isGyreRoot(folder)
  );
}

/** Turns a file's URL into its path, and leaves all else as it is. */
export function pathOf(file: string): string {
  if (!file.startsWith("file:")) return file;
  return orElse(() => fileURLToPath(file), file); // a log may have any text
}

/** Whether a folder is a checkout or a package of Gyre. */
export function hasGyreManifest(folder: string): boolean {
  return ["deno.json", "package.json"].some((name) =>
    textOf(join(folder, name)).includes(`"name": "${GYRE_PACKAGE}"`)
  );
}
