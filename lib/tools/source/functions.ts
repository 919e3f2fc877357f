/** Finds the functions of a source file by their first lines and their indentation. */
import { runtimeOfSource } from "../languages/runtimes.ts";
import { Outline } from "./outline.ts";
import { linesOf, type Span } from "./span.ts";

/**
 * Matches the first line of a function in a language that has no pattern of its
 * own: `def run` in Ruby, or `void run(int n) {` in Java or C, but not `if (n) {`.
 */
const DEFAULT_FUNCTION_START =
  /^def |^(?!(if|else|for|while|switch|try|synchronized)\b)\w.*\)[\w ,]*\{$/;

/** Captures "poll" in `func (s *Server) poll(`, `def poll(` or `pub fn poll<T>(`. */
const DECLARED_NAME =
  /^(?:[\w()]+ )*(?:func(?: \(.*?\))?|def|fn|function\*?) (\w+)(?=[([<])/;
/** Captures "poll" in `poll := func(` or `const poll = async (`. */
const ASSIGNED_NAME =
  /^(?:\w+ )*(\w+)(?:: \w+)? ?(?::?=|:) (?:async |move )?(?:func|[(|]|\w+ =>)/;
/**
 * Captures "poll" in `async poll(request) {`. It skips calls that pass a
 * function, such as `poll(() => {`.
 */
const METHOD_NAME = /^(?!.*(?:\bfunc|=>))(?:\w+ )*#?(\w+)\(.*\{$/;
const NAME_PATTERNS = [DECLARED_NAME, ASSIGNED_NAME, METHOD_NAME];

/**
 * Captures "poll" in `n.Handle("poll", …)` or `@node.on("poll")`. It skips "line"
 * and "data", which are events of streams in Node.js.
 */
export const REGISTRATION =
  /(?:\bon|handler?|register|route)\w*(?:<.*>)?\(["'`](?!(?:line|data)["'`])([\w-]+)["'`]/i;

/** A function, or a statement outside of all functions. */
export interface Definition extends Span {
  /** Anonymous functions and statements have no name. */
  name?: string | undefined;
  /** The type of message for which the function is registered as a handler. */
  handles?: string | undefined;
}

/**
 * The functions of a file. A closure counts as a part of the function around
 * it, unless that function only sets the node up: that is, it is `main`, or it
 * registers handlers.
 */
export class Functions {
  readonly outline: Outline;
  /** The functions in the order of the file. */
  readonly all: Definition[] = [];
  /** The innermost function around each line. */
  readonly #byLine = new Map<number, Definition>();

  /**
   * Finds the definitions of the functions in a file.
   *
   * @param file The file's name, which determines its language.
   */
  constructor(file: string, lines: readonly string[]) {
    this.outline = new Outline(lines.join("\n"));
    const functionStart = functionStartIn(file);
    const candidates = linesOf({ from: 1, to: lines.length })
      .filter((line) => this.#opensFunction(line, functionStart))
      .map((line) => this.#definitionAt(line));
    for (const definition of dropClosures(candidates)) this.#add(definition);
  }

  /** Whether a line is the first one of a function. */
  startsAt(line: number): boolean {
    return this.#byLine.get(line)?.from === line;
  }

  /** Returns the function around a line, or else its outermost statement, such as a script's loop. */
  around(line: number): Definition {
    const definition = this.#byLine.get(line);
    if (definition) return definition;
    let from = line;
    while (this.outline.parent(from) > 0) from = this.outline.parent(from);
    const { to, handles } = this.#definitionAt(from);
    return { from, to: Math.max(line, to), handles };
  }

  /** Returns the lines of a span, without those of the functions inside it. */
  ownLines(span: Span): number[] {
    return linesOf(span).filter((line) => {
      const owner = this.#byLine.get(line);
      return owner === undefined || owner.from <= span.from;
    });
  }

  #add(definition: Definition): void {
    this.all.push(definition);
    for (const line of linesOf(definition)) this.#byLine.set(line, definition);
  }

  #opensFunction(line: number, functionStart: RegExp): boolean {
    if (!this.outline.hasCode(line)) return false;
    const text = this.outline.text(line);
    if (functionStart.test(text)) return true;
    // An arrow function is a handler in `node.on("poll", (request) => …`.
    return REGISTRATION.test(text) && text.includes("=>");
  }

  #definitionAt(from: number): Definition {
    const text = this.outline.text(from);
    const above = this.outline.text(from - 1);
    // A decorator such as `@node.on("poll")` registers the function below it.
    const registration = above.startsWith("@") ? above : text;
    return {
      from,
      to: this.outline.end(from),
      name: findFunctionName(text),
      handles: REGISTRATION.exec(registration)?.[1],
    };
  }
}

function findFunctionName(firstLine: string): string | undefined {
  for (const pattern of NAME_PATTERNS) {
    const name = pattern.exec(firstLine)?.[1];
    if (name) return name;
  }
  return undefined;
}

/**
 * Drops the definitions inside other functions, except inside those that only
 * set the node up. The candidates must be in the order of the file.
 */
function dropClosures(candidates: readonly Definition[]): Definition[] {
  const handlerLines = new Set(
    candidates.filter(({ handles }) => handles).map(({ from }) => from),
  );
  const registersHandlers = ({ from, to }: Definition) =>
    linesOf({ from: from + 1, to }).some((line) => handlerLines.has(line));
  const kept: Definition[] = [];
  let enclosing: Definition | undefined;
  for (const definition of candidates) {
    if (enclosing && definition.from <= enclosing.to) continue;
    kept.push(definition);
    const setsUp = definition.name === "main" || registersHandlers(definition);
    if (!setsUp) enclosing = definition;
  }
  return kept;
}

/** Returns the pattern for the first line of a function in a file's language. */
function functionStartIn(file: string): RegExp {
  const runtime = runtimeOfSource(file);
  return runtime?.observer?.functionStart ?? DEFAULT_FUNCTION_START;
}
