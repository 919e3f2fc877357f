/** Earlier versions of Gyre, for comparisons. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));

/** Returns `main.ts` of a commit. */
export function mainOf(base: string): string {
  const folder = `${root}dist/base-${base}`;
  const unpack =
    'mkdir -p "$0" && git archive "$1" | tar -x -C "$0" && cp -r vendor "$0"';
  if (!existsSync(`${folder}/vendor`)) {
    execFileSync("/bin/sh", ["-c", unpack, folder, base], { cwd: root });
  }
  return `${folder}/main.ts`;
}
