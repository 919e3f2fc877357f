/** The files of the npm package, which `gyre new` copies into projects. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type Asset,
  type BuildStep,
  PACKAGE_CONTENTS,
  readAsset,
} from "../../tools/process/assets.ts";
import { type Files, readFiles, unpack } from "../../tools/process/files.ts";
import { IS_PACKAGE, LIB_URL } from "../../tools/util/installation.ts";

/** The name of each step of a checkout's build. */
const STEP_NAMES: Readonly<Record<Asset, string>> = {
  "player.txt": "Bundling the player for reports",
  "playground.html": "Bundling the playground",
  "package.json.gz": "Compiling the library and the commands",
};

/** Matches a Markdown link to a relative path, and captures its text and its path. */
const LINK = /\[([^[\]]*)\]\((?![a-z]+:)([^)#]+)[^)]*\)/g;

/** Reads the package from its installation, or from a checkout that has built it. */
export function readPackage(root: string, version: string): Files {
  const text = readFileSync(join(root, "package.json"), "utf8");
  // Drop the checkout's build script, and add the version. The checkout's
  // manifest can't have a version, because Deno before 2.9 would then mistake a
  // link to the checkout for an npm package.
  const { scripts: _, name, ...others } = JSON.parse(text);
  const fields = { name, version, ...others, files: PACKAGE_CONTENTS };
  const manifest = JSON.stringify(fields, null, 2);
  const files = readFiles(root, PACKAGE_CONTENTS);
  removeDeadLinks(files);
  return files.set("package.json", Buffer.from(`${manifest}\n`));
}

/**
 * Replaces links in the docs with plain text if their targets are not in the
 * package.
 */
function removeDeadLinks(files: Files): void {
  const paths = [...files.keys()];
  for (const page of paths.filter((path) => path.endsWith(".md"))) {
    const text = String(files.get(page)).replace(LINK, (link, label, to) => {
      // With a slash at the end of both, one comparison finds a file or a folder.
      const target = posix.join(page, "..", to, "/");
      const exists = paths.some((path) => `${path}/`.startsWith(target));
      return exists ? link : label;
    });
    files.set(page, Buffer.from(text));
  }
}

/** Returns the package of the running Gyre. */
export function ownPackage(
  version: string,
  read: typeof readAsset = readAsset,
): Files {
  return IS_PACKAGE
    ? readPackage(fileURLToPath(new URL("../../../", LIB_URL)), version)
    : unpack(read("package.json.gz", printProgress));
}

/** Prints whole lines, which suit both a terminal and a log. */
function printProgress({ asset, number, total }: BuildStep): void {
  if (number === 1) {
    console.error(
      "Building a copy of Gyre, which takes about a minute. Later projects reuse it.",
    );
  }
  console.error(`[${number}/${total}] ${STEP_NAMES[asset]} …`);
}
