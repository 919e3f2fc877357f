/** Folders for the gallery's nodes. */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A crash's verdict has the node's path. Its length decides how much code still fits on the screen. */
const PATH_LENGTH = 34;
/** The number of characters that `mkdtemp` appends. */
const RANDOM_LENGTH = 6;

/** Creates a folder whose path has the same length on every machine, unless Windows has no room for that. */
export function newFolder(): string {
  const prefixLength = PATH_LENGTH - RANDOM_LENGTH;
  let prefix = join(realpathSync(tmpdir()), "gyre-");
  if (prefix.length > prefixLength && Deno.build.os !== "windows") {
    prefix = join(realpathSync("/tmp"), "gyre-");
  }
  const folder = mkdtempSync(prefix.padEnd(prefixLength, "-"));
  addEventListener("unload", () => rmSync(folder, { recursive: true }));
  return folder;
}
