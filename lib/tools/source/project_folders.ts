/** Decides whether a file belongs to the project of a program. */
import { existsSync, realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname } from "node:path";
import { all } from "../languages/runtimes.ts";
import { ancestorsOf, hasAny, isFile } from "../languages/shared/folders.ts";

/**
 * The project is the program's repository, or else its outermost folder with a manifest.
 * A program with neither, such as an installed binary, also gets the working directory's.
 *
 * @param file A path without symbolic links.
 * @param program The file or folder that the user has named.
 */
export function isInProject(file: string, program: string): boolean {
  const path = resolveLinks(program);
  const programFolder = isFile(path) ? dirname(path) : path;
  const root = rootOf(programFolder);
  const cwd = resolveLinks(".");
  const roots = root ? [root] : [programFolder, rootOf(cwd) ?? cwd];
  return [dirname(file), ...privateAncestorsOf(file)].some((folder) =>
    roots.includes(folder)
  );
}

function rootOf(start: string): string | undefined {
  const folders = privateAncestorsOf(start);
  const manifests = [...all("compiler"), ...all("projects")]
    .flatMap((language) => language.manifests);
  return folders.find((folder) => hasAny(folder, [".git"])) ??
    folders.findLast((folder) => hasAny(folder, manifests));
}

/** Leaves out the folders that hold unrelated projects, such as the home folder. */
function privateAncestorsOf(path: string): string[] {
  const shared = [homedir(), tmpdir()].map(resolveLinks).flatMap(ancestorsOf);
  return ancestorsOf(path).filter((folder) => !shared.includes(folder));
}

function resolveLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
