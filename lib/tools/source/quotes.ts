/** Chooses the source lines to show: whole functions, folded as far as the room demands. */
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import { shortName } from "../diagnosis/words/thread_lines.ts";
import {
  type Definition,
  Functions,
  isWithin,
  type Span,
} from "./functions.ts";
import { essentialLines } from "./routine.ts";

/** A function is left out unless this many of its lines fit. The first one gets them even on a full screen. */
const LEAST_LINES = 3;
/** No row has more lines than this, however many are joined. */
const MAX_LINES_IN_ROW = 50;
const CLOSER = /^[)\]}]+[;,]?$/;
/** Matches a name such as "main.func1.2", whose end only numbers a closure. */
const GO_CLOSURE = /^(.+?)(?:\.(?:func|gowrap|deferwrap)?\d+)+$/;

export type Quotable = Pick<
  SourceMark,
  "file" | "line" | "name" | "code" | "lack"
>;

/** A function with its marks, or one mark whose source can't be shown. */
export interface Quote {
  /** Its first mark, or else its first line. */
  place: Quotable;
  /** Such as "append", or "the poll handler". */
  title: string;
  marks: readonly SourceMark[];
  lines: QuotedLine[];
}

export interface QuotedLine {
  at: number;
  text: string;
  /** The sign for the code after it, if that is left out. */
  fold: string;
  /** The next line, if that is left out and only closes a block. */
  closer: string | undefined;
}

export interface Quotes {
  shown: Quote[];
  /** The functions that got no room, by importance. */
  leftOut: Pick<Quote, "place" | "title">[];
}

export interface Space {
  /** The number of rows that fit. */
  room: number;
  rowsOf(quote: Quote): number;
  /** Returns the lines of a place's file, as the same array each time. */
  linesAt(place: Quotable): readonly string[] | undefined;
  /** Whether to fold routine lines even if they fit. */
  isTight?: boolean;
}

/** A function, and those of its lines that have got room so far. */
interface Draft {
  place: Quotable;
  source: readonly string[];
  functions: Functions;
  definition: Definition;
  marks: readonly SourceMark[];
  chosen: Set<number>;
}

/**
 * Gives the room to the marked lines, then to the essential lines of one function after
 * the other, and then to their remaining lines. Both lists are ordered by importance.
 *
 * @param blocks The functions and branches to quote, besides those around the marks.
 */
export function quotesOf(
  marks: readonly SourceMark[],
  blocks: readonly Block[],
  space: Space,
): Quotes {
  const sheet = new Sheet(marks, space);
  const quotable = blocks.filter((block) => space.linesAt(block));
  const leading = marks.filter((mark) =>
    quotable.length === 0 || !isNamedElsewhere(mark)
  );
  for (const mark of leading) {
    const isMinor = mark.tone === "related" &&
      ["caller", "sent", "frequent"].includes(mark.kind);
    if (!isMinor || !space.linesAt(mark)) sheet.pin(mark);
  }
  for (const mark of leading) if (!mark.isShared) sheet.fill(mark);
  for (const block of quotable) {
    if (!sheet.fill(block, { from: block.line, to: block.lastLine })) break;
  }
  if (!space.isTight) sheet.unfold();
  return { shown: sheet.quotes(), leftOut: sheet.leftOut(quotable) };
}

/** The timeline names the lines that sent messages, and a note names the error of a node that is not blamed. Such marks only annotate the blocks. */
function isNamedElsewhere({ isInTimeline, kind, tone }: SourceMark): boolean {
  return isInTimeline || kind === "thread-error" && tone === "related";
}

export function markAt(
  marks: readonly SourceMark[],
  at: number,
): SourceMark | undefined {
  return marks.find(({ line = 0, firstLine = line, lastLine = line }) =>
    firstLine <= at && at <= lastLine
  );
}

class Sheet {
  readonly #marks: readonly SourceMark[];
  readonly #space: Space;
  readonly #files = new Map<readonly string[], Functions>();
  readonly #drafts = new Map<string, Draft>();
  readonly #withoutSource: Quote[] = [];

  constructor(marks: readonly SourceMark[], space: Space) {
    this.#marks = marks;
    this.#space = space;
  }

  /** Shows a marked line, whether it fits or not. */
  pin(mark: SourceMark): void {
    const draft = this.#draftAt(mark);
    const bare = {
      place: mark,
      title: titleOf(mark),
      marks: [mark],
      lines: [],
    };
    if (draft) draft.chosen.add(mark.line!);
    else this.#withoutSource.push(bare);
  }

  /** Adds the essential lines of a place's function, or of a part of it. Those near a mark come first. Returns whether room is left. */
  fill(place: Quotable, part?: Span): boolean {
    const draft = this.#draftAt(place);
    if (draft === undefined) return true;
    const { functions, definition, marks, chosen } = draft;
    const span = part ?? definition;
    const own = marks.filter(({ line }) => isWithin(line!, span));
    const main = own.find((mark) => mark === this.#marks[0]);
    const essential = essentialLines(functions, span, main?.line);
    const lines = [...new Set([...own.map(({ line }) => line!), ...essential])]
      .sort((a, b) => distanceOf(a, own[0]) - distanceOf(b, own[0]));
    const least = lines.splice(0, LEAST_LINES);
    const [first] = this.#drafts.values();
    if (draft === first && chosen.size < LEAST_LINES) {
      least.forEach((at) => chosen.add(at));
    }
    return this.#take(draft, least) &&
      lines.every((at) => this.#take(draft, [at]));
  }

  /** Adds the first line of each function, and then completes those that fit. */
  unfold(): void {
    const shown = this.#shown();
    for (const draft of shown) this.#take(draft, [draft.definition.from]);
    for (const draft of shown) {
      const { functions, definition } = draft;
      this.#take(
        draft,
        functions.ownLines(definition).filter((at) =>
          functions.outline.text(at)
        ),
      );
    }
  }

  quotes(): Quote[] {
    const shown = this.#shown();
    const visible = shown.flatMap(({ marks, chosen }) =>
      marks.filter(({ line }) => chosen.has(line!))
    );
    // The mark of a caller names the line of the mark before it.
    const marks = this.#marks.filter((mark, i, all) =>
      visible.includes(mark) &&
      (mark.kind !== "caller" || visible.includes(all[i - 1]!))
    );
    const quotes = shown.map((draft) => quoteOf(draft, marks));
    return this.#withoutSource[0]?.place === this.#marks[0]
      ? [...this.#withoutSource, ...quotes]
      : [...quotes, ...this.#withoutSource];
  }

  /** Names the functions of some blocks if none of their lines is shown. */
  leftOut(blocks: readonly Block[]): Quotes["leftOut"] {
    const drafts = new Set(
      blocks.flatMap((block) => this.#draftAt(block) ?? []),
    );
    return [...drafts].filter(({ chosen }) => chosen.size === 0).map(
      (draft) => {
        const { place: { file }, definition } = draft;
        const place = { file, line: definition.from };
        return { place, title: titleOf(place, definition) };
      },
    );
  }

  #shown(): Draft[] {
    return [...this.#drafts.values()].filter(({ chosen }) => chosen.size > 0);
  }

  /** Adds some lines if all of them fit. */
  #take(draft: Draft, lines: readonly number[]): boolean {
    const { room, rowsOf } = this.#space;
    if (lines.length > MAX_LINES_IN_ROW * room) return false;
    const before = draft.chosen;
    draft.chosen = new Set([...before, ...lines]);
    const fits =
      this.quotes().reduce((sum, one) => sum + rowsOf(one), 0) <= room;
    if (!fits) draft.chosen = before;
    return fits;
  }

  #draftAt(place: Quotable): Draft | undefined {
    const { file = "", line = 0 } = place;
    const source = this.#space.linesAt(place);
    if (source === undefined) return undefined;
    const functions = getOrInsert(
      this.#files,
      source,
      () => new Functions(file, source),
    );
    const definition = functions.around(line);
    return getOrInsert(this.#drafts, `${file}:${definition.from}`, () => {
      const marks = this.#marks.filter((mark) =>
        this.#space.linesAt(mark) === source &&
        functions.around(mark.line!).from === definition.from
      );
      return { place, source, functions, definition, marks, chosen: new Set() };
    });
  }
}

/** The lines before a mark count as nearer than those after it, because they lead to it. */
function distanceOf(
  at: number,
  { line = 0, looksAhead = false }: Partial<SourceMark> = {},
): number {
  return Math.abs(at - line) * ((at > line) === looksAhead ? 1 : 2);
}

function quoteOf(draft: Draft, visible: readonly SourceMark[]): Quote {
  const marks = draft.marks.filter((mark) => visible.includes(mark));
  const place = marks[0] ?? draft.place;
  const lines = [...draft.chosen].sort((a, b) => a - b)
    .map((at) => quoteLine(at, draft));
  return { place, title: titleOf(place, draft.definition), marks, lines };
}

function quoteLine(at: number, draft: Draft): QuotedLine {
  const { source, functions: { outline }, definition, chosen } = draft;
  const nextCode = outline.nextCode(at);
  const isFolded = nextCode <= definition.to && !chosen.has(nextCode);
  const next = at + 1;
  const closes = !chosen.has(next) && CLOSER.test(outline.text(next));
  return {
    at,
    text: source[at - 1]!,
    fold: isFolded ? " ⋯" : "",
    closer: closes ? source[next - 1] : undefined,
  };
}

function titleOf(
  place: Quotable,
  { name, handles }: Partial<Definition> = {},
): string {
  if (name) return name;
  if (handles) return `the ${handles} handler`;
  if (place.name === "<module>") return "";
  return shortName(place).replace(GO_CLOSURE, "a closure of $1");
}
