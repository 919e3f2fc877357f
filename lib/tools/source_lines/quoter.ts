/** Adds the text of a source line to a place, as its field `code`. */
import { statSync } from "node:fs";
import type { Place } from "../languages/shared/place.ts";
import { quoteLines } from "../source/source_line.ts";
import type { ObservedRun } from "./observed_run.ts";
import type { OutlinedFile, SourceFiles } from "./source_files.ts";

/** Returns a place with the text of its line, if that text is known. */
export type Quoter = <T extends Place>(place: T) => T;

/** Returns a function that adds the text of a place's line, unless the file has changed since the build. */
export function quoter(
  { processes }: Pick<ObservedRun, "processes">,
  files: SourceFiles,
): Quoter {
  const builtMs = Math.min(
    ...processes.map(({ report }) => report?.builtMs ?? Infinity),
  );
  return (place) => {
    const { file, line } = place;
    if (!file || !line) return place;
    const quote = quoteStatement(files(file), line);
    if (!quote.code) return place;
    const isCurrent = statSync(file).mtimeMs <= builtMs;
    return isCurrent ? { ...place, ...quote } : place;
  };
}

/**
 * Quotes the statement at a line. A line such as `.await;` says little, so its
 * quote starts with the call that it continues.
 */
function quoteStatement(
  { lines, functions: { outline } }: OutlinedFile,
  line: number,
): Pick<Place, "code" | "firstLine"> {
  const continuesChain = outline.text(line).startsWith(".");
  if (!continuesChain) return { code: quoteLines(lines, line) };
  const firstLine = outline.chainStart(line);
  return { code: quoteLines(lines, firstLine, line), firstLine };
}
