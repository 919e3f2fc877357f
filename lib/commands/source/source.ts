/** Recognises source code that was given in place of a program. */
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";

/** The names of the files that each language's toolchain builds. */
const FILES = {
  go: /\.go$|^go\.(mod|work)$/,
  rust: /\.rs$|^Cargo\.toml$/,
} as const;
const MANIFEST = /^(go\.(mod|work)|Cargo\.toml)$/;
/** A binary or a script. A shell runs Go after a comment such as `//usr/bin/env go run`. */
const RUNNABLE = /^(#!\s*\/|\/\/+usr\/bin\/)|\0/;

/** A folder or a file with the source of a program. */
export interface Source {
  language: keyof typeof FILES;
  /** The path as the user typed it. */
  typed: string;
  /** The absolute path of the folder, or of the file's folder. */
  folder: string;
  /** The name of the file, if the user named one. */
  file: string | undefined;
}

/** Returns the source at a path; `undefined` for anything else. */
export function sourceAt(typed: string): Source | undefined {
  try {
    const path = realpathSync(typed);
    const isFolder = statSync(path).isDirectory();
    const name = basename(path);
    const language = languageOf(isFolder ? readdirSync(path) : [name]);
    if (language === undefined) return undefined;
    if (isFolder) return { language, typed, folder: path, file: undefined };
    if (RUNNABLE.test(readFileSync(path, "latin1"))) return undefined;
    const file = MANIFEST.test(name) ? undefined : name;
    return { language, typed, folder: dirname(path), file };
  } catch {
    return undefined; // the check of the program says why
  }
}

function languageOf(names: readonly string[]): Source["language"] | undefined {
  const manifests = names.filter((name) => MANIFEST.test(name));
  const telling = manifests.length > 0 ? manifests : names;
  return (["go", "rust"] as const)
    .find((language) => telling.some((name) => FILES[language].test(name)));
}
