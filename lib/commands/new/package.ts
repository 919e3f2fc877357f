/** The files of the npm package, which `gyre new` copies into projects. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { readAsset } from "../../tools/process/assets.ts";
import { type Files, readFiles, unpack } from "../../tools/process/files.ts";
import { IS_PACKAGE, LIB } from "../../util/installation.ts";

/**
 * The paths that the package contains. The list `files` in a checkout's
 * `package.json` is longer: when npm installs from a git URL, the docs keep
 * their links to source files, so those files are needed too.
 */
export const CONTENTS: readonly string[] = [
  ...["dist/npm", "docs", "templates"],
  ...["README.md", "CONTRIBUTING.md", "LICENSE"],
  ...["bench/README.md", "bench/results", "tests/fixtures/verdicts/README.md"],
];

/** Matches a link to a relative path, with its text and its path. */
const LINK = /\[([^[\]]*)\]\((?![a-z]+:)([^)#]+)[^)]*\)/g;

/** Reads the package from its installation, or from a checkout that has built it. */
export function readPackage(root: string, version: string): Files {
  const text = readFileSync(join(root, "package.json"), "utf8");
  // Drop the checkout's build script, and add the version. The checkout's
  // manifest can't have a version, because Deno before 2.9 would then mistake a
  // link to the checkout for an npm package.
  const { scripts: _, name, ...others } = JSON.parse(text);
  const fields = { name, version, ...others, files: CONTENTS };
  const manifest = JSON.stringify(fields, null, 2);
  const files = readFiles(root, CONTENTS);
  unlinkMissing(files);
  return files.set("package.json", Buffer.from(`${manifest}\n`));
}

/**
 * Replaces links in the docs with plain text if their targets are not in the
 * package.
 */
function unlinkMissing(files: Files): void {
  const paths = [...files.keys()];
  for (const page of paths.filter((path) => path.endsWith(".md"))) {
    const text = String(files.get(page)).replace(LINK, (link, label, to) => {
      const target = posix.join(page, "..", to, "/");
      const exists = paths.some((path) => `${path}/`.startsWith(target));
      return exists ? link : label;
    });
    files.set(page, Buffer.from(text));
  }
}

/** Returns the package of the running Gyre. */
export function ownPackage(version: string): Files {
  return IS_PACKAGE
    ? readPackage(fileURLToPath(new URL("../../../", LIB)), version)
    : unpack(readAsset("package.json.gz"));
}
