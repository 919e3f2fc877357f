/** Collects the lines of one function that a verdict quotes. A long function is folded. */
import type { FileMargin } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import { withCounts } from "./counted_lines.ts";
import type { Definition } from "./functions.ts";
import type { QuotedLine } from "./quote.ts";
import { idleLines } from "./routine.ts";
import type { OutlinedSource } from "./sources.ts";
import { isWithin, linesOf, type Span } from "./span.ts";

/** A function with more lines than this is folded. */
export const MAX_WHOLE_LINES = 60;
/** The lines that stay around a mark in a folded function. Those before it lead up to it. */
const AROUND_MARK = { before: 20, after: 10 };

/** Captures "main" in "main.func1.2". The rest of such a name only numbers a closure. */
const GO_CLOSURE = /^(.+?)(?:\.(?:func|gowrap|deferwrap)?\d+)+$/;

/** The text and the functions of a file that may be quoted. */
export type QuotedFile = Pick<OutlinedSource, "lines" | "functions">;

/** A function, and those of its lines that are shown. */
export class Excerpt {
  readonly definition: Definition;
  readonly #source: QuotedFile;
  readonly #margin: FileMargin | undefined;
  /** The function's lines, without the idle ones and those of the handlers that it defines. */
  readonly #own: readonly number[];
  readonly #shown = new Set<number>();

  constructor(source: QuotedFile, definition: Definition, margin?: FileMargin) {
    const { functions } = source;
    this.definition = definition;
    this.#source = source;
    this.#margin = margin;
    const idle = new Set(
      idleLines(functions, definition, margin?.counts ?? {}),
    );
    this.#own = functions.ownLines(definition)
      .filter((line) => !idle.has(line));
  }

  /** The number of lines that are shown. */
  get size(): number {
    return this.#shown.size;
  }

  /** Returns the hidden lines that a reader needs to understand a marked line. */
  missingAround(line: number): number[] {
    const { before, after } = AROUND_MARK;
    return this.missingOf({ from: line - before, to: line + after });
  }

  /**
   * Returns the hidden lines that a reader needs to understand a part of the
   * function. Those are all of its lines, unless it is long.
   */
  missingOf(part: Span): number[] {
    return this.#own.length <= MAX_WHOLE_LINES
      ? this.#own.filter((line) => !this.#shown.has(line))
      : this.missingWithin(part);
  }

  /** Returns the hidden lines of a part of the function, and of the blocks' openers around it. */
  missingWithin(part: Span): number[] {
    return this.#withOpeners(this.#own.filter((line) => isWithin(line, part)))
      .filter((line) => !this.#shown.has(line));
  }

  /** Shows some lines, and the function's first line. */
  show(lines: readonly number[]): void {
    for (const line of [this.definition.from, ...lines]) this.#shown.add(line);
  }

  shows({ line = 0 }: SourceMark): boolean {
    return this.#shown.has(line);
  }

  /** Returns the shown lines in their order, with their counts. */
  quoteLines(): QuotedLine[] {
    const { lines, functions: { outline } } = this.#source;
    const shown = [...this.#shown].sort((a, b) => a - b);
    const quoted = shown.map((at, i) => {
      const next = shown[i + 1] ?? this.definition.to + 1;
      const skipped = linesOf({ from: at + 1, to: next - 1 });
      const isFolded = skipped.some((line) =>
        outline.hasCode(line) || outline.isComment(line)
      );
      return { at, text: lines[at - 1] ?? "", fold: isFolded ? " ⋯" : "" };
    });
    return withCounts(quoted, outline, this.#margin);
  }

  /** Adds the lines that open the blocks around a part, such as its `case`. */
  #withOpeners(part: readonly number[]): number[] {
    const { outline } = this.#source.functions;
    const openers: number[] = [];
    let line = part.find((line) => outline.hasCode(line)) ?? 0;
    while (outline.parent(line) >= this.definition.from) {
      line = outline.parent(line);
      openers.push(line);
    }
    return [...openers, ...part];
  }
}

/**
 * Returns the title of a quote: the function's name in the source, or else its
 * name in a stack.
 */
export function titleOf(nameInStack: string, definition?: Definition): string {
  if (definition?.name) return definition.name;
  if (definition?.handles) return `the ${definition.handles} handler`;
  // Python's stacks use this name for code outside of functions.
  if (nameInStack === "<module>") return "";
  return nameInStack.replace(GO_CLOSURE, "a closure of $1");
}
