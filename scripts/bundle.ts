/** Bundles programs for a binary, which starts faster with fewer modules. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { runBundler } from "./bundler.ts";

/**
 * Bundles a program into `dir`: one module, and one for each part that it loads
 * on demand. Their source maps let errors name the lines of the
 * source. The maps are separate files, so that they are not read at each start.
 *
 * @returns The paths of the source maps.
 * @throws {Error} The bundler fails, for example because it can't be downloaded.
 */
export async function bundle(
  entry: string,
  dir: string,
): Promise<string[]> {
  await runBundler([
    "--platform=deno",
    "--code-splitting",
    "--sourcemap=linked",
    `--outdir=${dir}`,
    entry,
  ]);
  const maps = readdirSync(dir)
    .filter((name) => name.endsWith(".map")).map((name) => join(dir, name));
  for (const file of maps) {
    // Lines need only the names of the sources, not their text.
    const { sourcesContent: _, ...map } = JSON.parse(
      Deno.readTextFileSync(file),
    );
    Deno.writeTextFileSync(file, JSON.stringify(map));
  }
  return maps;
}
