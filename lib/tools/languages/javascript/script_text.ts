/** Finds the statements in the code that V8 has run, without parsing it. */
import { anyOf } from "../../util/any_of.ts";
import type { Origin } from "./source_map.ts";

const COMMENT = /\/\/.*|\/\*[^]*?\*\/|^#!.*/;
const STRING = /"(\\[^]|[^"\\\n])*"|'(\\[^]|[^'\\\n])*'|`(\\[^]|[^`\\])*`/;
/** A slash after an operator or a bracket starts a regular expression. */
const REGEXP = /(?<=[(,=:!&|?] ?)\/(\\.|\[(\\.|[^\]\\\n])*\]|[^/\\\n[])+\//;
const NOT_CODE = RegExp(anyOf([COMMENT, STRING, REGEXP]).source, "g");
const LINE_BREAK = /\r\n|[\r\n\u2028\u2029]/g;
const WORD_START = /[\w$]/;
/** This many characters before a statement show what it belongs to. */
const CONTEXT = 200;
/** Matches the end of code after which an expression goes on. */
const OPEN_END = /([,([=*/%&|^?:<>.!~]|(?<!\+)\+|(?<!-)-)$/;
const CASE_END = /\b(case\b[^;{}]*|default\s*):$/;
/** Matches the end of code whose next `{` opens a function, a branch or a loop. */
const HEAD_END = /(\)|=>|\b(else|do|catch|finally))$/;
/** Matches the start of a clause, which is no statement. V8 counts it with its block. */
const CLAUSE = /^(else\b(?!\s+if\b)|(case|default|catch|finally)\b)/;
/**
 * Matches a wait after which V8's counts are wrong: one in a branch of an
 * expression, and `yield*`.
 */
const MISCOUNTED_WAIT = /(\?|&&|\|\|)[^;{}]*?\b(await|yield)\b|\byield\s*\*/g;
const GENERATOR = /^(async\s*)?(function\s*)?\*/;

/** The start of a source line in the running code. */
export interface Statement {
  file: string;
  line: number;
  offset: number;
  /** Whether V8 has a counter right before it, as at the start of a branch, or after its end. */
  opensBlock: boolean;
  /** False if the line only continues a statement, or opens a function. */
  isCountable: boolean;
}

interface Span {
  startOffset: number;
  endOffset: number;
}

/** The code of one script. */
export class ScriptText {
  /** The code with spaces in place of comments, and quotes in place of literals. */
  readonly #code: string;
  readonly #lineStarts: readonly number[];
  readonly #origins: readonly Origin[][];
  /** The functions, without the script itself. */
  readonly #functions: readonly Span[];
  /** The offsets of the braces that open or close a block with a counter. */
  readonly #braces = new Set<number>();

  /** @param functions The script itself, followed by its functions. */
  constructor(
    { code, origins }: { code: string; origins: readonly Origin[][] },
    functions: readonly Span[],
  ) {
    this.#code = code.replace(
      NOT_CODE,
      (text) => (/^(\/[/*]|#)/.test(text) ? " " : '"').repeat(text.length),
    );
    const breaks = [...code.matchAll(LINE_BREAK)];
    this.#lineStarts = [0, ...breaks.map((one) => one.index + one[0].length)];
    this.#origins = origins;
    this.#functions = functions.slice(1);
    this.#findBraces();
  }

  /** Converts a row and a column that count from 0. */
  offsetOf(row: number, column: number): number {
    return (this.#lineStarts[row] ?? Infinity) + column;
  }

  /** Returns the offset of the code that follows the end of a statement. */
  nextWord(offset: number): number {
    let at = offset;
    while (/[\s;{]/.test(this.#code.charAt(at))) at++;
    return at;
  }

  /** Whether the code between two offsets does more than open a `try`. */
  mayThrow(from: number, to: number): boolean {
    return !/^(try\s*\{\s*)?$/.test(this.#code.slice(from, to));
  }

  callsReject(offset: number): boolean {
    return this.#code.startsWith("reject(", offset);
  }

  isGenerator(offset: number): boolean {
    return GENERATOR.test(this.#code.slice(offset, offset + CONTEXT));
  }

  /** Returns the offsets from which V8's counts are wrong, up to the next block. */
  miscountedWaits(): number[] {
    return [...this.#code.matchAll(MISCOUNTED_WAIT)]
      .map((match) => match.index + match[0].length);
  }

  /** Returns the first word of each source line, in the order of the code. */
  statements(): Statement[] {
    const words = this.#origins.flatMap((origins, row) =>
      origins.flatMap(([column, file, line]) => {
        const offset = this.offsetOf(row, column);
        const isWord = WORD_START.test(this.#code.charAt(offset));
        return file && line && isWord ? { file, line, offset } : [];
      })
    );
    const keyOf = (word?: { file: string; line: number }) =>
      `${word?.line} ${word?.file}`;
    const headers = new Set(
      this.#functions.map(({ startOffset }) =>
        keyOf(this.#wordOnRow(words, startOffset))
      ),
    );
    const firstWords = new Map(
      words.toReversed().map((word) => [keyOf(word), word]),
    );
    return [...firstWords].map(([key, word]) => ({
      ...word,
      opensBlock: this.#opensBlock(word.offset),
      isCountable: !headers.has(key) && this.#startsStatement(word.offset),
    })).sort((a, b) => a.offset - b.offset);
  }

  /** Returns the word at or before an offset on its row, or else the next word. */
  #wordOnRow<T extends { offset: number }>(
    words: readonly T[],
    offset: number,
  ): T | undefined {
    const rowStart = this.#lineStarts.findLast((start) => start <= offset) ?? 0;
    const at = words.findLastIndex((word) => word.offset <= offset);
    return (words[at]?.offset ?? -1) >= rowStart ? words[at] : words[at + 1];
  }

  #findBraces(): void {
    const functionEnds = new Set(this.#functions.map((one) => one.endOffset));
    const open: number[] = [];
    for (const { 0: brace, index } of this.#code.matchAll(/[{}]/g)) {
      if (brace === "{") {
        open.push(index);
        if (HEAD_END.test(this.#before(index))) this.#braces.add(index);
      } else if (this.#braces.has(open.pop() ?? -1)) {
        if (!functionEnds.has(index + 1)) this.#braces.add(index);
      }
    }
  }

  #opensBlock(offset: number): boolean {
    const before = this.#before(offset);
    return this.#braces.has(this.#endBefore(offset) - 1) ||
      CASE_END.test(before) || /\belse$/.test(before);
  }

  #startsStatement(offset: number): boolean {
    const before = this.#before(offset);
    const text = this.#code.slice(offset, offset + CONTEXT);
    // The `while` of a `do` follows its brace on the same line.
    const endsLoop = /^while\b/.test(text) &&
      /\} ?$/.test(this.#code.slice(Math.max(0, offset - 2), offset));
    if (endsLoop || CLAUSE.test(text)) return false;
    return !OPEN_END.test(before) || CASE_END.test(before);
  }

  /** Returns the last code before an offset, without the spaces after it. */
  #before(offset: number): string {
    const end = this.#endBefore(offset);
    return this.#code.slice(Math.max(0, end - CONTEXT), end);
  }

  #endBefore(offset: number): number {
    let end = offset;
    while (/\s/.test(this.#code.charAt(end - 1))) end--;
    return end;
  }
}
