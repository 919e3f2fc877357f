/**
 * Finds the blocks of a source file from its indentation alone, so that it
 * works for any language. A block's opener is its first line, such as an `if`
 * or a function's signature. Lines count from 1.
 */

/** Matches the start of a comment's line, but not a private method such as `#send(`. */
const COMMENT = /^(\/\/|\/\*|\*( |\/|$)|#(?![a-z]\w*\())/;
/**
 * Matches a label such as `outer:`, with or without a comment. Its indentation says
 * nothing about the nesting. Keywords such as `else:` look alike, but open blocks.
 */
const LABEL =
  /^(?!(else|try|except|finally|default):)[\p{L}\d_]+:\s*(\/\/.*|\/\*.*\*\/)?$/u;
/**
 * Matches a line that belongs to the block above it: `}`, the `) {` of a long
 * signature, Ruby's `end` or Rust's `where`. `} else` opens a block of its own.
 */
const CONTINUES_BLOCK = /^([)\]{]|\}(?! else)|(end|where)$)/;

// An unclosed block comment or raw string extends to the end of the file, which
// `(?![^])` matches. Otherwise, each of many such starts would search the whole
// file again.
const BLOCK_COMMENT = /^[ \t]*\/\*[^]*?(?:\*\/|(?![^]))/;
const RUST_RAW_STRING = /\br#"[^]*?(?:"#|(?![^]))/;
const TRIPLE_QUOTED_STRING = /"""[^]*?"""|'{3}[^]*?'{3}/;
const BACKTICK_STRING = /`[^`]*`/;
const LINE_COMMENT = /\/\/.*/;
const SHORT_STRING = /"(?:\\.|[^"\\\n])*"/;
/**
 * Matches the comments and strings that span lines, because those lines may look like code.
 * It also consumes one-line comments and strings, so that a backtick in them starts nothing.
 */
const LONG_TEXT = new RegExp(
  [
    BLOCK_COMMENT,
    TRIPLE_QUOTED_STRING,
    RUST_RAW_STRING,
    LINE_COMMENT,
    SHORT_STRING,
    BACKTICK_STRING,
  ].map(({ source }) => source).join("|"),
  "gm",
);
/** Matches a line that can't start a chain of calls, such as `.await`, `)` or a blank one. */
const INSIDE_CHAIN = /^([.)\]}]|$)/;
const ONLY_BRACKETS = /^[\s()[\]{};,]*$/;

interface Line {
  /** The text without its indentation. */
  text: string;
  /** The length of the line's indentation, or -1 if the line is blank. */
  depth: number;
  hasCode: boolean;
  /** The opener of the block that contains the line, or 0. */
  parent: number;
  /**
   * The last line of the block that the line opens, or else the line itself.
   */
  end: number;
}

/** The blocks of a file. They are computed once, so that looking up a line takes constant time. */
export class Outline {
  readonly #lines: readonly Line[];

  constructor(text: string) {
    const code = maskLongTexts(text);
    // The empty line at index 0 makes each index a line number.
    this.#lines = ["", ...code.split("\n")].map(parseLine);
    linkParents(this.#lines);
    linkEnds(this.#lines);
  }

  /** Returns a line without its indentation. */
  text(line: number): string {
    return this.#lines[line]?.text ?? "";
  }

  /** Whether a line has more than a comment, a label or brackets. */
  hasCode(line: number): boolean {
    return this.#lines[line]?.hasCode ?? false;
  }

  /** Whether a line is a comment, or continues a long comment or string. */
  isComment(line: number): boolean {
    return COMMENT.test(this.text(line));
  }

  /** Returns the line that opens the block of a line, or 0. */
  parent(line: number): number {
    return this.#lines[line]?.parent ?? 0;
  }

  /** Returns the last line of the block that a line opens, including its closing bracket. */
  end(opener: number): number {
    return this.#lines[opener]?.end ?? opener;
  }

  /** Returns the first line with code after a line, or `Infinity`. */
  nextCode(line: number): number {
    for (let next = line + 1; next < this.#lines.length; next++) {
      if (this.hasCode(next)) return next;
    }
    return Infinity;
  }

  /** Returns the first line of the chain of calls that a line such as `.await` continues. */
  chainStart(line: number): number {
    // The arguments of a call in the chain are indented further than `line`.
    const isInside = (other: number) =>
      INSIDE_CHAIN.test(this.text(other)) ||
      this.#depth(other) > this.#depth(line);
    let start = line;
    while (start > 1 && isInside(start)) start--;
    return start;
  }

  /** Returns the last line of the block that contains a line. */
  endAround(line: number): number {
    const parent = this.parent(line);
    return parent > 0 ? this.end(parent) : this.#lines.length - 1;
  }

  /**
   * Walks outwards through the blocks around a line, and returns the first
   * opener that matches `pattern`, or 0 if none does.
   */
  findOpener(line: number, pattern: RegExp): number {
    let opener = this.parent(line);
    while (opener > 0 && !pattern.test(this.text(opener))) {
      opener = this.parent(opener);
    }
    return opener;
  }

  #depth(line: number): number {
    return this.#lines[line]?.depth ?? 0;
  }
}

/** Replaces all but the first line of each long string or comment with `//`. */
function maskLongTexts(text: string): string {
  return text.replace(LONG_TEXT, (match) => match.replace(/\n.*/g, "\n//"));
}

function parseLine(source: string, number: number): Line {
  const text = source.trim();
  const hasCode = !isCommentOrLabel(text) && !ONLY_BRACKETS.test(text);
  return { text, depth: source.search(/\S/), hasCode, parent: 0, end: number };
}

function isCommentOrLabel(text: string): boolean {
  return COMMENT.test(text) || LABEL.test(text);
}

/**
 * Sets the `parent` of each line: the nearest earlier line of code that is
 * indented less.
 */
function linkParents(lines: readonly Line[]): void {
  /** The lines that may still get children, the outermost first. */
  const open: { number: number; depth: number }[] = [];
  for (const [number, line] of lines.entries()) {
    const { text, depth, hasCode } = line;
    const parentAt = open.findLastIndex((opener) => opener.depth < depth);
    line.parent = open[parentAt]?.number ?? 0;
    // A line such as `): void {` only ends a long signature or condition, whose
    // first line stays the opener.
    if (hasCode && !text.startsWith(")")) {
      open.length = parentAt + 1;
      open.push({ number, depth });
    }
  }
}

/**
 * Sets the `end` of each line. A block ends before the next line that is
 * indented no more than its opener, unless that line continues the block.
 */
function linkEnds(lines: readonly Line[]): void {
  /** The lines whose blocks have not ended yet, the outermost first. */
  const open: Line[] = [];
  let lastCodeLine = 0;
  for (const [number, line] of lines.entries()) {
    const { text, depth } = line;
    if (text === "" || isCommentOrLabel(text)) continue;
    const continues = CONTINUES_BLOCK.test(text);
    const lastKept = open.findLastIndex((opener) =>
      opener.depth < depth || (opener.depth === depth && continues)
    );
    for (const ended of open.splice(lastKept + 1)) ended.end = lastCodeLine;
    open.push(line);
    lastCodeLine = number;
  }
  for (const ended of open) ended.end = lastCodeLine;
}
