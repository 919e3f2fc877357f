/** Splits a source file into the lines that its stacks refer to. */
import { runtimeOfSource } from "../languages/runtimes.ts";
import { LINE_FEED } from "../languages/shared/line_breaks.ts";

/** Returns the lines of a file's text, or `undefined` if the tools of its language would count them differently. */
export function splitSource(file: string, text: string): string[] | undefined {
  const { lineBreak = LINE_FEED, hasUnclearLines } =
    runtimeOfSource(file)?.sources ?? {};
  return hasUnclearLines?.(file, text) ? undefined : text.split(lineBreak);
}
