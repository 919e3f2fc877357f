/** Finds handlers and calls in the text of the user's code, so that an error can name a line. */

/**
 * Matches a call that adds a handler for a literal type, such as `.on("read",`.
 * A type that is put together with `${…}` or `+` doesn't match.
 */
const ON_LITERAL = /\.on\(\s*(["'`])((?:(?!\1|\$\{).)*)\1\s*,/g;

const COMMENT = /\/\/.*|\/\*[^]*?\*\//;
const QUOTED = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/;
/** Matches `${…}`, with up to two more levels of braces inside. */
const PLACEHOLDER = /\$\{(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*\}/;
/** Matches an escaped character, or a character of a template's text. */
const TEMPLATE_CHARACTER = /\\[^]|\$(?!\{)|[^\\`$]/;
const TEMPLATE_PART = anyOf(PLACEHOLDER, TEMPLATE_CHARACTER);
const TEMPLATE = new RegExp(`\`(?:${TEMPLATE_PART.source})*\``);
/** Matches an escaped character in a regular expression, such as `\/`, which starts no comment. */
const ESCAPE = /\\./;
const NOT_CODE = anyOf(COMMENT, QUOTED, TEMPLATE, ESCAPE);

/** The code that adds a handler. */
export interface HandlerCode {
  type: string;
  /** The number of the handler's first line. */
  line: number;
  /** The call of `node.on`, from the dot up to the closing bracket, without comments and the text of strings. */
  code: string;
}

/** Returns the number of the line that contains a position, from 1. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split("\n").length;
}

function anyOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"), "g");
}

/**
 * Replaces comments and the text of strings with spaces, so that a search finds
 * only code. The expressions in templates remain, and all positions stay the same.
 */
export function onlyCode(script: string): string {
  return script.replace(NOT_CODE, (match) => {
    if (match.startsWith("/")) return blank(match); // a comment
    if (match.startsWith("\\")) return match;
    const quote = match.charAt(0);
    const text = match.slice(1, -1);
    return quote + (quote === "`" ? blankTemplate(text) : blank(text)) + quote;
  });
}

function blankTemplate(text: string): string {
  return text.replace(
    TEMPLATE_PART,
    (part) => part.startsWith("${") ? onlyCode(part) : blank(part),
  );
}

/** Replaces all but line breaks with spaces. */
function blank(text: string): string {
  return text.replace(/./g, " ");
}

/** Returns the handlers whose types are literals. */
export function listHandlers(script: string): HandlerCode[] {
  const code = onlyCode(script);
  // The types are strings, so they must be read from the script itself.
  return [...script.matchAll(ON_LITERAL)]
    .filter(({ index }) => code.startsWith(".on(", index))
    .map(({ 2: type = "", index }) => ({
      type,
      line: lineAt(script, index),
      code: upToClosingBracket(code.slice(index)),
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
  const calls = onlyCode(script).matchAll(new RegExp(`\\.${method}\\(`, "g"));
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
