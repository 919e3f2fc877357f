/** The functions of a source file, as their first lines and their indentation show them. */
import { RUNTIMES } from "../languages/runtimes.ts";
import { Outline } from "./outline.ts";

/** Matches the first line of a function in Ruby, Java or C. */
const OTHER_START =
  /^def |^(?!(if|else|for|while|switch|try|synchronized)\b)\w.*\)[\w ,]*\{$/;
/** Captures the name in a definition, in the assignment of a closure, or of a method in JavaScript. */
const NAMES = [
  /^(?:[\w()]+ )*(?:func(?: \(.*?\))?|def|fn|function\*?) (\w+)(?=[([<])/,
  /^(?:\w+ )*(\w+)(?:: \w+)? ?(?::?=|:) (?:async |move )?(?:func|[(|]|\w+ =>)/,
  /^(?!.*(?:\bfunc|=>))(?:\w+ )*#?(\w+)\(.*\{$/,
];
/** Captures the type in a call such as `n.Handle("poll", …)`, or in such a decorator. */
export const REGISTRATION =
  /(?:\bon|handler?|register|route)\w*(?:<.*>)?\(["'`](?!line|data)([\w-]+)["'`]/i;

/** Some consecutive lines. */
export interface Span {
  from: number;
  to: number;
}

export interface Definition extends Span {
  /** A closure has none, and neither has code outside of functions. */
  name?: string | undefined;
  /** The type for which it is registered. */
  handles?: string | undefined;
}

export function isWithin(line: number, { from, to }: Span): boolean {
  return from <= line && line <= to;
}

export function linesOf({ from, to }: Span): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

export class Functions {
  readonly outline: Outline;
  /** In the order of the file. A closure is part of its function, unless that only sets the node up. */
  readonly all: Definition[] = [];
  readonly #innermost = new Map<number, Definition>();

  constructor(file: string, lines: readonly string[]) {
    const { functionStart = OTHER_START } =
      RUNTIMES.find(({ compiler, scripts }) =>
        (compiler ?? scripts)?.files.test(file)
      )?.observer ?? {};
    const outline = this.outline = new Outline(lines.join("\n"));
    const isStart = (text: string) =>
      functionStart.test(text) ||
      REGISTRATION.test(text) && text.includes("=>");
    const found = linesOf({ from: 1, to: lines.length })
      .filter((line) => outline.hasCode(line) && isStart(outline.text(line)))
      .map((line) => this.#definitionAt(line));
    const handlers = found.filter(({ handles }) => handles).reverse();
    let end = 0;
    for (const definition of found) {
      const { from, to, name } = definition;
      if (handlers.at(-1) === definition) handlers.pop();
      if (from <= end) continue;
      this.all.push(definition);
      for (const line of linesOf(definition)) {
        this.#innermost.set(line, definition);
      }
      const nextHandler = handlers.at(-1)?.from ?? Infinity;
      const setsUp = name === "main" || nextHandler <= to;
      if (!setsUp) end = to;
    }
  }

  startsAt(line: number): boolean {
    return this.#innermost.get(line)?.from === line;
  }

  /** Returns the function around a line, or else its outermost statement, such as a script's loop. */
  around(line: number): Definition {
    const found = this.#innermost.get(line);
    if (found) return found;
    let from = line;
    while (this.outline.parent(from) > 0) from = this.outline.parent(from);
    const { to, handles } = this.#definitionAt(from);
    return { from, to: Math.max(line, to), handles };
  }

  /** Returns the lines of a span, without those of the functions inside it. */
  ownLines(span: Span): number[] {
    return linesOf(span).filter((line) => {
      const { from = 0 } = this.#innermost.get(line) ?? {};
      return from <= span.from;
    });
  }

  #definitionAt(from: number): Definition {
    const [above, text] = [
      this.outline.text(from - 1),
      this.outline.text(from),
    ];
    return {
      from,
      to: this.outline.end(from),
      name: NAMES.map((pattern) => pattern.exec(text)?.[1]).find(Boolean),
      handles: REGISTRATION.exec(above.startsWith("@") ? above : text)?.[1],
    };
  }
}
