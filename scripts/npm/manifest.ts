/** The files that both packages have. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import config from "../../deno.json" with { type: "json" };
import type { Files } from "../../lib/tools/process/files.ts";

/**
 * Returns the licence, and the manifest without its build script. Only this manifest has
 * the version: Deno before 2.9 would mistake a checkout with a version for an npm package.
 */
export function manifestFiles(
  { name, scripts: _, ...others }: { name: string; scripts: unknown },
): Files {
  const manifest = { name, version: config.version, ...others };
  return new Map([
    ["package.json", Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`)],
    ["LICENSE", readFileSync(new URL("../../LICENSE", import.meta.url))],
  ]);
}
