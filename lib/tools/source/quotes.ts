/**
 * Chooses the functions of the user's source that a verdict quotes. A mark
 * points to a line, and says what happened there. A block is a function, or a
 * branch of one, that took part in the failure.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { Block, Margin } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import {
  Excerpt,
  MAX_WHOLE_LINES,
  type QuotedFile,
  titleOf,
} from "./excerpt.ts";
import type { Quote } from "./quote.ts";
import type { Quotable, Sources } from "./sources.ts";

/**
 * The quotes of a verdict have at most this many lines, apart from marked lines
 * and those of the timeline. If only one function is quoted, it may be longer.
 */
const MAX_LINES = { all: 90, single: 150 };

/** Unless it is blamed, a mark of these kinds may belong to a separate bug. */
const SEPARATE_KINDS: readonly SourceMark["kind"][] = [
  "thread-error",
  "data-race",
];

/** The files that a verdict may quote. */
export interface QuotableFiles {
  /** Returns a place's file if it can be quoted, as the same object each time. */
  sourceAt(place: Quotable): QuotedFile | undefined;
  shortNames?: Sources["shortNames"];
  margin?: Margin | undefined;
}

/**
 * Quotes the functions around some marks, and then those of some blocks. The
 * arguments and the result are ordered by importance. If not all blocks fit,
 * those with a line in the timeline get their room first.
 */
export function chooseQuotes(
  marks: readonly SourceMark[],
  blocks: readonly Block[],
  files: QuotableFiles,
): Quote[] {
  const hasBlocks = blocks.some((block) => files.sourceAt(block));
  // The timeline already names the lines that sent its messages.
  const quoted = marks.filter((mark) => !hasBlocks || !mark.isInTimeline);
  const separateAt = quoted.findIndex(mayBeSeparate);
  const separate = separateAt === -1 ? [] : quoted.splice(separateAt);

  const selection = new Selection(marks, files);
  for (const mark of quoted) selection.addMark(mark);
  for (const block of blocks) selection.reserve(block);
  for (const block of blocks) selection.addBlock(block);
  for (const mark of separate) selection.addLine(mark);
  return selection.quotes();
}

function mayBeSeparate({ kind, tone }: SourceMark): boolean {
  return tone === "related" && SEPARATE_KINDS.includes(kind);
}

/** The excerpts of one verdict, while they are being chosen. */
class Selection {
  readonly #marks: readonly SourceMark[];
  readonly #files: QuotableFiles;
  /** The excerpts by their file and first line. */
  readonly #excerpts = new Map<string, Excerpt>();
  /** The place for which each excerpt is shown. A mark without source stands for itself. */
  readonly #shown = new Map<Excerpt | SourceMark, Quotable>();

  constructor(marks: readonly SourceMark[], files: QuotableFiles) {
    this.#marks = marks;
    this.#files = files;
  }

  /** Shows a marked line in any case, and its function if the limit allows. */
  addMark(mark: SourceMark): void {
    const excerpt = this.#excerptAt(mark);
    const lines = excerpt?.missingAround(mark.line ?? 0) ?? [];
    if (this.#fits(lines)) excerpt?.show(lines);
    this.addLine(mark);
  }

  /** Shows a marked line without the rest of its function. */
  addLine(mark: SourceMark): void {
    const excerpt = this.#excerptAt(mark);
    if (excerpt === undefined || mark.line === undefined) {
      this.#shown.set(mark, mark);
    } else {
      this.#show(excerpt, mark, [mark.line]);
    }
  }

  /**
   * Gives a block its room now, if it has a line in the timeline. It gets its
   * position among the quotes when it is added.
   */
  reserve(block: Block): void {
    const { timelineLine } = block;
    const excerpt = this.#excerptAt(block);
    if (timelineLine === undefined || excerpt === undefined) return;
    excerpt.show([timelineLine, ...this.#fittingLines(block, excerpt) ?? []]);
  }

  /** Shows the function of a block if the limit allows. */
  addBlock(block: Block): void {
    const excerpt = this.#excerptAt(block);
    if (excerpt === undefined) return;
    const lines = this.#fittingLines(block, excerpt);
    if (lines || excerpt.size > 0) this.#show(excerpt, block, lines ?? []);
  }

  /**
   * Returns the lines to add for a block, if the limit allows any. If a long
   * function exceeds the limit, its start and the lines around its marks may still fit.
   */
  #fittingLines(block: Block, excerpt: Excerpt): number[] | undefined {
    const span = { from: block.line, to: block.lastLine };
    const whole = block.isPartial
      ? excerpt.missingWithin(span)
      : excerpt.missingOf(span);
    const start = whole.slice(0, MAX_WHOLE_LINES);
    const aroundMarks = this.#marks
      .filter((mark) => this.#excerptAt(mark) === excerpt)
      .flatMap(({ line = 0 }) => excerpt.missingAround(line));
    const folded = [...new Set([...start, ...aroundMarks])];
    return [whole, folded, start].find((lines) => this.#fits(lines));
  }

  quotes(): Quote[] {
    const marks = this.#visibleMarks();
    return [...this.#shown].map(([shown, reason]) => {
      if (!(shown instanceof Excerpt)) {
        const title = this.#titleAt(shown);
        return { place: shown, title, marks: [shown], lines: [] };
      }
      const own = marks.filter((mark) => this.#excerptAt(mark) === shown);
      const place = own[0] ?? reason;
      const title = this.#titleAt(place, shown);
      return { place, title, marks: own, lines: shown.quoteLines() };
    });
  }

  #fits(lines: readonly number[]): boolean {
    let shown = 0;
    for (const { size } of this.#excerpts.values()) shown += size;
    const limit = shown === 0 ? MAX_LINES.single : MAX_LINES.all;
    return shown + lines.length <= limit;
  }

  #show(excerpt: Excerpt, reason: Quotable, lines: readonly number[]): void {
    excerpt.show(lines);
    getOrInsert(this.#shown, excerpt, () => reason);
  }

  /**
   * Returns the marks whose lines are shown. A caller's mark refers to the mark
   * before it, so it is visible only together with that mark.
   */
  #visibleMarks(): SourceMark[] {
    const isShown = (mark: SourceMark | undefined) =>
      mark !== undefined &&
      (this.#shown.has(mark) || this.#excerptAt(mark)?.shows(mark));
    return this.#marks.filter((mark, i) =>
      isShown(mark) && (mark.kind !== "caller" || isShown(this.#marks[i - 1]))
    );
  }

  #titleAt({ name = "" }: Quotable, excerpt?: Excerpt): string {
    const shortName = this.#files.shortNames?.get(name) ?? name;
    return titleOf(shortName, excerpt?.definition);
  }

  /** Returns the excerpt of the function around a place, unless the place can't be quoted. */
  #excerptAt(place: Quotable): Excerpt | undefined {
    const source = this.#files.sourceAt(place);
    if (source === undefined || place.line === undefined) return undefined;
    const definition = source.functions.around(place.line);
    const key = `${place.file}:${definition.from}`;
    const margin = this.#files.margin?.files
      .find(({ file }) => file === place.file);
    const create = () => new Excerpt(source, definition, margin);
    return getOrInsert(this.#excerpts, key, create);
  }
}
