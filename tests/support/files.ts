/** Finds the files whose tests and examples `deno task test` runs. */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { root } from "./root.ts";

/** Folders without tests. `bench/` has its tests in `tests/`. */
const SKIPPED = /^(\..*|bench|coverage|dist|node_modules|store|vendor)$/;

/**
 * Returns the paths of the project's files whose name matches, sorted.
 *
 * @param name What the end of a path must match.
 * @param folder Where to look, relative to the project.
 */
export function filesLike(name: RegExp, folder = ""): string[] {
  const entries = Deno.readDirSync(resolve(fileURLToPath(root), folder));
  return Array.from(entries).flatMap((entry) => {
    const path = folder + entry.name;
    if (!entry.isDirectory) return name.test(path) ? path : [];
    return SKIPPED.test(entry.name) ? [] : filesLike(name, `${path}/`);
  }).sort();
}
