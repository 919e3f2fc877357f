/** The nesting of a source file, as its indentation shows it. Lines count from 1. */

/** Labels count as comments, because their indentation says nothing. */
const COMMENT =
  /^(\/\/|\/\*|\*( |\/|$)|#(?![a-z]\w*\()|(?!(else|try|except|finally|default):)\w+:$)/;
/** Matches the end of a block or of a long signature. */
const CONTINUES = /^([)\]{]|\}(?! else)|(end|where)$)/;
/** Matches a block comment or a docstring. Its further lines may look like code. */
const LONG_TEXT = /^[ \t]*\/\*[^]*?\*\/|"""[^]*?"""/gm;
const ONLY_BRACKETS = /^[\s()[\]{};,]*$/;

export class Outline {
  readonly #lines: readonly string[];
  readonly #functionStart: RegExp | undefined;

  /** @param functionStart Matches the first line of a function. */
  constructor(text: string, functionStart?: RegExp) {
    const code = text.replace(LONG_TEXT, (all) => all.replace(/\n.*/g, "\n//"));
    this.#lines = ["", ...code.split("\n")];
    this.#functionStart = functionStart;
  }

  text(line: number): string {
    return this.#lines[line]?.trim() ?? "";
  }

  hasCode(line: number): boolean {
    return !COMMENT.test(this.text(line)) &&
      !ONLY_BRACKETS.test(this.text(line));
  }

  /** Returns the line that opens the block of a line, or 0. */
  parent(line: number): number {
    const depth = this.#depth(line);
    // A long condition or signature may end on a line of its own.
    do line--; while (
      line > 0 &&
      (!this.hasCode(line) || this.#depth(line) >= depth ||
        this.text(line).startsWith(")"))
    );
    return line;
  }

  /** Returns the last line of the block that a line opens, including its closing bracket. */
  end(opener: number): number {
    let last = opener;
    for (let line = opener + 1; line < this.#lines.length; line++) {
      const text = this.text(line);
      if (text === "" || COMMENT.test(text)) continue;
      const deeper = this.#depth(line) - this.#depth(opener);
      if (deeper < 0 || deeper === 0 && !CONTINUES.test(text)) break;
      last = line;
    }
    return last;
  }

  /** Returns the first line of the chain of calls that a line such as `.await` continues. */
  chainStart(line: number): number {
    let start = line;
    // The chain is indented, unless it follows the arguments of a long call.
    while (
      start > 1 &&
      (/^([.)\]}]|$)/.test(this.text(start)) ||
        this.#depth(start) > this.#depth(line))
    ) start--;
    return start;
  }

  /** Returns the lines with code from a line to the end of its block. */
  rest(first: number): number[] {
    const lines: number[] = [];
    for (let line = first; line < this.#lines.length; line++) {
      if (!this.hasCode(line)) continue;
      if (this.#depth(line) < this.#depth(first)) break;
      lines.push(line);
    }
    return lines;
  }

  /** Returns the first lines of the functions around a line, the innermost first. */
  functionsAround(line: number): number[] {
    const starts: number[] = [];
    while ((line = this.parent(line)) > 0) {
      if (this.#functionStart?.test(this.text(line))) starts.push(line);
    }
    return starts;
  }

  #depth(line: number): number {
    return this.#lines[line]?.search(/\S/) ?? 0;
  }
}
