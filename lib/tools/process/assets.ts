/**
 * Locates, builds and reads assets: large generated files that Gyre needs at
 * run time. The binary and the npm package contain them, and a checkout builds
 * them on demand.
 */
import type { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { IS_PACKAGE, IS_SOURCE, LIB_URL } from "../util/installation.ts";
import { unpack } from "./files.ts";

/**
 * The player of reports, the playground's page, and the npm package's files for
 * `gyre new`.
 */
export type Asset = "player.txt" | "playground.html" | "package.json.gz";

/** One of the builds that bring an asset up to date. */
export interface BuildStep {
  asset: Asset;
  /** The position of the step, from 1 to `total`. */
  number: number;
  total: number;
}

/**
 * The paths that the npm package contains. The list `files` in a checkout's
 * `package.json` is longer: when npm installs from a git URL, the docs keep
 * their links to source files, so those files are needed too.
 */
export const PACKAGE_CONTENTS: readonly string[] = [
  "dist/npm",
  "docs",
  "templates",
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "LICENSE",
  "bench/README.md",
  "bench/results",
  "tests/fixtures/verdicts/README.md",
];

/** The assets that the npm package contains. */
export const PACKAGE_ASSETS: readonly Asset[] = [
  "player.txt",
  "playground.html",
];

/** The time limit of a build, which downloads packages the first time. */
const BUILD_TIMEOUT_MS = 300_000;
/** The inputs that all assets share. */
const SHARED_INPUTS = ["deno.json", "lib", "playground", "scripts"];
/** The files and folders of a checkout from which each asset is built. */
const INPUTS: Readonly<Record<Asset, readonly string[]>> = {
  "player.txt": SHARED_INPUTS,
  "playground.html": [...SHARED_INPUTS, "docs"],
  "package.json.gz": [...SHARED_INPUTS, "package.json", ...PACKAGE_CONTENTS],
};

/** Returns the path of an asset. In a checkout, it may not exist yet. */
export function assetPath(name: Asset): string {
  const folder = IS_SOURCE ? "../dist" : "assets";
  return fileURLToPath(new URL(`${folder}/${name}`, LIB_URL));
}

/** Whether a checkout has built an asset since its inputs last changed. */
export function isCurrent(name: Asset): boolean {
  // The package's asset also stands for `dist/npm/`, which is built with it.
  const isPackage = name === "package.json.gz";
  if (isPackage && !existsSync(inCheckout("dist/npm/gyre.js"))) return false;
  const builtAt = changedAt(assetPath(name));
  return INPUTS[name].every((path) => changedAt(inCheckout(path)) <= builtAt);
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
  // Each node that the binary runs reads the whole binary. To stay small, the
  // binary holds the large playground only inside the packed npm package.
  const isBinary = !IS_SOURCE && !IS_PACKAGE;
  const isPacked = isBinary && name === "playground.html";
  return isPacked ? readPackedAsset(name) : readFileSync(assetPath(name));
}

function readPackedAsset(name: Asset): Buffer {
  const files = unpack(readAsset("package.json.gz"));
  const asset = files.get(`dist/npm/lib/assets/${name}`);
  if (asset === undefined) throw new Error(`this binary lacks ${name}`);
  return asset;
}

function announceOnTerminal({ asset }: BuildStep): void {
  if (process.stderr.isTTY) console.error(`Building dist/${asset} …`);
}

/**
 * Returns the steps that build an asset. If it contains other assets that are
 * outdated, they are built first.
 */
function planBuild(name: Asset): BuildStep[] {
  const parts = name === "package.json.gz" ? PACKAGE_ASSETS : [];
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
