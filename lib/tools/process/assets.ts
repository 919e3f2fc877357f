/**
 * Locates, builds and reads assets: large generated files that Gyre needs at
 * run time. The binary and the package of the commands contain them, and a checkout builds
 * them on demand.
 */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { IS_PACKAGE, IS_SOURCE, LIB_URL } from "../util/installation.ts";
import { unpack } from "./files.ts";

/** The two npm packages, each as one packed file. */
export type PackageAsset = "library.json.gz" | "commands.json.gz";
/** The player of reports, the playground's page, and the packages for `gyre new`. */
export type Asset = "player.txt" | "playground.html" | PackageAsset;

/** One of the builds that bring an asset up to date. */
export interface BuildStep {
  asset: Asset;
  /** The position of the step, from 1 to `total`. */
  number: number;
  total: number;
}

/** The docs that the package of the commands contains. */
export const MANUAL: readonly string[] = ["docs", "README.md", "CHANGELOG.md"];

/** The assets that the package of the commands contains. */
export const PACKAGE_ASSETS: readonly Asset[] = [
  "player.txt",
  "playground.html",
  "library.json.gz",
];

/** The folder in which the build of each package leaves its modules. */
const BUILT_FOLDERS: Readonly<Record<PackageAsset, string>> = {
  "library.json.gz": "dist/npm",
  "commands.json.gz": "dist/cli",
};

/** The time limit of a build, which downloads packages the first time. */
const BUILD_TIMEOUT_MS = 300_000;
/** The inputs that all assets share. */
const SHARED_INPUTS = ["deno.json", "lib", "playground", "scripts"];
/** The files and folders of a checkout from which each asset is built. */
const INPUTS: Readonly<Record<Asset, readonly string[]>> = {
  "player.txt": SHARED_INPUTS,
  "playground.html": [...SHARED_INPUTS, "docs"],
  "library.json.gz": [...SHARED_INPUTS, "package.json", "LICENSE"],
  "commands.json.gz": [...SHARED_INPUTS, "package.json", "LICENSE", ...MANUAL],
};

/** Returns the path of an asset. In a checkout, it may not exist yet. */
export function assetPath(name: Asset): string {
  const folder = IS_SOURCE ? "../dist" : "assets";
  return fileURLToPath(new URL(`${folder}/${name}`, LIB_URL));
}

/** Whether a checkout has built an asset since its inputs last changed. */
export function isCurrent(name: Asset): boolean {
  const isPackage = name === "library.json.gz" || name === "commands.json.gz";
  if (isPackage && changedAt(builtFolder(name)) === 0) return false;
  const builtAt = changedAt(assetPath(name));
  return INPUTS[name].every((path) => changedAt(inCheckout(path)) <= builtAt);
}

/** Returns the folder of a checkout that has the built modules of a package. */
export function builtFolder(name: PackageAsset): string {
  return inCheckout(BUILT_FOLDERS[name]);
}

function inCheckout(path: string): string {
  return fileURLToPath(new URL(`../${path}`, LIB_URL));
}

/**
 * Returns the time of the last change in a file or folder; 0 if it is missing.
 * A checkout runs in Deno, whose own functions take a third of the time of
 * `node:fs`.
 */
function changedAt(path: string): number {
  try {
    const { mtime, isDirectory } = Deno.statSync(path);
    const inside = isDirectory ? [...Deno.readDirSync(path)] : [];
    const times = inside.map(({ name }) => changedAt(`${path}/${name}`));
    return Math.max(mtime?.getTime() ?? 0, ...times);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return 0;
    throw error;
  }
}

/**
 * Reads an asset. A checkout first builds it, if it is missing or outdated.
 *
 * @param announce Called before each step of the build.
 * @throws {Error} The build failed.
 */
export function readAsset(
  name: Asset,
  announce: (step: BuildStep) => void = announceOnTerminal,
): Buffer {
  if (IS_SOURCE && !isCurrent(name)) {
    for (const step of planBuild(name)) {
      announce(step);
      build(step.asset);
    }
  }
  const path = assetPath(name);
  if (IS_SOURCE || IS_PACKAGE || existsSync(path)) return readFileSync(path);
  // Each node that the binary runs reads the whole binary. To stay small, the
  // binary holds the large assets only inside the packed package.
  const files = unpack(readFileSync(assetPath("commands.json.gz")));
  return files.get(`lib/assets/${name}`)!;
}

function announceOnTerminal({ asset }: BuildStep): void {
  if (process.stderr.isTTY) console.error(`Building dist/${asset} …`);
}

/**
 * Returns the steps that build an asset. If it contains other assets that are
 * outdated, they are built first.
 */
function planBuild(name: Asset): BuildStep[] {
  const parts = name === "commands.json.gz" ? PACKAGE_ASSETS : [];
  const assets = [...parts.filter((part) => !isCurrent(part)), name];
  const total = assets.length;
  return assets.map((asset, index) => ({ asset, number: index + 1, total }));
}

function build(name: Asset): void {
  const script = inCheckout("scripts/assets.ts");
  const { status, stderr, error } = spawnSync(
    process.execPath,
    ["run", "--quiet", "-A", script, name],
    {
      stdio: ["ignore", "ignore", "pipe"],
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
