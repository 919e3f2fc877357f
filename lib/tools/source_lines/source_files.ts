/**
 * Reads the user's source files while Gyre looks for the lines behind a
 * failure. Each file is read, and searched for functions, only once.
 */
import { memoized } from "../../util/memoized.ts";
import { textOf } from "../languages/shared/folders.ts";
import { Functions } from "../source/functions.ts";
import { printableLine } from "../source/own_source.ts";
import { MAX_BYTES } from "../source/sources.ts";
import { splitSource } from "../source/split_source.ts";

/** The lines and the functions of a file. */
export interface OutlinedFile {
  lines: readonly string[];
  /** The file's functions. A file that is too large to quote has none. */
  functions: Functions;
}

/** Returns the file at a path. */
export type SourceFiles = (file: string) => OutlinedFile;

/** Returns a reader with an empty cache. A missing file reads as empty. */
export function openSourceFiles(): SourceFiles {
  return memoized((file: string) => {
    const text = textOf(file);
    const lines = splitSource(file, text) ?? [];
    const outlined = text.length > MAX_BYTES ? [] : lines.map(printableLine);
    return { lines, functions: new Functions(file, outlined) };
  });
}
