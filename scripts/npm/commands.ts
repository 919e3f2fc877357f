/** Builds the package `@gyre/cli`: the commands, their assets and the manual. */
import { Buffer } from "node:buffer";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { assetPath } from "../../lib/tools/process/assets.ts";
import {
  type Files,
  readFiles,
  writeFiles,
} from "../../lib/tools/process/files.ts";
import { runBundler } from "../bundler.ts";
import manifest from "../cli/package.json" with { type: "json" };
import { ENTRIES } from "../entries.ts";
import { BUNDLED } from "../packages.ts";
import { fetchKoffi } from "./koffi.ts";
import { manifestFiles } from "./manifest.ts";
import { readManual } from "./manual.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));

/** The bundler calls `require` in the code of CommonJS packages, but a minified bundle doesn't define it. */
const DEFINE_REQUIRE =
  'import { createRequire as createRequireForBundle } from "node:module"; const require = createRequireForBundle(import.meta.url);\n';
/** The error message of the bundler's function that calls `require`. */
const CALLS_REQUIRE = "Dynamic require of ";

/**
 * Bundles the commands into `dist/cli/`.
 *
 * @param assets The paths of the built files that the package contains.
 * @returns The files of the package.
 * @throws {Error} The bundler or a download fails.
 */
export async function buildCommands(assets: readonly string[]): Promise<Files> {
  const [program, commands, koffi] = await Promise.all([
    // A node starts sooner if it shares no module with the commands.
    bundleToFiles(["scripts/npm/gyre.ts"]),
    bundleToFiles([
      ...["--minify", "--keep-names"],
      ...ENTRIES.map((path) => `lib/${path}.ts`),
    ]),
    fetchKoffi(),
  ]);
  const files: Files = new Map([
    ...manifestFiles(manifest),
    ...readManual(root),
    ...program,
    ["sim.js", Buffer.from('import "./lib/commands/sim/cli.js";\n')],
    ["NOTICE", Buffer.from(describeLicences(koffi.licence))],
    ["lib/assets/koffi.node", koffi.addon],
  ]);
  for (const [path, code] of commands) {
    const prelude = code.includes(CALLS_REQUIRE) ? DEFINE_REQUIRE : "";
    files.set(`lib/${path}`, Buffer.from(prelude + code));
  }
  for (const path of assets) {
    files.set(`lib/assets/${basename(path)}`, readFileSync(path));
  }
  const dir = assetPath("cli");
  rmSync(dir, { recursive: true, force: true });
  writeFiles(dir, files);
  return files;
}

/** Bundles some entry points, and returns a module for each and for the parts that they share. */
async function bundleToFiles(args: readonly string[]): Promise<Files> {
  const dir = Deno.makeTempDirSync({ prefix: "gyre-bundle-" });
  try {
    await runBundler(
      ["--platform=deno", "--code-splitting", `--outdir=${dir}`, ...args],
      root,
    );
    return readFiles(dir, readdirSync(dir).sort());
  } finally {
    Deno.removeSync(dir, { recursive: true });
  }
}

function describeLicences(koffiLicence: string): string {
  const licences = {
    ...Object.assign({}, ...Object.values(BUNDLED)),
    "@nats-io/transport-node": "Apache-2.0",
  };
  return [
    "This package contains these packages, and their dependencies:",
    "",
    ...Object.entries(licences).map(([name, licence]) =>
      `- https://www.npmjs.com/package/${name} (${licence} licence)`
    ),
    "",
    koffiLicence,
  ].join("\n");
}
