/**
 * Tells why a node has printed several messages on one line. Either the program
 * forgets a line break, or it writes the line break separately, and another
 * thread gets in between. Only in the second case does the line break still
 * come, as an empty line.
 */
import type { Coverage } from "../../languages/runtime.ts";
import type { Rejection } from "../network.ts";
import { isEmptyLine } from "../parse_line.ts";
import type { TestResult } from "../result.ts";

const THREADS =
  "as happens if threads print at the same time: write each message and its line break in one call, or hold a lock while printing";

/** Returns a run's rejections. Those of shared lines blame threads if the line break came later. */
export function blameThreads(
  { rejections, coverage = [] }: Pick<TestResult, "rejections" | "coverage">,
): readonly Rejection[] {
  const hasNoThreads = coverage.length > 0 && coverage.every(isSingleThreaded);
  if (hasNoThreads) return rejections;
  // A node is ignored after an empty line, so that line follows all its shared ones.
  const withEmptyLine = new Set(
    rejections.filter(({ line }) => isEmptyLine(line))
      .map(({ nodes: [node] }) => node),
  );
  return rejections.map((rejection) => {
    const { sharedLine, nodes: [node] } = rejection;
    if (!sharedLine || !withEmptyLine.has(node)) return rejection;
    const text =
      `${node} printed ${sharedLine.count} messages on one line and a line break later, ${THREADS}`;
    return { ...rejection, text };
  });
}

/** Only the tracer sees threads. In WebAssembly, goroutines take turns on one. */
function isSingleThreaded(coverage: Coverage | undefined): boolean {
  return coverage?.machine === "traced" && !coverage.hasThreads;
}
