/** Reads the lines in which `embedded/probe.cjs` reports the memory of each stack. */
import { ANONYMOUS, type ProbeLine, type Site } from "../runtime.ts";
import {
  GYRE_PACKAGE,
  isGyreFile,
  isOwnFile,
  pathOf,
} from "../shared/own_files.ts";

const STACK_LINE = /gyre-heap\t(\d+)\t(\[.*\])$/;
/** These match the URL of a dependency's module, and capture the dependency's name. */
const DEPENDENCIES = [
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/,
  /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d/, // in Deno's cache
  /^https:\/\/jsr\.io\/(@[^/]+\/[^/]+)/,
  /^https?:\/\/([^?]*?[^/](?=@)|[^/]+)/,
  /.*\/([^/]+)\//,
];

/** A function, and its first line. That is 0 if it is unknown. */
type Call = [url: string, line: number, name: string];

export function heapLineOf(text: string): ProbeLine | undefined {
  const [, bytes, calls] = STACK_LINE.exec(text) ?? [];
  if (calls === undefined) return undefined;
  try {
    return { site: siteOf(JSON.parse(calls)), objects: 0, bytes: +bytes! };
  } catch {
    return { ignored: true }; // the node has written into the line
  }
}

/**
 * Returns the user's innermost function, with the function of a dependency that it has called.
 *
 * @param calls The outermost comes first.
 */
function siteOf(calls: readonly Call[]): Site {
  const at = calls.findLastIndex(([url]) => isOwnFile(url));
  const [url, line, name] = calls.at(at)!;
  const called = at === -1 ? undefined : calls[at + 1];
  return {
    file: pathOf(url),
    ...line > 0 && { line },
    name: name || ANONYMOUS,
    ...called && { calls: called[2] || ANONYMOUS },
    ...(called || at === -1) &&
      { dependency: dependencyAt(called?.[0] ?? url) },
  };
}

function dependencyAt(url: string): string {
  return isGyreFile(url) ? GYRE_PACKAGE : DEPENDENCIES
    .map((pattern) => pattern.exec(url.replaceAll("\\", "/"))?.[1])
    .find(Boolean)!;
}
