/**
 * Explains a shared line: a line of output with several messages. Either the
 * program forgets a line break, or it writes the line break separately, and
 * another thread gets in between. Only in the second case does the line break
 * still come, as an empty line.
 */
import { firstObject } from "../../util/exact_json.ts";
import type { Coverage } from "../languages/runtime.ts";
import type { Rejection } from "./network.ts";
import { isEmptyLine, parseLine } from "./parse_line.ts";
import type { TestResult } from "./result.ts";

/** The facts about a line with several messages. */
export interface SharedLine {
  /** The number of its messages. */
  count: number;
  /** The type of its first message, which lacks a line break. */
  type: unknown;
}

/** Describes an empty line that follows a shared one, as a phrase that follows "printed". */
export const LATE_LINE_BREAK =
  "an empty line, after a line with several messages";
const END_EACH_LINE = "print each message together with its line break";
const THREADS =
  "as happens if threads print at the same time: write each message and its line break in one call, or hold a lock while printing";

/** Returns the types of the messages with which a text starts. */
export function listLeadingTypes(text: string): unknown[] {
  const types: unknown[] = [];
  let rest = text;
  for (let object = firstObject(rest); object; object = firstObject(rest)) {
    const parsed = parseLine(object);
    if ("problem" in parsed) break;
    types.push(parsed.message.body.type);
    rest = rest.slice(object.length);
  }
  return types;
}

/** Returns the facts about a line, if it starts with several messages. */
export function toSharedLine(line: string): SharedLine | undefined {
  const types = listLeadingTypes(line);
  return types.length > 1 ? { count: types.length, type: types[0] } : undefined;
}

/** Describes a shared line whose cause is unknown, as a phrase that follows "printed". */
export function describeSharedLine({ count }: SharedLine): string {
  return `${count} messages on one line, of which only the first counts: ${END_EACH_LINE}`;
}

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
