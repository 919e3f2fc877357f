/** A line for a shell, and the placeholders that it may contain. */
import { posix } from "node:path";
import type { CommandFile } from "./files.ts";

/** Stands for a value that only running the file would tell. */
export const UNKNOWN = "\ue000";
/** Stands for the repository, whose real path may have spaces or backslashes. */
export const ROOT = "/\ue001";
/** The maximum length of a line or a value. */
const MAX_LENGTH = 1000;

export interface Line {
  text: string;
  number: number;
  /** The target or heading above the line. */
  label: string;
  /** Whether the line runs in a new shell. */
  isFresh: boolean;
}

/** Returns the folder of a file, below {@linkcode ROOT}. */
export function folderOf({ name }: CommandFile): string {
  return posix.join(ROOT, name, "..");
}

/** Gives up on a long text, so that values which refer to each other can't grow without bounds. */
export function limited(text: string): string {
  return text.length > MAX_LENGTH ? UNKNOWN : text;
}
