/** Compares the programs in `gyre.json` with those in the repository. */
import { dirname, relative, resolve } from "node:path";
import { isInside } from "../../tools/languages/shared/folders.ts";
import {
  isProgramFolder,
  isRunnable,
  namedFilesIn,
  scriptIn,
} from "../picking/main_program.ts";
import type { NamedFile } from "../picking/pick_program.ts";
import type { Entry } from "./entry.ts";
import type { SavedFile } from "./file.ts";

/** Matches a file at the top of a project or of its `src/`, such as "src/main.rs". An entry for the project covers it. */
const TOP_LEVEL_FILE = /^(src[/\\])?[^/\\]+\.\w+$/;

/**
 * Returns the entries whose programs apply. `--bin` overrides an entry unless it
 * names that program, or a folder of solutions that contains it.
 *
 * @param options.mayBeProgram Whether the user may mean a folder as one program, such as a Go package.
 */
export function savedPrograms(
  { path, entries }: SavedFile,
  bin: string,
  { mayBeProgram }: { mayBeProgram: boolean },
): Map<string, Entry> {
  if (entries.size === 0) return new Map();
  const isProgram = mayBeProgram && isProgramFolder(bin);
  const isFolderOfFile = resolve(bin) === resolve(dirname(path));
  const applies = (entry: Entry) => {
    if (isProgram) return resolve(bin) === resolve(entry.bin);
    return isFolderOfFile || isInside(bin, entry.bin);
  };
  const programs = new Map<string, Entry>();
  for (const [id, entry] of entries) {
    if (!applies(entry)) continue;
    programs.set(id, { ...entry, bin: scriptIn(entry.bin, id) ?? entry.bin });
  }
  return programs;
}

/**
 * Returns the folder that a command without `--bin` tests. That is the folder of
 * `gyre.json`, unless the user works in a subfolder whose programs are all unsaved.
 */
export function defaultFolder(file: SavedFile): string {
  const folder = dirname(file.path);
  if (folder === ".") return folder;
  const entries = [...file.entries.values()];
  if (entries.some(({ bin }) => isInside(".", bin))) return folder;
  return unsavedPrograms(file, ".").length > 0 ? "." : folder;
}

/** Returns the likely nodes in a folder that no entry names. */
export function unsavedPrograms(
  { entries }: SavedFile,
  folder: string,
): NamedFile[] {
  const isSaved = ({ path }: NamedFile) =>
    [...entries.values()].some((entry) => covers(entry, path));
  return namedFilesIn(folder).filter((file) =>
    mayBeNode(file) && !isSaved(file)
  );
}

function mayBeNode(file: NamedFile): boolean {
  return isRunnable(file) && !file.isTool && !file.ignoresInput;
}

/** Whether an entry names a program, something inside it, or the project that it is the top of. */
function covers({ bin }: Entry, program: string): boolean {
  return isInside(program, bin) || TOP_LEVEL_FILE.test(relative(bin, program));
}
