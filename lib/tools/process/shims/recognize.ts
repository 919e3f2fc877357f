/** Tells the shims of version managers from other programs, such as a user's wrapper. */
import { realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import { textOf } from "../../languages/shared/folders.ts";
import { isWindows } from "../../system/system.ts";
import { firstLine } from "../program_file.ts";

/** The executables to which the shims of mise and Volta link. */
const LINKED_MANAGERS: readonly string[] = ["mise", "volta-shim"];
/** Matches the last line of a shim of asdf, or of pyenv and its relatives, such as rbenv. */
const CALL_OF_MANAGER =
  /\nexec "?([^"\n]*\/)?(asdf|\w+env)"? exec "[^"\n]+" "\$@".*\s*$/;

/**
 * Whether a program only selects a version of an interpreter, and starts that.
 * In doubt it is no shim, because a wrapper may do work that each node needs.
 */
export function isShim(path: string): boolean {
  if (isWindows) return false;
  const target = orElse(() => realpathSync(path), path);
  if (LINKED_MANAGERS.includes(basename(target))) return true;
  return basename(dirname(target)) === "shims" && isScript(path) &&
    CALL_OF_MANAGER.test(textOf(path));
}

/** Whether a program is a script that no version manager has written. */
export function isWrapper(path: string): boolean {
  return isScript(path) && !isShim(path);
}

function isScript(path: string): boolean {
  return firstLine(path).startsWith("#!");
}
