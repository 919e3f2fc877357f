/**
 * Collects quoted source lines until the rows of a screen are used up. Each
 * function has a draft with the lines chosen so far. A mark points to a line,
 * and says what happened there. The essential lines of a function are those
 * that do more than log or pass on an error.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import { isSameList } from "../../util/is_same_list.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import {
  type Draft,
  type MarkWithLine,
  quoteChosenLines,
  type QuotedFile,
  titleOf,
} from "./draft.ts";
import type { Definition } from "./functions.ts";
import type { NamedFunction, Quote } from "./quote.ts";
import { essentialLines } from "./routine.ts";
import type { Quotable, Sources } from "./sources.ts";
import { isWithin, type Span } from "./span.ts";

/**
 * A function is left out unless this many of its lines fit. The first function
 * gets that many lines even on a full screen.
 */
const MIN_LINES = 3;
/**
 * No renderer joins more than this many lines into one row. A huge function can
 * therefore be rejected without measuring it.
 */
const MAX_LINES_IN_ROW = 50;

/** The room for quotes on a terminal or a page. */
export interface Space {
  /** The number of rows that fit. */
  room: number;
  /** Returns the number of rows that the renderer needs for a quote. */
  rowsOf(quote: Quote): number;
  /** Returns a place's file if it can be quoted, as the same object each time. */
  sourceAt(place: Quotable): QuotedFile | undefined;
  shortNames?: Sources["shortNames"];
  /** Whether to fold routine lines even if they fit. */
  isTight?: boolean;
}

/** The rows that a draft took with certain lines and marks. */
interface Measurement {
  chosen: Draft["chosen"];
  marks: readonly SourceMark[];
  rows: number;
}

/** The quotes of one screen, while their lines are being chosen. */
export class Sheet {
  readonly #marks: readonly SourceMark[];
  readonly #space: Space;
  /** The drafts by their file and first line, in the order of their importance. */
  readonly #drafts = new Map<string, Draft>();
  readonly #measurements = new Map<Draft, Measurement>();
  readonly #withoutSource: Quote[] = [];
  #rowsWithoutSource = 0;

  /**
   * Creates an empty sheet, whose quotes must fit into `space`.
   *
   * @param marks All marks, by importance.
   */
  constructor(marks: readonly SourceMark[], space: Space) {
    this.#marks = marks;
    this.#space = space;
  }

  /** Shows a marked line, whether it fits or not. */
  pin(mark: SourceMark): void {
    const draft = this.#getOrCreateDraft(mark);
    if (draft && hasLine(mark)) {
      addLines(draft, [mark.line]);
      return;
    }
    const title = this.#titleAt(mark);
    const quote = { place: mark, title, marks: [mark], lines: [] };
    this.#withoutSource.push(quote);
    this.#rowsWithoutSource += this.#space.rowsOf(quote);
  }

  /**
   * Adds the essential lines of a place's function, or of a part of it, as far
   * as they fit.
   *
   * @returns Whether all essential lines fit. A place without source has none.
   */
  fill(place: Quotable, part?: Span): boolean {
    const draft = this.#getOrCreateDraft(place);
    if (draft === undefined) return true;
    const lines = this.#rankLines(draft, part ?? draft.definition);
    const minimum = lines.slice(0, MIN_LINES);
    const [firstDraft] = this.#drafts.values();
    const isOwedLines = draft === firstDraft && draft.chosen.size < MIN_LINES;
    // The first function gets its minimum even if that overfills the sheet.
    if (isOwedLines) addLines(draft, minimum);
    if (!this.#addIfFitting(draft, minimum)) return false;
    for (const line of lines.slice(MIN_LINES)) {
      if (!this.#addIfFitting(draft, [line])) return false;
    }
    return true;
  }

  /** Adds the first line of each shown function, and then completes those that fit. */
  unfold(): void {
    const shown = this.#shownDrafts();
    for (const draft of shown) {
      this.#addIfFitting(draft, [draft.definition.from]);
    }
    for (const draft of shown) {
      const { functions } = draft.source;
      const nonBlank = functions.ownLines(draft.definition)
        .filter((line) => functions.outline.text(line) !== "");
      this.#addIfFitting(draft, nonBlank);
    }
  }

  /**
   * Returns the quotes. Quotes without source come last, unless the most
   * important mark is among them.
   */
  quotes(): Quote[] {
    const visible = this.#visibleMarks();
    const quotes = this.#shownDrafts().map((draft) =>
      this.#quote(draft, draft.marks.filter((mark) => visible.has(mark)))
    );
    const mainMarkLacksSource =
      this.#withoutSource[0]?.place === this.#marks[0];
    return mainMarkLacksSource
      ? [...this.#withoutSource, ...quotes]
      : [...quotes, ...this.#withoutSource];
  }

  /** Names those functions of the blocks that have no line on the sheet. */
  leftOut(blocks: readonly Block[]): NamedFunction[] {
    const drafts = blocks.flatMap((block) =>
      this.#getOrCreateDraft(block) ?? []
    );
    return [...new Set(drafts)]
      .filter(({ chosen }) => chosen.size === 0)
      .map(({ place: { file }, definition }) => {
        const place = { file, line: definition.from };
        return { place, title: titleOf("", definition) };
      });
  }

  /** Returns the marked and the essential lines of a span. Those near its first mark come first. */
  #rankLines({ source, marks }: Draft, span: Span): number[] {
    const inside = marks.filter(({ line }) => isWithin(line, span));
    const mainMark = inside.find((mark) => mark === this.#marks[0]);
    const lines = new Set([
      ...inside.map(({ line }) => line),
      ...essentialLines(source.functions, span, mainMark?.line),
    ]);
    const [anchor] = inside;
    if (anchor === undefined) return [...lines].sort((a, b) => a - b);
    return [...lines].sort((a, b) =>
      distanceFrom(anchor, a) - distanceFrom(anchor, b)
    );
  }

  /**
   * Turns a draft into a quote, with a title for its first mark.
   *
   * @param marks The draft's visible marks.
   */
  #quote(draft: Draft, marks: readonly SourceMark[]): Quote {
    const place = marks[0] ?? draft.place;
    const title = this.#titleAt(place, draft.definition);
    return { place, title, marks, lines: quoteChosenLines(draft) };
  }

  #titleAt({ name = "" }: Quotable, definition?: Definition): string {
    return titleOf(this.#space.shortNames?.get(name) ?? name, definition);
  }

  #shownDrafts(): Draft[] {
    return [...this.#drafts.values()].filter(({ chosen }) => chosen.size > 0);
  }

  /**
   * Returns the marks whose lines are on the sheet. A caller's mark refers to
   * the mark before it, so it is visible only together with that mark.
   */
  #visibleMarks(): Set<SourceMark> {
    const onSheet = new Set<SourceMark>(
      this.#shownDrafts().flatMap(({ marks, chosen }) =>
        marks.filter(({ line }) => chosen.has(line))
      ),
    );
    const isVisible = (mark: SourceMark, i: number) => {
      if (!onSheet.has(mark)) return false;
      if (mark.kind !== "caller") return true;
      const callee = this.#marks[i - 1];
      return callee !== undefined && onSheet.has(callee);
    };
    return new Set(this.#marks.filter(isVisible));
  }

  /** Adds either all of the lines or none, and returns whether it has added them. */
  #addIfFitting(draft: Draft, lines: readonly number[]): boolean {
    const { room } = this.#space;
    if (lines.length > MAX_LINES_IN_ROW * room) return false;
    const before = draft.chosen;
    addLines(draft, lines);
    const fits = this.#usedRows() <= room;
    if (!fits) draft.chosen = before;
    return fits;
  }

  #usedRows(): number {
    const visible = this.#visibleMarks();
    return this.#shownDrafts().reduce(
      (rows, draft) => rows + this.#measure(draft, visible),
      this.#rowsWithoutSource,
    );
  }

  /**
   * Returns the number of rows that a draft takes. The result is cached,
   * because this runs for each added line.
   */
  #measure(draft: Draft, visible: ReadonlySet<SourceMark>): number {
    const { chosen } = draft;
    const marks = draft.marks.filter((mark) => visible.has(mark));
    const last = this.#measurements.get(draft);
    if (last?.chosen === chosen && isSameList(last.marks, marks)) {
      return last.rows;
    }
    const rows = this.#space.rowsOf(this.#quote(draft, marks));
    this.#measurements.set(draft, { chosen, marks, rows });
    return rows;
  }

  /**
   * Returns the draft of the function around a place, and creates it on first
   * use. Returns `undefined` if the file can't be quoted, or the line is unknown.
   */
  #getOrCreateDraft(place: Quotable): Draft | undefined {
    const source = this.#space.sourceAt(place);
    if (source === undefined || !hasLine(place)) return undefined;
    const { functions } = source;
    const definition = functions.around(place.line);
    return getOrInsert(this.#drafts, `${place.file}:${definition.from}`, () => {
      const marks = this.#marks.filter(hasLine).filter((mark) =>
        this.#space.sourceAt(mark) === source &&
        functions.around(mark.line).from === definition.from
      );
      return { place, source, definition, marks, chosen: new Set() };
    });
  }
}

function hasLine<T extends Quotable>(place: T): place is T & { line: number } {
  return place.line !== undefined;
}

/** Replaces the draft's set, so that the old one can be restored, and cached measurements expire. */
function addLines(draft: Draft, lines: readonly number[]): void {
  draft.chosen = new Set([...draft.chosen, ...lines]);
}

/**
 * Returns the distance of a line from a mark. The lines before a mark lead
 * up to it, so the lines after it count as twice as far. With `looksAhead`, it
 * is the other way round.
 */
function distanceFrom(
  mark: MarkWithLine,
  line: number,
): number {
  const isPreferred = mark.looksAhead ? line > mark.line : line <= mark.line;
  return Math.abs(line - mark.line) * (isPreferred ? 1 : 2);
}
