/**
 * A line that a shell would run, and the placeholders that it may contain. The
 * placeholders are private-use characters, which no real command has.
 */
import { posix } from "node:path";
import type { CommandFile } from "./files.ts";

/** Stands for a value that only running the file would tell. */
export const UNKNOWN = "\ue000";
/** Stands for the repository, whose real path may have spaces or backslashes. */
export const ROOT = "/\ue001";
/** The maximum length of a line or a value. */
const MAX_LENGTH = 1000;

/** A line of a script, a recipe or a README. */
export interface Line {
  text: string;
  /** The line's number in its file, from 1. */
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

/** Replaces a long text with {@linkcode UNKNOWN}, so that variables which refer to each other can't grow without bounds. */
export function limited(text: string): string {
  return text.length > MAX_LENGTH ? UNKNOWN : text;
}
