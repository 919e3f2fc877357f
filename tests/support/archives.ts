/** The archives of the npm packages. */
import { join } from "node:path";
import config from "../../deno.json" with { type: "json" };
import { succeed } from "./succeed.ts";

/** Writes both archives to a folder, and returns their paths. It builds only what is outdated. */
export async function writeArchives(
  dir: string,
): Promise<{ library: string; commands: string }> {
  await succeed([Deno.execPath(), "task", "npm", "--dir", dir]);
  return {
    library: join(dir, `gyre-node-${config.version}.tgz`),
    commands: join(dir, `gyre-cli-${config.version}.tgz`),
  };
}
