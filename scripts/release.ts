/**
 * Builds the files of a release: an archive of `gyre` for each system, and their checksums.
 *
 * Usage: deno run -A scripts/release.ts [--runtime=npm] [TARGET …]
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { archive } from "./archive.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
const directory = join(root, "dist/release");
const stage = join(root, "dist/release-stage");

/** The name of each archive, by Deno's name of the system. */
const FILES: Readonly<Record<string, string>> = {
  "x86_64-unknown-linux-gnu": "gyre-linux-x64.tar.gz",
  "aarch64-unknown-linux-gnu": "gyre-linux-arm64.tar.gz",
  "x86_64-apple-darwin": "gyre-macos-x64.tar.gz",
  "aarch64-apple-darwin": "gyre-macos-arm64.tar.gz",
  "x86_64-pc-windows-msvc": "gyre-windows-x64.zip",
};

const options: string[] = Deno.args.filter((arg) => arg === "--runtime=npm");
const named = Deno.args.filter((arg) => !options.includes(arg));
const known = Object.keys(FILES);
const unknown = named.find((target) => !known.includes(target));
if (unknown !== undefined) {
  console.error(
    `release: there is no target '${unknown}', only ${known.join(", ")}`,
  );
  Deno.exit(2);
}

rmSync(directory, { recursive: true, force: true });
Deno.mkdirSync(directory, { recursive: true });
const sums: string[] = [];
for (const target of named.length > 0 ? named : known) {
  const binary = join(stage, target.includes("windows") ? "gyre.exe" : "gyre");
  const args = ["run", "-A", join(root, "scripts/compile.ts"), ...options];
  const { success } = await new Deno.Command(Deno.execPath(), {
    args: [...args, "--target", target, "--output", binary],
  }).spawn().status;
  if (!success) Deno.exit(1);
  sums.push(archive(binary, join(directory, FILES[target]!)));
}
rmSync(stage, { recursive: true });
Deno.writeTextFileSync(join(directory, "SHA256SUMS"), sums.join(""));
console.log(`release: the archives and SHA256SUMS are in ${directory}`);
