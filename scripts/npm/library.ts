// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only this build downloads them
/** Builds the package `@gyre/node`: the library as JavaScript, with its declarations. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "npm:rolldown@1.6.0";
import { dts } from "npm:rolldown-plugin-dts@0.31.3";
import manifest from "../../package.json" with { type: "json" };
import { assetPath } from "../../lib/tools/process/assets.ts";
import { type Files, readFiles } from "../../lib/tools/process/files.ts";
import { EXPORTS } from "../../lib/tools/util/installation.ts";
import { manifestFiles } from "./manifest.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Bundles the library into `dist/npm/`, to which the checkout's `package.json` refers.
 *
 * @returns The files of the package.
 * @throws {Error} The bundler fails, for example because an export lacks a type annotation.
 */
export async function buildLibrary(): Promise<Files> {
  const dir = assetPath("npm");
  rmSync(dir, { recursive: true, force: true });
  const entries = Object.entries(EXPORTS)
    .map(([subpath, path]) => [basename(subpath) || "mod", `lib/${path}.ts`]);
  await build({
    cwd: root,
    input: Object.fromEntries(entries),
    platform: "neutral",
    external: [/^node:/, ...Object.keys(manifest.peerDependencies)],
    plugins: [dts({ cwd: root, tsconfig: false, generator: "oxc" })],
    treeshake: { moduleSideEffects: "no-external" },
    logLevel: "silent",
    output: {
      dir,
      // Without a hash in the names, an upgrade of a copy gives a readable diff.
      chunkFileNames: "parts/[name].js",
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  cpSync(new URL("sim_cli.js", import.meta.url), join(dir, "sim_cli.js"));
  // Without exports, TypeScript doesn't take the declarations for a module.
  Deno.writeTextFileSync(join(dir, "sim_cli.d.ts"), "export {};\n");
  pointToDeclarations(dir);
  return new Map([
    ...manifestFiles(manifest),
    ["README.md", readFileSync(new URL("library.md", import.meta.url))],
    ...readFiles(root, manifest.files),
  ]);
}

/**
 * Names each file of declarations in a comment of the module beside it. Outside
 * `node_modules`, Deno finds them in no other way. A file that has only types gets an
 * empty module.
 */
function pointToDeclarations(dir: string): void {
  const paths = readdirSync(dir, { recursive: true, encoding: "utf8" });
  for (const path of paths.filter((path) => path.endsWith(".d.ts"))) {
    const module = join(dir, path.replace(/d\.ts$/, "js"));
    const code = existsSync(module)
      ? Deno.readTextFileSync(module)
      : "export {};\n";
    // The comment adds no line, so the source map holds.
    Deno.writeTextFileSync(
      module,
      `/* @ts-self-types="./${basename(path)}" */ ${code}`,
    );
  }
}
