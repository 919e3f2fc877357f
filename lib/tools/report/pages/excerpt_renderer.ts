/**
 * Renders excerpts of the user's source for an HTML report. An excerpt is the
 * function around a marked line, with a remark below the mark, such as "Sent
 * here".
 */
import { type Content, Html, markup } from "../../../testing/util/html.ts";
import { memoized } from "../../../util/memoized.ts";
import type { Block, Margin } from "../../diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../../diagnosis/story/story.ts";
import { plainText } from "../../util/plain_text.ts";
import { countText, countWidth, legendOf } from "../../source/counted_lines.ts";
import { placeNamer } from "../../source/place_namer.ts";
import { markAt, type Quote } from "../../source/quote.ts";
import { chooseQuotes } from "../../source/quotes.ts";
import {
  findSource,
  type NoSource,
  type SourceFile,
  type Sources,
} from "../../source/sources.ts";
import { NO_SOURCE } from "../text/no_source.ts";
import { loadFormatter } from "./load_formatter.ts";

/** Captures the indentation of a coloured line, which may follow some tags. */
const INDENTATION = /^(?:<[^>]*>)*([ \t]*)/;

const MAY_DIFFER =
  "A script started the program. If this file changed after the build, the mark is on the wrong line.";
const NO_LINE = "Gyre knows no line for this place.";

/** A mark that may have a CSS colour of its own, in place of that of its tone. */
export interface ColouredMark extends SourceMark {
  colour?: string;
}

/** Renders the excerpts of one report, and colours each file only once. */
export class ExcerptRenderer {
  readonly #sources: Sources;
  readonly #margin: Margin | undefined;
  readonly #colourLines = memoized(colourLines);

  constructor(sources: Sources, margin?: Margin) {
    this.#sources = sources;
    this.#margin = margin;
  }

  /**
   * Renders marks in the order of their importance. The marks of one function
   * share an excerpt.
   *
   * @param functions The functions to quote besides those around the marks.
   */
  async render(
    marks: readonly ColouredMark[],
    functions: readonly Block[] = [],
  ): Promise<Html> {
    const quotes = chooseQuotes(marks, functions, {
      shortNames: this.#sources.shortNames,
      margin: this.#margin,
      sourceAt: (place) => {
        const source = findSource(this.#sources, place);
        return typeof source === "string" ? undefined : source;
      },
    });
    const nameOf = placeNamer([...marks, ...functions]);
    const width = countWidth(quotes);
    const figures: Html[] = [];
    for (const quote of quotes) {
      const caption = captionHtml(nameOf(quote.place), quote);
      const body = await this.#bodyHtml(quote, width);
      figures.push(markup`<figure class="excerpt">${caption}${body}</figure>`);
    }
    const legend = this.#margin && width > 0
      ? markup`<p class="soft count-legend">${
        legendOf(this.#margin, quotes)
      }</p>`
      : "";
    return markup`${legend}${figures}`;
  }

  async #bodyHtml(quote: Quote, countWidth: number): Promise<Content> {
    const source = findSource(this.#sources, quote.place);
    if (typeof source === "string") return missingSourceHtml(quote, source);
    // A place has its `code` only if Gyre has checked that the file is not newer
    // than the build.
    const isDoubtful = source.mayDiffer && !quote.place.code;
    return [
      isDoubtful ? markup`<p class="doubt">${MAY_DIFFER}</p>` : "",
      linesHtml(quote, await this.#colourLines(source), countWidth),
    ];
  }
}

/** Colours a whole file, because a comment or a string may begin before an excerpt. */
async function colourLines({ lines, language }: SourceFile): Promise<string[]> {
  const { coloured } = await loadFormatter();
  return splitLines(coloured(lines.join("\n"), language));
}

/** Splits coloured code into lines. A span that crosses a line break is closed and reopened. */
function splitLines(html: string): string[] {
  const openTags: string[] = [];
  return html.split("\n").map((line) => {
    const reopened = openTags.join("");
    for (const [tag] of line.matchAll(/<[^>]*>/g)) {
      if (tag === "</span>") openTags.pop();
      else openTags.push(tag);
    }
    return reopened + line + "</span>".repeat(openTags.length);
  });
}

function captionHtml(name: string, { place, title }: Quote): Html {
  const where = plainText(name);
  const inFunction = place.line && title ? `in ${plainText(title)} ` : "";
  return markup`<figcaption><b>${where}</b> <span class="soft">${inFunction}</span></figcaption>`;
}

/** Shows the remarks of a place whose file can't be quoted, and the reason. */
function missingSourceHtml({ place, marks }: Quote, lack: NoSource): Content {
  // People share reports, so code from outside the project stays out.
  const code = lack === "foreign" ? undefined : place.code;
  const reason = place.line ? NO_SOURCE[lack] : NO_LINE;
  return [
    marks.map(remarkHtml),
    code ? markup`<div class="line"><code>${code}</code></div>` : "",
    markup`<p class="soft">${reason}</p>`,
  ];
}

/** Puts each remark below the last quoted line of its mark. */
function linesHtml(
  { marks, lines }: Quote,
  colouredLines: readonly string[],
  countWidth: number,
): Content {
  const lastLineOf = (mark: SourceMark) =>
    lines.findLast(({ at }) => markAt([mark], at))?.at;
  return lines.map((line) => {
    const { at, fold, history } = line;
    // `at` counts from 1, and `fold` is an ellipsis if later lines are left out.
    const code = new Html(colouredLines[at - 1] + fold);
    const look = attributesOf("line", markAt(marks, at));
    const indent = indentOf(code);
    const count = countWidth > 0
      ? markup`<span class="count" style="width:${countWidth}ch">${
        countText(line)
      }</span>`
      : "";
    return [
      markup`<div ${look} data-line="${at}">${count}<code style="--indent:${indent}">${code}</code></div>`,
      marks.filter((mark) => lastLineOf(mark) === at).map(remarkHtml),
      history
        ? markup`<div class="remark last-run">Line ${at} ${history}.</div>`
        : "",
    ];
  });
}

/** Returns the width of a line's indentation. The style sheet wraps a long line below its start. */
function indentOf({ text }: Html): number {
  const [, spaces = ""] = INDENTATION.exec(text) ?? [];
  return spaces.replaceAll("\t", "  ").length;
}

function remarkHtml(mark: SourceMark): Html {
  const { label, text, line, lastLine } = mark;
  const isBlock = line !== undefined && lastLine !== undefined &&
    line < lastLine;
  const range = isBlock ? `lines ${line} to ${lastLine}` : "";
  const remark = plainText(text || range);
  const look = attributesOf("remark", mark);
  return markup`<div ${look}><b>${label}</b> ${remark}</div>`;
}

/** Returns the attributes that give an element of a class the colour of its mark. */
function attributesOf(name: string, mark: ColouredMark | undefined): Html {
  const { tone, colour } = mark ?? {};
  return colour === undefined
    ? markup`class="${name} ${tone}"`
    : markup`class="${name} ${tone} plotted" style="--tone:${colour}"`;
}
