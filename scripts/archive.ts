/** Packs a binary for a release. */
import { createHash } from "node:crypto";
import { basename, dirname, join } from "node:path";
import { zipSync } from "../lib/tools/languages/jvm/zip.ts";
import { createSync } from "./npm/tar.ts";

/**
 * Copies the licence beside a binary, and packs both into a `.zip` or `.tar.gz` file.
 *
 * @returns The archive's line for `SHA256SUMS`.
 */
export function archive(binary: string, file: string): string {
  const cwd = dirname(binary);
  const names = [basename(binary), "LICENSE"];
  Deno.copyFileSync(
    new URL("../LICENSE", import.meta.url),
    join(cwd, "LICENSE"),
  );
  if (file.endsWith(".zip")) {
    const entries = names.map((
      name,
    ) => [name, Deno.readFileSync(join(cwd, name))]);
    Deno.writeFileSync(file, zipSync(Object.fromEntries(entries)));
  } else {
    Deno.chmodSync(binary, 0o755);
    createSync({ file, cwd, gzip: true, portable: true }, names);
  }
  const sum = createHash("sha256").update(Deno.readFileSync(file));
  return `${sum.digest("hex")}  ${basename(file)}\n`;
}
