/**
 * Adds files to a Go build, or replaces some, without touching the user's own
 * files. It uses the flag `-overlay` of `go build`.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Writes an overlay to a temporary folder, calls `build` with the flags that
 * select it, and then removes the folder.
 *
 * @param files The texts, by the absolute paths at which the compiler sees
 * them.
 */
export async function withOverlay<T>(
  files: ReadonlyMap<string, string>,
  build: (flags: string[]) => Promise<T>,
): Promise<T> {
  if (files.size === 0) return await build([]);
  const folder = mkdtempSync(join(tmpdir(), "gyre-overlay-"));
  try {
    const replacements: Record<string, string> = {};
    for (const [i, [path, text]] of [...files].entries()) {
      const replacement = join(folder, `${i}.go`);
      writeFileSync(replacement, text);
      replacements[path] = replacement;
    }
    const index = join(folder, "overlay.json");
    writeFileSync(index, JSON.stringify({ Replace: replacements }));
    return await build(["-overlay", index]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
