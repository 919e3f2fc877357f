/** A temporary project that has installed both npm packages. */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { writeArchives } from "../../support/archives.ts";
import { outcome } from "../../support/outcome.ts";
import { succeed } from "../../support/succeed.ts";

/** `GYRE_NODE` overrides the Node.js in PATH. */
export const node: string = Deno.env.get("GYRE_NODE") ??
  (await outcome(["node", "-p", "process.execPath"])).stdout.trim();
export const npx: string = Deno.build.os === "windows" ? "npx.cmd" : "npx";
export const npm: string = Deno.build.os === "windows" ? "npm.cmd" : "npm";

/** Returns the texts of the files below a directory, by their relative paths. */
export function textsIn(dir: string): Map<string, string> {
  const files = readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  return new Map(
    files.map((file) => [relative(dir, file), readFileSync(file, "utf8")]),
  );
}

/** The project's directory. */
export const installed: string = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
addEventListener(
  "unload",
  () => Deno.removeSync(installed, { recursive: true }),
);
export const archives: { library: string; commands: string } =
  await writeArchives(installed);

Deno.writeTextFileSync(
  `${installed}/package.json`,
  JSON.stringify({ private: true, type: "module" }),
);
await succeed(
  [
    npm,
    "install",
    "--no-audit",
    "--no-fund",
    ...Object.values(archives),
    "typescript@7.1.2",
    "@types/node@26",
  ],
  installed,
);
