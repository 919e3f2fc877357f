/** The user's files during one search for lines. Each is read and outlined once. */
import { memoized } from "../../util/memoized.ts";
import { textOf } from "../languages/shared/folders.ts";
import { Functions } from "../source/functions.ts";
import { printableLine } from "../source/own_source.ts";
import { MAX_BYTES } from "../source/sources.ts";

export interface OutlinedFile {
  lines: readonly string[];
  /** A file that is too large to quote seems to have no functions. */
  functions: Functions;
}

export type SourceFiles = (file: string) => OutlinedFile;

/** Returns a reader with an empty cache. A missing file reads as empty. */
export function openSourceFiles(): SourceFiles {
  return memoized((file: string) => {
    const text = textOf(file);
    const lines = text.split(/\r?\n/);
    const outlined = text.length > MAX_BYTES ? [] : lines.map(printableLine);
    return { lines, functions: new Functions(file, outlined) };
  });
}
