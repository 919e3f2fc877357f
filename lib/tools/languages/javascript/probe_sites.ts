/**
 * Parses the log lines in which `embedded/probe.cjs` reports the memory that
 * each stack has allocated. Each stack is reduced to a site: the function that
 * the memory is attributed to.
 */
import { GYRE_PACKAGE } from "../../util/installation.ts";
import { ANONYMOUS, type ProbeLine, type Site } from "../runtime.ts";
import { isGyreFile, isOwnFile, pathOf } from "../shared/own_files.ts";

/** Captures the number of bytes, and the stack as JSON. */
const STACK_LINE = /gyre-heap\t(\d+)\t(\[.*\])$/;
/** These match the URL of a dependency's module, and capture the dependency's name. */
const DEPENDENCIES = [
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/,
  /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d/, // in Deno's cache
  /^https:\/\/jsr\.io\/(@[^/]+\/[^/]+)/,
  /^https?:\/\/([^?]*?[^/](?=@)|[^/]+)/,
  /.*\/([^/]+)\//, // the module's folder
];

/**
 * A function in a stack. `line` is the function's first line, or 0 if that is
 * unknown.
 */
type Call = [url: string, line: number, name: string];

/**
 * Parses a line of a node's log. Returns `undefined` if the line is not from
 * the probe.
 */
export function parseHeapLine(text: string): ProbeLine | undefined {
  const [, bytes, calls] = STACK_LINE.exec(text) ?? [];
  if (calls === undefined) return undefined;
  try {
    return {
      site: toSite(JSON.parse(calls)),
      objects: 0,
      bytes: Number(bytes),
    };
  } catch {
    return { ignored: true }; // the node has written into the line
  }
}

/**
 * Returns the user's innermost function, with the function of a dependency that
 * it has called.
 *
 * @param calls The stack, with the outermost call first.
 */
function toSite(calls: readonly Call[]): Site {
  const ownAt = calls.findLastIndex(([url]) => isOwnFile(url));
  // If the stack has none of the user's functions, use its innermost function.
  const call = ownAt === -1 ? calls.at(-1) : calls[ownAt];
  if (call === undefined) throw new RangeError("the stack is empty");
  const [url, line, name] = call;
  const site: Site = { file: pathOf(url) };
  if (line > 0) site.line = line;
  site.name = name || ANONYMOUS;
  if (ownAt === -1) return { ...site, dependency: dependencyAt(url) };
  const called = calls[ownAt + 1];
  if (called === undefined) return site;
  const [calledUrl, , calledName] = called;
  return {
    ...site,
    calls: calledName || ANONYMOUS,
    dependency: dependencyAt(calledUrl),
  };
}

function dependencyAt(url: string): string | undefined {
  if (isGyreFile(url)) return GYRE_PACKAGE;
  const path = url.replaceAll("\\", "/");
  return DEPENDENCIES.map((pattern) => pattern.exec(path)?.[1]).find(Boolean);
}
