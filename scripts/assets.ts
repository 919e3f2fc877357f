/**
 * Builds the assets of `lib/tools/process/assets.ts` into `dist/`, unless they are up to
 * date. As a program, it builds the one that its argument names.
 */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type Asset,
  assetPath,
  isCurrent,
} from "../lib/tools/process/assets.ts";
import { pack } from "../lib/tools/process/files.ts";
import { buildPlayer } from "./playground/player.ts";

const root = fileURLToPath(new URL("../", import.meta.url));

/** The function that builds each asset. */
const RECIPES: Readonly<Record<Asset, () => Promise<string | Uint8Array>>> = {
  "player.txt": buildPlayer,
  "playground.html": buildPlayground,
  "library.json.gz": packLibrary,
  "commands.json.gz": packCommands,
};

const DESCRIPTIONS: Readonly<Record<Asset, string>> = {
  "player.txt": "the player for reports",
  "playground.html": "the playground",
  "library.json.gz": "the library",
  "commands.json.gz":
    "the commands and their parts, which takes up to a minute",
};

/** The assets that the package of the commands contains. */
const PARTS_OF_COMMANDS: readonly Asset[] = [
  "player.txt",
  "playground.html",
  "library.json.gz",
];

/** Imports a script by a computed name. With a literal, the player's build would download that script's packages, too. */
function load<Script>(path: string): Promise<Script> {
  return import(new URL(path, import.meta.url).href);
}

async function buildPlayground(): Promise<string> {
  const { build } = await load<typeof import("./playground/build.ts")>(
    "playground/build.ts",
  );
  return await build();
}

async function packLibrary(): Promise<Uint8Array> {
  const { buildLibrary } = await load<typeof import("./npm/library.ts")>(
    "npm/library.ts",
  );
  return pack(await buildLibrary());
}

async function packCommands(): Promise<Uint8Array> {
  const { buildCommands } = await load<typeof import("./npm/commands.ts")>(
    "npm/commands.ts",
  );
  const assets = await Promise.all(PARTS_OF_COMMANDS.map(buildAsset));
  return pack(await buildCommands(assets));
}

/**
 * Builds an asset if necessary, and returns its path. It announces each build on stdout.
 *
 * @throws {Error} The bundler or the compiler fails.
 */
export async function buildAsset(name: Asset): Promise<string> {
  const path = assetPath(name);
  if (isCurrent(name)) return path;
  Deno.mkdirSync(join(root, "dist"), { recursive: true });
  // Other processes may want the same asset now.
  using lock = Deno.openSync(`${path}.lock`, { create: true, write: true });
  await lock.lock(true);
  if (isCurrent(name)) return path;
  console.log(`Building ${DESCRIPTIONS[name]} …`);
  writeFileSync(`${path}.new`, await RECIPES[name]());
  renameSync(`${path}.new`, path);
  return path;
}

if (import.meta.main) {
  const name = Deno.args[0] as Asset;
  await buildAsset(name).catch((error) => {
    console.error(error.message);
    Deno.exit(1);
  });
}
