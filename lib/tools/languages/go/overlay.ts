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
    const entries = [...files].map(([path, text], i) => {
      writeFileSync(join(folder, `${i}.go`), text);
      return [path, join(folder, `${i}.go`)];
    });
    const index = join(folder, "overlay.json");
    writeFileSync(
      index,
      JSON.stringify({ Replace: Object.fromEntries(entries) }),
    );
    return await build(["-overlay", index]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
