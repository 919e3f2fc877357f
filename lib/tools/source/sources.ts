/**
 * Holds the source files of a failure after they have been read, so that
 * renderers need no disk access.
 */
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { Place } from "../languages/shared/place.ts";
import type { Functions } from "./functions.ts";

/** The text of a source file. */
export interface SourceFile {
  /** The file's extension. */
  language: string;
  lines: readonly string[];
  /**
   * Whether the file may differ from the code that ran. That is the case if a
   * script started the program, because the time of its build is then unknown.
   */
  mayDiffer: boolean;
}

/** A source file with its functions. */
export interface OutlinedSource extends SourceFile {
  functions: Functions;
}

/** The reason why a file is not quoted. The lines of a `changed` file may have moved. */
export type NoSource =
  | "missing"
  | "unreadable"
  | "foreign"
  | "large"
  | "unclear-lines"
  | "changed";

/** A larger file is not quoted. */
export const MAX_BYTES = 1_000_000;

/** All that a renderer needs to know about the places of a failure. */
export interface Sources {
  /** The files by the names that stacks give them. */
  files: ReadonlyMap<string, OutlinedSource | NoSource>;
  /** The names of the files that are in the working directory, or below it. */
  localFiles: ReadonlySet<string>;
  /** The short forms of the functions' names in stacks. */
  shortNames: ReadonlyMap<string | undefined, string>;
}

/** The fields of a mark or a block that decide whether and how it is quoted. */
export type Quotable = Pick<
  SourceMark,
  "file" | "line" | "name" | "code" | "lack"
>;

/** Returns the file of a place, or the reason why the place can't be quoted. */
export function findSource(
  sources: Sources,
  { file, line, lack }: Quotable,
): OutlinedSource | NoSource {
  if (!file || !line) return "missing";
  const source = sources.files.get(file) ?? "missing";
  if (typeof source === "string") return source;
  if (lack) return lack;
  return line > source.lines.length ? "changed" : source;
}

/** Whether a place has a copy of a line from outside the project, which a shared report must omit. */
export function hasForeignCode(
  sources: Sources,
  { file, code }: Place,
): boolean {
  if (!file || !code) return false;
  return sources.files.get(file) === "foreign";
}
