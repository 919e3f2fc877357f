/** Shows the functions around some lines, with a remark at each of them. */
import type { Block } from "../../diagnosis/analysis/source_lines.ts";
import {
  NO_SOURCE,
  type NoSource,
  readOwnSource,
  type SourceFile,
} from "../../source/own_source.ts";
import {
  markAt,
  type Quotable,
  type Quote,
  quotesOf,
} from "../../source/quotes.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import { type Content, Html, markup } from "../../../util/html.ts";
import { loadFormatter } from "./load_formatter.ts";
import type { RunProgram, SourceMark } from "../../diagnosis/story/story.ts";
import { placeNamer } from "../../source/place_namer.ts";

/** The number of characters in a row, on a laptop. */
const COLUMNS = 78;
/** The rows that a file's name and the frame take. Each mark's remark takes one more. */
const FRAME_ROWS = 2;

const MAY_DIFFER =
  "A script started the program. If this file changed after the build, the mark is on the wrong line.";

/** The source files of one report. */
export class Excerpts {
  readonly #program: RunProgram;
  readonly #files = new Map<string, SourceFile | NoSource>();
  readonly #coloured = new Map<SourceFile, string[]>();

  constructor(program: RunProgram) {
    this.#program = program;
  }

  /**
   * Shows marks in the order of their importance. Those of one function share an excerpt.
   *
   * @param room The number of rows that fit on the screen.
   */
  async show(
    marks: readonly SourceMark[],
    room: number,
    functions: readonly Block[] = [],
  ): Promise<Html> {
    const nameOf = placeNamer([...marks, ...functions]);
    const parts: Html[] = [];
    const linesAt = (mark: Quotable) => {
      const source = this.#sourceOf(mark);
      return typeof source === "string" ? undefined : source.lines;
    };
    const rowsOf = ({ marks, lines }: Quote) =>
      lines.reduce(
        (sum, { text }) => sum + Math.ceil((text.length + 1) / COLUMNS),
        FRAME_ROWS + marks.length,
      );
    const { shown } = quotesOf(marks, functions, { room, rowsOf, linesAt });
    for (const excerpt of shown) {
      const { place: first, title } = excerpt;
      const source = this.#sourceOf(first);
      const name = first.file && first.line ? nameOf(first) : first.name ?? "?";
      const lines = typeof source === "string"
        ? markup`${excerpt.marks.map(remarkOf)}${
          source !== "foreign" && first.code &&
          markup`<div class="line"><code>${first.code}</code></div>`
        }<p class="soft">${
          first.line ? NO_SOURCE[source] : "Gyre knows no line for this place."
        }</p>`
        : linesOf(excerpt, await this.#colour(source));
      const doubt = typeof source !== "string" && source.mayDiffer &&
        !first.code && markup`<p class="doubt">${MAY_DIFFER}</p>`;
      parts.push(
        markup`<figure class="excerpt"><figcaption><b>${
          plainText(name)
        }</b> <span class="soft">${
          first.line && title ? `in ${plainText(title)} ` : ""
        }</span></figcaption>${doubt}${lines}</figure>`,
      );
    }
    return markup`${parts}`;
  }

  #sourceOf({ file, line, lack }: Quotable): SourceFile | NoSource {
    if (!file || !line) return "missing";
    if (!this.#files.has(file)) {
      this.#files.set(file, readOwnSource(file, this.#program));
    }
    const source = this.#files.get(file)!;
    if (typeof source === "string") return source;
    return lack ?? (line > source.lines.length ? "changed" : source);
  }

  /** Colours a whole file, because a comment or a string may have begun before an excerpt. */
  async #colour(source: SourceFile): Promise<string[]> {
    if (!this.#coloured.has(source)) {
      const { coloured } = await loadFormatter();
      const html = coloured(source.lines.join("\n"), source.language);
      this.#coloured.set(source, splitLines(html));
    }
    return this.#coloured.get(source)!;
  }
}

/** Splits coloured code into lines, each with all the spans that it needs. */
function splitLines(html: string): string[] {
  const open: string[] = [];
  return html.split("\n").map((line) => {
    const start = open.join("");
    for (const [tag] of line.matchAll(/<[^>]*>/g)) {
      if (tag === "</span>") open.pop();
      else open.push(tag);
    }
    return start + line + "</span>".repeat(open.length);
  });
}

function linesOf(
  { marks, lines }: Quote,
  file: string[],
): Content {
  const endOf = (mark: SourceMark) =>
    lines.findLast(({ at }) => markAt([mark], at))?.at;
  return lines.map(({ at: number, fold }) => {
    const code = file[number - 1]! + fold;
    const { tone = "" } = markAt(marks, number) ?? {};
    // A long line wraps below its start.
    const [, spaces] = /^(?:<[^>]*>)*([ \t]*)/.exec(code)!;
    const indent = spaces!.replaceAll("\t", "  ").length;
    return markup`<div class="line ${tone}" data-line="${number}"><code style="--indent:${indent}">${new Html(
      code,
    )}</code></div>${
      marks.filter((mark) => endOf(mark) === number).map(remarkOf)
    }`;
  });
}

function remarkOf(
  { tone, label, text = "", line, lastLine }: SourceMark,
): Html {
  const range = line! < lastLine! ? `lines ${line} to ${lastLine}` : "";
  return markup`<div class="remark ${tone}"><b>${label}</b> ${
    plainText(text || range)
  }</div>`;
}
