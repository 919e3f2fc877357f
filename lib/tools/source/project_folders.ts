/** Decides whether a file belongs to the project of a program. */
import { existsSync, realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname } from "node:path";
import { all } from "../languages/runtimes.ts";
import { ancestorsOf, hasAny, isFile } from "../languages/shared/folders.ts";

/**
 * Whether a file is in the project of a program. The project is the program's
 * repository, or else its outermost folder with a manifest. If the program has
 * neither, as an installed binary doesn't, its own folder and the working
 * directory's project count.
 *
 * @param file A path without symbolic links.
 * @param program The file or folder that the user has named.
 */
export function isInProject(file: string, program: string): boolean {
  const path = resolveLinks(program);
  const programFolder = isFile(path) ? dirname(path) : path;
  const root = findProjectRoot(programFolder);
  const cwd = resolveLinks(".");
  const roots = root ? [root] : [programFolder, findProjectRoot(cwd) ?? cwd];
  return [dirname(file), ...listPrivateAncestors(file)].some((folder) =>
    roots.includes(folder)
  );
}

function findProjectRoot(start: string): string | undefined {
  const folders = listPrivateAncestors(start);
  const manifests = [...all("compiler"), ...all("projects")]
    .flatMap((language) => language.manifests);
  return folders.find((folder) => hasAny(folder, [".git"])) ??
    folders.findLast((folder) => hasAny(folder, manifests));
}

/**
 * Returns a path and its ancestors, without the folders that hold unrelated
 * projects, such as the home folder.
 */
function listPrivateAncestors(path: string): string[] {
  const shared = [homedir(), tmpdir()].map(resolveLinks).flatMap(ancestorsOf);
  return ancestorsOf(path).filter((folder) => !shared.includes(folder));
}

function resolveLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
