/** Finds handlers and calls in the text of the user's code, so that an error can name a line. */

/**
 * Matches a call that adds a handler for a literal type, such as `.on("read",`.
 * A type that is put together with `${…}` or `+` doesn't match.
 */
const ON_LITERAL = /\.on\(\s*(["'`])((?:(?!\1|\$\{).)*)\1\s*,/g;

/**
 * Matches a comment, and captures it. It also matches strings and escaped
 * characters, so that a `//` inside them is skipped.
 */
const COMMENT_OR_STRING =
  /(\/\/.*|\/\*[^]*?\*\/)|(["'])(?:\\.|(?!\2)[^\\\n])*\2|`(?:\\[^]|[^\\`])*`|\\./g;

/** The code that adds a handler. */
export interface HandlerCode {
  type: string;
  /** The number of the handler's first line. */
  line: number;
  /** The call of `node.on`, from the dot up to the closing bracket. */
  code: string;
}

/** Returns the number of the line that contains a position, from 1. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split("\n").length;
}

/** Replaces comments with spaces. Lines keep their numbers. */
export function withoutComments(script: string): string {
  return script.replace(
    COMMENT_OR_STRING,
    (match, comment?: string) => comment?.replace(/./g, " ") ?? match,
  );
}

/** Returns the handlers whose types are literals. */
export function listHandlers(script: string): HandlerCode[] {
  return [...script.matchAll(ON_LITERAL)].map(({ 2: type = "", index }) => ({
    type,
    line: lineAt(script, index),
    code: upToClosingBracket(script.slice(index)),
  }));
}

function upToClosingBracket(code: string): string {
  let depth = 0;
  for (const { 0: bracket, index } of code.matchAll(/[()]/g)) {
    depth += bracket === "(" ? 1 : -1;
    if (depth === 0) return code.slice(0, index);
  }
  return code;
}

/** Returns the handler of a type; `undefined` unless there is exactly one. */
export function findHandler(
  type: string,
  script: string,
): HandlerCode | undefined {
  return onlyItem(listHandlers(script).filter((code) => code.type === type));
}

/**
 * Returns the number of the first line in a type's handler that matches a
 * pattern. If no line matches, returns the number of the handler's first line.
 */
export function findLineInHandler(
  type: string,
  pattern: RegExp,
  script: string,
): number | undefined {
  const handler = findHandler(type, script);
  if (handler === undefined) return undefined;
  const offset = handler.code.split("\n").findIndex((text) =>
    pattern.test(text)
  );
  return handler.line + Math.max(0, offset);
}

/** Returns the line of each call of a method, such as "cas" for `kv.cas(…)`. */
export function findCalls(method: string, script: string): number[] {
  const calls = script.matchAll(new RegExp(`\\.${method}\\(`, "g"));
  return [...calls].map(({ index }) => lineAt(script, index));
}

/** Returns the line that calls a method; `undefined` unless there is exactly one call. */
export function findOnlyCall(
  method: string,
  script: string,
): number | undefined {
  return onlyItem(findCalls(method, script));
}

function onlyItem<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}
