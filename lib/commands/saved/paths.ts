/** Converts the paths of an entry between their forms in `gyre.json` and on the command line. */
import { realpathSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { hasAny, isInside } from "../../tools/languages/shared/folders.ts";
import { orElse } from "../../util/or_else.ts";
import type { Entry } from "./entry.ts";

/** Stands for the file's folder in arguments and variables. Nodes start elsewhere, so a relative path won't do. */
const ROOT = "${root}";

/** Makes the paths of an entry from the file in `folder` ready for the command line. */
export function resolvePaths(entry: Entry, folder: string): Entry {
  const relocated = relocate(entry, ROOT, resolve(folder));
  return { ...relocated, bin: programPath(folder, relocated.bin) };
}

/** Returns an entry's `bin` as the user would type it in the working directory. */
function programPath(folder: string, bin: string): string {
  if (isAbsolute(bin)) return bin;
  // The file may come from Windows, so a backslash is a separator unless that name exists.
  const name = hasAny(folder, [bin]) ? bin : bin.replaceAll("\\", "/");
  const path = join(folder, name);
  if (!path.startsWith("..")) return path;
  // A path through a parent folder may lead back here, as ../solutions/echo does.
  return relative(".", path) || ".";
}

/** Makes an entry's paths independent of the place of the file's folder, and of the system. */
export function makePortable(entry: Entry, folder: string): Entry {
  const root = resolve(folder);
  // A shell's $PWD may reach the same folder through a link.
  const rootInShell = resolve(process.env["PWD"] ?? "", folder);
  const isSameFolder = orElse(() => realpathSync(rootInShell), "") === root;
  const unlinked = isSameFolder ? relocate(entry, rootInShell, root) : entry;
  return {
    ...relocate(unlinked, root, ROOT),
    bin: makeBinPortable(unlinked.bin, root),
  };
}

function makeBinPortable(bin: string, folder: string): string {
  const isElsewhere = isAbsolute(bin) && !isInside(folder, bin);
  if (isElsewhere) return bin;
  return relative(folder, bin).replaceAll(sep, "/") || ".";
}

/** Replaces a folder in all paths of an entry. */
function relocate(entry: Entry, from: string, to: string): Entry {
  const change = (text: string) => replaceFolder(text, from, to);
  const { bin, options = {}, env = {}, args = [] } = entry;
  const variables = Object.entries(env)
    .map(([name, value]) => [name, change(value)]);
  // Empty parts are left out, so that the file stays short.
  const changed: Entry = { bin: change(bin) };
  if (Object.keys(options).length > 0) changed.options = options;
  if (variables.length > 0) changed.env = Object.fromEntries(variables);
  if (args.length > 0) changed.args = args.map(change);
  return changed;
}

function replaceFolder(text: string, from: string, to: string): string {
  return text.split(from).reduce((start, rest) => {
    // The name of another folder may start like this one.
    const isOtherFolder = /^[\w.-]/.test(rest);
    return start + (isOtherFolder ? from : to) + rest;
  });
}
