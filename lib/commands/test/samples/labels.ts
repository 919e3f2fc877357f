/** Recognises labels such as "Input" around the samples on an exercise's page, which the user has copied. */
import { scanJson } from "../../shared/copied/scan_json.ts";
import { asSeen, isBlank, isButton, type Line } from "./lines.ts";

// These patterns apply to a line without its markup. Pasting may append the label of a button.
export const INPUT = /^(sample )?input( \d+)?( \(stdin\))?( ?copy)?$/i;
export const OUTPUT =
  /^(expected|(expected |sample )?output)( \d+)?( \(stdout\))?( ?copy)?$/i;
/** Matches a label that has the output on the same line. */
export const INLINE_OUTPUT = /^expected output: *\S/i;
/** Matches the heading above the samples. Pasting may join it to the line before it. */
export const FIRST_HEADING = /Sample Test Cases$|^(Sample )?[Tt]est [Cc]ases$/;
/** Captures a sample's timeout. Pasting may join it to the sample's title. */
export const TIMEOUT = /\(?Timeout: ?(\d+) ?ms\)?$/;
/** Matches the headings that follow the last sample. */
export const NEXT_HEADING = /^(Hints|Hint 1▾?|Resources|OVERVIEW)$/;

/** Matches the start of any heading in Markdown. */
export const HEADING = /^#+\s/;
/** Matches the number of a list item, as in "1. Echo", or a whole line of dashes. */
const NUMBER_OR_DASHES = /^\d+\. |^-+$/;
/** Matches the marks at the start of a line that an email quotes. */
const QUOTING = /^(> ?)+/;
/** Matches the place between a timeout and an "Input" that is joined to it. */
const BEFORE_INPUT = /(?<=\d ?ms)\s*(?=Input\s*$)/;

/** Removes the marks with which an email quotes samples. */
export function withoutQuoting(lines: readonly Line[]): readonly Line[] {
  const hasQuotedSample = lines.some(({ text }) =>
    QUOTING.test(text) && INPUT.test(withoutMarkup(text.replace(QUOTING, "")))
  );
  if (!hasQuotedSample) return lines;
  return lines.map((line) => ({
    ...line,
    text: line.text.replace(QUOTING, ""),
  }));
}

/** Removes the marks of a heading or of bold text, and a closing colon. */
export function withoutMarkup(text: string): string {
  return asSeen(text).replace(HEADING, "").replaceAll("*", "").trim()
    .replace(/:$/, "");
}

/** Returns a sample's title, without its number and its timeout. For a line of dashes, it returns "". */
export function titleIn(text: string): string {
  return text.replace(TIMEOUT, "").replace(NUMBER_OR_DASHES, "").trim();
}

/** Whether a line ends an input or an output that has no code fence. */
export function isLabel(text: string): boolean {
  const label = withoutMarkup(text);
  return [INPUT, OUTPUT, TIMEOUT, NEXT_HEADING]
    .some((pattern) => pattern.test(label));
}

/** Splits a line in which pasting has joined labels to messages, or to each other. */
export function splitAtLabels(line: Line): Line[] {
  const parts = splitIntoParts(line.text) ?? [];
  const hasLabel = parts.some((part) => !part.startsWith("{"));
  const isJoined = hasLabel && parts.length > 1;
  return isJoined ? parts.map((part) => ({ ...line, text: part })) : [line];
}

/** Returns the labels and JSON objects of a text, or `undefined` if it has anything else. */
function splitIntoParts(text: string): string[] | undefined {
  const parts: string[] = [];
  let offset = 0;
  while (true) {
    const brace = text.indexOf("{", offset);
    const beforeBrace = text.slice(offset, brace === -1 ? undefined : brace);
    const labels = beforeBrace.split(BEFORE_INPUT).filter((part) =>
      !isBlank(part)
    );
    if (!labels.every(isJoinedLabel)) return undefined;
    parts.push(...labels);
    if (brace === -1) return parts;
    const { end, error } = scanJson(text, brace);
    if (error) return undefined;
    parts.push(text.slice(brace, end));
    offset = end;
  }
}

/**
 * Whether the text beside a message is a label or a button. A label with a colon doesn't
 * count, because "Input: {…}" is an example in the exercise's prose.
 */
function isJoinedLabel(text: string): boolean {
  return isButton(text) || (isLabel(text) && !asSeen(text).endsWith(":"));
}
