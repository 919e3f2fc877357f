/** Decides whether a repeat has anything to add to a verdict. */
import type { TestResult } from "../../runner/result.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import { shownItems } from "./place_lines.ts";

/** After the lines of a data race, it would be wrong to say that there are no lines. */
export function isWorthAdding(
  lines: SourceLines,
  { races = [] }: TestResult,
): boolean {
  return shownItems(lines).length + lines.neverRan.length > 0 ||
    !races.some(({ accesses }) => accesses.some(({ frame }) => frame?.line));
}
