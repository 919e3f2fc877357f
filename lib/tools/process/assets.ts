/** Files that a build creates. The binary and the npm package contain them, and a checkout builds them on demand. */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { IS_PACKAGE, IS_SOURCE, LIB } from "../../util/installation.ts";
import { unpack } from "./files.ts";

/** The player of reports, the playground's page, and the npm package's files for `gyre new`. */
export type Asset = "player.txt" | "playground.html" | "package.json.gz";

/** The time limit of a build, which downloads packages the first time. */
const BUILD_MS = 300_000;
/** The files and folders of a checkout from which every asset is built. */
const CODE = ["deno.json", "lib", "playground", "scripts"];

/** Returns the path of an asset. In a checkout, it may not exist yet. */
export function assetPath(name: Asset): string {
  const folder = IS_SOURCE ? "../dist" : "assets";
  return fileURLToPath(new URL(`${folder}/${name}`, LIB));
}

/**
 * Whether a checkout has built an asset since its code last changed.
 *
 * @param others Further inputs of the asset, relative to the checkout.
 */
export function isCurrent(
  name: Asset,
  others: readonly string[] = [],
): boolean {
  const builtAt = changedAt(assetPath(name));
  return [...CODE, ...others].every((path) =>
    changedAt(fileURLToPath(new URL(`../${path}`, LIB))) <= builtAt
  );
}

/**
 * Returns the time of the last change in a file or folder; 0 if it is missing.
 * A checkout runs in Deno, whose own functions take a third of the time of `node:fs`.
 */
function changedAt(path: string): number {
  try {
    const { mtime, isDirectory } = Deno.statSync(path);
    const inside = isDirectory ? [...Deno.readDirSync(path)] : [];
    const times = inside.map(({ name }) => changedAt(`${path}/${name}`));
    return Math.max(Number(mtime), ...times);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return 0;
    throw error;
  }
}

/**
 * Reads an asset. A checkout first builds it, if it is missing or outdated.
 *
 * @throws {Error} The build failed.
 */
export function readAsset(name: Asset): Buffer {
  // Every test needs the player, so it saves the start of the build script,
  // which knows the further inputs of the other assets.
  if (IS_SOURCE && !(name === "player.txt" && isCurrent(name))) build(name);
  if (IS_SOURCE || IS_PACKAGE || name !== "playground.html") {
    return readFileSync(assetPath(name));
  }
  // The binary has this large file only once, because each of its nodes reads all of it.
  const files = unpack(readAsset("package.json.gz"));
  return files.get(`dist/npm/lib/assets/${name}`)!;
}

function build(name: Asset): void {
  const script = fileURLToPath(new URL("../scripts/assets.ts", LIB));
  const { status, stderr, error } = spawnSync(
    process.execPath,
    ["run", "--quiet", "-A", script, name],
    {
      stdio: ["ignore", process.stderr.isTTY ? 2 : "ignore", "pipe"],
      encoding: "utf8",
      env: { ...process.env, NO_COLOR: "1" },
      timeout: BUILD_MS,
    },
  );
  if (status === 0) return;
  const [reason] = (error?.message ?? stderr).replace(/^\s*error: /, "").split(
    "\n",
  );
  throw new Error(`can't build dist/${name}: ${reason}`);
}
