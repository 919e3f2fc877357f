/** The files of the npm package, which `gyre new` copies into projects. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { readAsset } from "../../process/assets.ts";
import { type Files, readFiles, unpack } from "../../process/files.ts";
import { IS_PACKAGE, LIB } from "../../util/installation.ts";

/** Reads the package from its installation, or from a checkout that has built it. */
export function readPackage(root: string, version: string): Files {
  const text = readFileSync(join(root, "package.json"), "utf8");
  // A checkout's manifest has a script that builds the package, and no version:
  // with one, Deno before 2.9 takes a link to the checkout for an npm package.
  const { scripts: _, name, ...others } = JSON.parse(text);
  const manifest = JSON.stringify({ name, version, ...others }, null, 2);
  return readFiles(root, ["README.md", "LICENSE", ...others.files])
    .set("package.json", Buffer.from(`${manifest}\n`));
}

/** Returns the package of the running Gyre. */
export function ownPackage(version: string): Files {
  return IS_PACKAGE
    ? readPackage(fileURLToPath(new URL("../../../", LIB)), version)
    : unpack(readAsset("package.json.gz"));
}
