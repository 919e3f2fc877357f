/**
 * Renders one quote of the source for the terminal:
 *
 * ```text
 *   node.py:12, in on_read
 *     11 | def on_read(request):
 *   > 12 |     reply(request)  ← Sent here
 * ```
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import type { SourceMark } from "../../diagnosis/story/story.ts";
import { plainText } from "../../../util/plain_text.ts";
import { wrap } from "../../../util/wrap.ts";
import { markAt, type Quote } from "../../source/quote.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import { type Style, widthOf } from "./style.ts";

/** The columns before the code, besides those of the line number. */
const GUTTER_WIDTH = "  >  | ".length;
/** The extra indentation of a wrapped line's further rows. */
const HANGING_INDENT = 4;
/** A line shows the remarks of at most this many marks. */
const MAX_REMARKS = 2;

const TONES: Readonly<Record<SourceMark["tone"], Tone>> = {
  blamed: "invalid",
  unused: "unknown",
  related: "place",
};

/**
 * Renders quoted source for the terminal, with a heading, line numbers and
 * marks.
 *
 * @param name The name of the quote's place, such as "node.py:12".
 */
export function quoteRows(quote: Quote, name: string, style: Style): string[] {
  const { paint } = style;
  const heading = headingRow(quote.title, name, style);
  const lines = quote.lines.map(({ at, text, fold }) => ({
    at,
    text: text.replaceAll("\t", "  ").trimEnd() + fold,
  }));
  if (!isNonEmpty(lines)) return [rowWithoutSource(quote, heading, style)];

  const nonBlank = lines.filter(({ text }) => text !== "");
  const indent = Math.min(...nonBlank.map(({ text }) => depthOf(text)));
  const digits = String(lastItem(lines).at).length;
  const width = widthOf(style) - digits - GUTTER_WIDTH;
  const gutter = (number: number | "", mark?: SourceMark) => {
    const text = `${String(number).padStart(digits)} |`;
    return mark
      ? `  ${paint(`> ${text}`, TONES[mark.tone])} `
      : `    ${paint(text, "soft")} `;
  };
  const rows = lines.flatMap(({ at, text }) => {
    const code = wrapCode(text.slice(indent), width);
    const marks = quote.marks.filter(({ line }) => line === at);
    const firstGutter = gutter(at, markAt(quote.marks, at));
    return addRemark(code, marks, width, style)
      .map((row, i) => ((i === 0 ? firstGutter : gutter("")) + row).trimEnd());
  });
  return [heading, ...rows];
}

/**
 * Renders the heading of a quote. The function's title is left out if the row
 * would get too long.
 */
function headingRow(title: string, name: string, style: Style): string {
  const place = `  ${style.paint(plainText(name), "place")}`;
  const fits = `  ${name}, in ${title}`.length <= widthOf(style);
  return title && fits ? `${place}, in ${plainText(title)}` : place;
}

function rowWithoutSource(
  { place, marks }: Quote,
  heading: string,
  style: Style,
): string {
  const cells = [heading];
  if (place.code) cells.push(plainText(place.code));
  if (isNonEmpty(marks)) cells.push(paintRemark("←", marks, style));
  return cells.join("  ");
}

/** Returns the length of a line's indentation. */
function depthOf(text: string): number {
  return text.search(/\S|$/);
}

function wrapCode(code: string, width: number): NonEmpty<string> {
  if (code.length <= width) return [code];
  const [first = ""] = wrap(code, width);
  const depth = Math.min(depthOf(code) + HANGING_INDENT, width / 2);
  const indent = " ".repeat(depth);
  const rest = wrap(code.slice(first.length).trim(), width - indent.length);
  return [first, ...rest.map((text) => indent + text)];
}

/** Puts the remark of a line's marks after its code, or else below it. */
function addRemark(
  code: NonEmpty<string>,
  marks: readonly SourceMark[],
  width: number,
  style: Style,
): string[] {
  if (!isNonEmpty(marks)) return code;
  const last = lastItem(code);
  if (`${last}  ← ${remarkText(marks)}`.length <= width) {
    return [...code.slice(0, -1), `${last}  ${paintRemark("←", marks, style)}`];
  }
  const indent = " ".repeat(depthOf(code[0]));
  return [...code, indent + paintRemark("^", marks, style)];
}

function remarkText(marks: readonly SourceMark[]): string {
  const texts = new Set(marks.map(({ label, brief = label }) => brief));
  return plainText([...texts].slice(0, MAX_REMARKS).join("; "));
}

function paintRemark(
  pointer: string,
  marks: Readonly<NonEmpty<SourceMark>>,
  { paint }: Style,
): string {
  return paint(`${pointer} ${remarkText(marks)}`, TONES[marks[0].tone]);
}
