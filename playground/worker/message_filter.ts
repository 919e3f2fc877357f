/** Parses the filter of a table of messages. */

/**
 * Matches a term of a filter: a time with its unit, or words that are joined by
 * an arrow, a colon or a comma. The page shows spaces in all of these.
 */
const TERM = /[\d.]+\s+m?s(?!\S)|(?:\s*(?:→|->)\s*|[:,]\s+(?=\S)|\S)+/g;
const ARROW = / ?(?:→|->) ?/;

/** The texts of a message that a filter searches, in lower case. */
export interface Searchable {
  /** The time in the table, such as "120 ms". Only a whole term matches it. */
  time: string;
  texts: readonly string[];
}

/**
 * Returns a test for the messages that match all terms of a filter, or
 * `undefined` if the filter is blank.
 */
export function parseFilter(
  filter: string,
): ((message: Searchable) => boolean) | undefined {
  const terms = filter.toLowerCase().replace(/\s+/g, " ").match(TERM);
  if (terms === null) return undefined;
  const tests = terms.map((term) => {
    const pattern = createPattern(term);
    // Seconds have decimals, so they can't be mistaken for a value without their unit.
    const times = [term, `${term} s`];
    return ({ time, texts }: Searchable) =>
      times.includes(time) || texts.some((text) => pattern.test(text));
  });
  return (message) => tests.every((test) => test(message));
}

function createPattern(term: string): RegExp {
  // "1" matches neither "21" nor "n1", nor the id of a message.
  const isNumber = /^\d+$/.test(term);
  const before = isNumber ? '(?<!\\w|"msg_id":|"in_reply_to":)' : "";
  // "n1" doesn't match "n10".
  const after = /\d$/.test(term) ? "(?!\\d)" : "";
  const sides = term.split(ARROW).map(escapeWithAnySpacing);
  return new RegExp(before + sides.join(" *(?:→|->) *") + after);
}

/**
 * Escapes a text, and allows any spaces after its colons and commas. The page
 * shows JSON with such spaces, but the trace has them only in strings.
 */
function escapeWithAnySpacing(text: string): string {
  return text.split(/(?<=[:,]) ?/).map((part) => RegExp.escape(part)).join(
    " *",
  );
}
