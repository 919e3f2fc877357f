/**
 * Builds the assets of `lib/tools/process/assets.ts` into `dist/`, unless they are up to
 * date. As a program, it builds the one that its argument names.
 */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import { CONTENTS, readPackage } from "../lib/commands/new/package.ts";
import {
  type Asset,
  assetPath,
  isCurrent,
} from "../lib/tools/process/assets.ts";
import { pack } from "../lib/tools/process/files.ts";
import { compilePackage } from "./npm/compile.ts";
import { buildPlayer } from "./playground/player.ts";

const root = fileURLToPath(new URL("../", import.meta.url));

/** The inputs of each asset besides the code, and the function that builds it. */
const RECIPES: Readonly<
  Record<Asset, { inputs: string[]; make(): Promise<string | Uint8Array> }>
> = {
  "player.txt": { inputs: [], make: buildPlayer },
  "playground.html": {
    inputs: ["docs"],
    make: async () =>
      (await (await import("./playground/build.ts")).build()).html,
  },
  "package.json.gz": {
    inputs: ["package.json", ...CONTENTS],
    async make() {
      const pages = ["player.txt", "playground.html"] as const;
      await compilePackage(await Promise.all(pages.map(buildAsset)));
      const files = [...readPackage(root, config.version)];
      // Source maps would make the binary's nodes start later.
      return pack(new Map(files.filter(([path]) => !path.endsWith(".map"))));
    },
  },
};

function isUpToDate(name: Asset): boolean {
  // The package's asset also stands for `dist/npm/`, which is built with it.
  const isComplete = name !== "package.json.gz" ||
    existsSync(join(root, "dist/npm/gyre.js"));
  return isComplete && isCurrent(name, RECIPES[name].inputs);
}

/**
 * Builds an asset if necessary, and returns its path.
 *
 * @throws {Error} The bundler or the compiler fails.
 */
export async function buildAsset(name: Asset): Promise<string> {
  const path = assetPath(name);
  if (isUpToDate(name)) return path;
  Deno.mkdirSync(join(root, "dist"), { recursive: true });
  // Other processes may want the same asset now.
  using lock = Deno.openSync(`${path}.lock`, { create: true, write: true });
  await lock.lock(true);
  if (isUpToDate(name)) return path;
  writeFileSync(`${path}.new`, await RECIPES[name].make());
  renameSync(`${path}.new`, path);
  return path;
}

if (import.meta.main) {
  const name = Deno.args[0] as Asset;
  if (!isUpToDate(name)) console.log(`Building dist/${name} …`);
  await buildAsset(name).catch((error) => {
    console.error(error.message);
    Deno.exit(1);
  });
}
