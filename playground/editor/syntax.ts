/**
 * Parses the code of a user's node, to locate and explain syntax errors and to
 * instrument loops.
 */
import { parser } from "@lezer/javascript";

const typescript = parser.configure({ dialect: "ts" });

/** Matches a string literal that has its closing quote. */
const CLOSED_STRING = /^(["'])(?:\\[^]|(?!\1)[^\\\n])*\1$/;
/** Matches a keyword that can only start a statement. */
const STATEMENT_KEYWORD = /^(const|let|return|if|for|while|throw|try)\b/;
/** Matches the names of the syntax nodes for functions. */
const FUNCTION =
  /^(ArrowFunction|Function(Expression|Declaration)|MethodDeclaration)$/;
/** Matches the names of the syntax nodes for loops. */
const LOOP = /^(For|While|Do)Statement$/;
/** The closing bracket for each kind of opening syntax node. */
const CLOSING: Readonly<Record<string, string>> = {
  "{": "}",
  "(": ")",
  "[": "]",
  InterpolationStart: "}",
};

type SyntaxNode = ReturnType<typeof typescript.parse>["topNode"];

/** The position of a syntax error. Both numbers count from 1. */
export interface Place {
  line: number;
  column: number;
  /** A description of the error, if the syntax tree shows what is missing. */
  message?: string;
}

/**
 * Returns the position of the first syntax error in TypeScript code, or
 * `undefined` if there is none.
 */
export function firstSyntaxError(code: string): Place | undefined {
  let first: SyntaxNode | undefined;
  typescript.parse(code).iterate({
    enter({ node }) {
      const isEarlier = node.from < (first?.from ?? Infinity);
      if (isEarlier && isMistake(node, code)) first = node;
    },
  });
  if (first === undefined) return undefined;
  const place = placeAt(code, first.from);
  const message = describeMistake(first, code);
  return message === undefined ? place : { ...place, message };
}

/**
 * Whether a syntax node is an error. The parser tolerates unclosed strings and
 * a misplaced `await`, so these are checked here.
 */
function isMistake(node: SyntaxNode, code: string): boolean {
  switch (node.name) {
    case "String":
      return !CLOSED_STRING.test(code.slice(node.from, node.to));
    case "TemplateString":
      return lacksEnd(node);
    case "AwaitExpression":
      return findEnclosingFunction(node)?.isAsync === false;
    default:
      return node.type.isError;
  }
}

function placeAt(code: string, offset: number): Place {
  const before = code.slice(0, offset);
  return {
    line: before.split("\n").length,
    column: offset - before.lastIndexOf("\n"),
  };
}

/**
 * Whether a template literal has no closing backtick. An error inside its last
 * `${…}` doesn't count.
 */
function lacksEnd({ lastChild }: SyntaxNode): boolean {
  return lastChild !== null && lastChild.type.isError &&
    !lastChild.prevSibling?.lastChild?.type.isError;
}

/**
 * Returns the start of the innermost function around an expression, and whether
 * that function is async.
 */
function findEnclosingFunction(
  node: SyntaxNode,
): { from: number; isAsync: boolean } | undefined {
  let around = node.parent;
  while (around !== null && !isFunction(around)) around = around.parent;
  if (around === null) return undefined;
  return { from: around.from, isAsync: around.getChild("async") !== null };
}

function isFunction(node: SyntaxNode): boolean {
  // A method of an object, as in `{ get(key) {} }`, is a property with parameters.
  if (node.name === "Property") return node.getChild("ParamList") !== null;
  return FUNCTION.test(node.name);
}

/** Names the quote, bracket or keyword that is missing, if that is certain. */
function describeMistake(
  mistake: SyntaxNode,
  code: string,
): string | undefined {
  if (mistake.type.isError) return describeMissingBracket(mistake, code);
  if (mistake.name !== "AwaitExpression") {
    return "This string has no closing quote";
  }
  const enclosing = findEnclosingFunction(mistake);
  if (enclosing === undefined) return undefined;
  const { line } = placeAt(code, enclosing.from);
  return `“await” only works in an async function: write “async” before the function in line ${line}`;
}

function describeMissingBracket(
  error: SyntaxNode,
  code: string,
): string | undefined {
  const opening = error.parent?.firstChild;
  if (!opening) return undefined;
  const closing = CLOSING[opening.name];
  if (closing === undefined) return undefined;
  if (!mustClose(closing, error, code)) return undefined;
  const bracket = code.slice(opening.from, opening.to);
  const { line } = placeAt(code, opening.from);
  return `“${closing}” is missing for the “${bracket}” in line ${line}`;
}

/**
 * Whether the token that is missing at an error must be the closing bracket,
 * rather than a comma or an operator.
 */
function mustClose(closing: string, error: SyntaxNode, code: string): boolean {
  // A new statement can't be inside parentheses.
  if (closing === ")" && startsStatement(code, error.from)) return true;
  // The parser has found more contents of the bracket after the error.
  if (error.nextSibling) return false;
  const next = code.slice(error.from).trimStart();
  // The bracket's contents end at another closing bracket, at the end of the
  // code, or at a semicolon within parentheses.
  return /^(?:[)\]}]|$)/.test(next) ||
    (closing === ")" && next.startsWith(";"));
}

/**
 * Whether a statement seems to start at an offset: there is a line break, which
 * follows a block or precedes a keyword such as `return`.
 */
function startsStatement(code: string, offset: number): boolean {
  const previous = code.slice(0, offset).trimEnd();
  const next = code.slice(offset).trimStart();
  const gap = code.slice(previous.length, code.length - next.length);
  if (!gap.includes("\n")) return false;
  return previous.endsWith("}") || STATEMENT_KEYWORD.test(next);
}

/**
 * Adds a call to the body of each loop, so that endless loops can be stopped and
 * reported. Lines keep their numbers.
 *
 * @param code TypeScript without syntax errors.
 * @param name The name of the function to call with the loop's line.
 */
export function guardLoops(code: string, name: string): string {
  const insertions: Insertion[] = [];
  typescript.parse(code).iterate({
    enter({ type, node, from }) {
      if (!LOOP.test(type.name)) return;
      const body = findLoopBody(node);
      if (!body) return;
      const { line } = placeAt(code, from);
      if (body.name === "Block") {
        insertions.push({ at: body.from + 1, text: `${name}(${line});` });
      } else {
        insertions.push({ at: body.from, text: `{${name}(${line});` });
        insertions.push({ at: body.to, text: "}" });
      }
    },
  });
  return insertAll(code, insertions);
}

/** A text to insert at an offset of the original code. */
interface Insertion {
  at: number;
  text: string;
}

function insertAll(code: string, insertions: readonly Insertion[]): string {
  let result = "";
  let end = 0;
  for (const { at, text } of insertions.toSorted((a, b) => a.at - b.at)) {
    result += code.slice(end, at) + text;
    end = at;
  }
  return result + code.slice(end);
}

function findLoopBody(loop: SyntaxNode): SyntaxNode | undefined {
  if (loop.name !== "DoStatement") return loop.lastChild ?? undefined;
  // The body follows the keyword `do` and any comments.
  let body = loop.firstChild?.nextSibling;
  while (body?.type.isSkipped) body = body.nextSibling;
  return body ?? undefined;
}
