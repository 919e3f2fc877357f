/**
 * Renders one quote of the source for the terminal:
 *
 * ```text
 *   node.py:12, in on_read
 *         11 | def on_read(request):
 *   25× > 12 |     reply(request)  ← Sent here
 * ```
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import type { SourceMark } from "../../diagnosis/story/story.ts";
import { plainText } from "../../util/plain_text.ts";
import { wrap } from "../../../util/wrap.ts";
import { countText } from "../../source/counted_lines.ts";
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

/** The words that stand beside a line of code. */
interface Remark {
  text: string;
  tone: Tone;
}

/**
 * Renders quoted source for the terminal, with a heading, line numbers and
 * marks.
 *
 * @param name The name of the quote's place, such as "node.py:12".
 * @param countWidth The room for the lines' counts, which all quotes share.
 */
export function quoteRows(
  quote: Quote,
  name: string,
  style: Style,
  countWidth: number = 0,
): string[] {
  const { paint } = style;
  const heading = headingRow(quote.title, name, style);
  const lines = quote.lines.map((line) => ({
    ...line,
    text: line.text.replaceAll("\t", "  ").trimEnd() + line.fold,
  }));
  if (!isNonEmpty(lines)) return [rowWithoutSource(quote, heading, style)];

  const nonBlank = lines.filter(({ text }) => text !== "");
  const indent = Math.min(...nonBlank.map(({ text }) => depthOf(text)));
  const digits = String(lastItem(lines).at).length;
  const marginWidth = countWidth > 0 ? countWidth + 1 : 0;
  const width = widthOf(style) - marginWidth - digits - GUTTER_WIDTH;
  const gutter = (number: number | "", count = "", mark?: SourceMark) => {
    const margin = count.padStart(countWidth).padEnd(marginWidth);
    const text = `${String(number).padStart(digits)} |`;
    return mark
      ? `  ${margin}${paint(`> ${text}`, TONES[mark.tone])} `
      : `  ${margin}  ${paint(text, "soft")} `;
  };
  const rows = lines.flatMap((line) => {
    const { at, text, history } = line;
    const code = wrapCode(text.slice(indent), width);
    const marks = quote.marks.filter(({ line }) => line === at);
    const firstGutter = gutter(at, countText(line), markAt(quote.marks, at));
    return addRemark(code, remarkOf(marks, history), width, style)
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
  const remark = remarkOf(marks);
  if (remark) cells.push(style.paint(`← ${remark.text}`, remark.tone));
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

/** Puts a remark after a line's code, or else below it. */
function addRemark(
  code: NonEmpty<string>,
  remark: Remark | undefined,
  width: number,
  { paint }: Style,
): string[] {
  if (remark === undefined) return code;
  const { text, tone } = remark;
  const last = lastItem(code);
  if (`${last}  ← ${text}`.length <= width) {
    return [...code.slice(0, -1), `${last}  ${paint(`← ${text}`, tone)}`];
  }
  const indent = " ".repeat(depthOf(code[0]));
  return [...code, indent + paint(`^ ${text}`, tone)];
}

/** Joins the remarks of a line's marks, and the facts about its runs. */
function remarkOf(
  marks: readonly SourceMark[],
  history?: string,
): Remark | undefined {
  const briefs = new Set(marks.map(({ label, brief = label }) => brief));
  const texts = [...briefs].slice(0, MAX_REMARKS).concat(history ?? []);
  if (texts.length === 0) return undefined;
  const tone = isNonEmpty(marks) ? TONES[marks[0].tone] : "place";
  return { text: plainText(texts.join("; ")), tone };
}
