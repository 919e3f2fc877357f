/**
 * Locates, builds and reads assets: large generated files that Gyre needs at run time.
 * The binary and the package of the commands contain them, and a checkout builds them
 * on demand.
 */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { IS_PACKAGE, IS_SOURCE, LIB_URL } from "../util/installation.ts";
import { unpack } from "./files.ts";

/** The time limit of a build, which downloads packages the first time. */
const BUILD_TIMEOUT_MS = 300_000;
/** The docs that the package of the commands contains. */
export const MANUAL: readonly string[] = ["docs", "README.md", "CHANGELOG.md"];
/** The inputs that all assets share. */
const CODE = ["deno.json", "lib", "playground", "scripts"];

/**
 * The files and folders of a checkout from which each asset is built. A package is packed
 * from a folder in `dist/`, so it is outdated if that folder is gone.
 */
const INPUTS = {
  "player.txt": CODE,
  "playground.html": [...CODE, "docs"],
  "library.json.gz": [...CODE, "package.json", "LICENSE", "dist/npm"],
  "commands.json.gz": [
    ...CODE,
    "package.json",
    "LICENSE",
    ...MANUAL,
    "dist/cli",
  ],
};

/** The player of reports, the playground's page, and the two npm packages for `gyre new`. */
export type Asset = keyof typeof INPUTS;

/** Returns the path of a generated file or folder. In a checkout, it may not exist yet. */
export function assetPath(name: string): string {
  const folder = IS_SOURCE ? "../dist" : "assets";
  return fileURLToPath(new URL(`${folder}/${name}`, LIB_URL));
}

/** Whether a checkout has built an asset since its inputs last changed. */
export function isCurrent(name: Asset): boolean {
  const builtAt = changedAt(assetPath(name));
  return builtAt !== undefined && INPUTS[name].every((path) => {
    const time = changedAt(inCheckout(path));
    return time === undefined ? !path.startsWith("dist/") : time <= builtAt;
  });
}

function inCheckout(path: string): string {
  return fileURLToPath(new URL(`../${path}`, LIB_URL));
}

/**
 * Returns the time of the last change in a file or folder, unless it is missing.
 * A checkout runs in Deno, whose own functions take a third of the time of
 * `node:fs`.
 */
function changedAt(path: string): number | undefined {
  try {
    const { mtime, isDirectory } = Deno.statSync(path);
    const inside = isDirectory ? [...Deno.readDirSync(path)] : [];
    const times = inside.map(({ name }) => changedAt(`${path}/${name}`) ?? 0);
    return Math.max(mtime?.getTime() ?? 0, ...times);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

/**
 * Reads an asset. A checkout first builds it, if it is missing or outdated.
 *
 * @throws {Error} The build failed.
 */
export function readAsset(name: Asset): Buffer {
  if (IS_SOURCE && !isCurrent(name)) build(name);
  const path = assetPath(name);
  if (IS_SOURCE || IS_PACKAGE || existsSync(path)) return readFileSync(path);
  // Each node that the binary runs reads the whole binary. To stay small, the
  // binary holds the large assets only inside the packed package.
  const files = unpack(readFileSync(assetPath("commands.json.gz")));
  return files.get(`lib/assets/${name}`)!;
}

function build(name: Asset): void {
  // The script prints its progress to stdout. Only the packages take long enough for a log.
  const showsProgress = process.stderr.isTTY || name === "commands.json.gz";
  const script = inCheckout("scripts/assets.ts");
  const { status, stderr, error } = spawnSync(
    process.execPath,
    ["run", "--quiet", "-A", script, name],
    {
      stdio: ["ignore", showsProgress ? process.stderr.fd : "ignore", "pipe"],
      encoding: "utf8",
      env: { ...process.env, NO_COLOR: "1" },
      timeout: BUILD_TIMEOUT_MS,
    },
  );
  if (status === 0) return;
  const text = error?.message ?? stderr;
  const [reason] = text.replace(/^\s*error: /, "").split("\n");
  throw new Error(`can't build dist/${name}: ${reason}`);
}
