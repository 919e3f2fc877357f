/** Finds the programs in a repository. It needs no compiler, so it also finds those that don't build. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { all } from "./runtimes.ts";

/** Folders with other people's code, or with output. `demo` has Maelstrom's own nodes. */
const SKIPPED = /^(\..*|node_modules|vendor|venv|target|dist|store|demo)$/;
const MAX_DEPTH = 6;
const MAX_BYTES = 1_000_000;
/** The first line of a script that is not for a shell. Those usually start tests. */
const INTERPRETED = /^#!(?!.*[ /](ba|z|da|fi)?sh\b)/;

/** Returns the path with which `--bin` names each program below a folder. */
export function programsIn(folder: string): string[] {
  const files = mainFiles(folder, MAX_DEPTH);
  const shortened = (file: string) => {
    const parent = file.replace(/([/\\]src)?[/\\]main\.\w+$/, "");
    const below = files.filter((other) => other.startsWith(parent + sep));
    const isPackage = all("compiler").some(({ files }) => files.test(file));
    return isPackage && below.length === 1 && parent !== "src" ? parent : file;
  };
  return files.map(shortened).sort();
}

function mainFiles(folder: string, depth: number): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isFile()) return isMain(path) ? path : [];
      const enters = entry.isDirectory() && !SKIPPED.test(entry.name);
      return enters && depth > 0 ? mainFiles(path, depth - 1) : [];
    });
  } catch {
    return []; // it is no folder, or can't be read
  }
}

function isMain(path: string): boolean {
  const { main } = [...all("compiler"), ...all("scripts")]
    .find(({ files }) => files.test(path)) ?? {};
  const { mode, size } = statSync(path);
  if (size > MAX_BYTES || !main && (mode & 0o111) === 0) return false;
  const text = readFileSync(path, "latin1");
  return main?.test(text) || (mode & 0o111) !== 0 && INTERPRETED.test(text);
}
