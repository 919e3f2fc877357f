/** Random values for `--env`, the ways in which nodes print them, and an oracle that finds them. */
import { assert } from "@std/assert";
import fc from "../fast_check.ts";

/** Each value has this mark, which no quoting or escaping changes, and no Base64 has by chance. */
export const MARK = "Z_q9";
const PIECES = fc.constantFrom(..."'\"\\ \n$=<&é猫", "--", MARK);
/** Values with characters that shells, JSON and HTML escape. */
export const VALUES = fc.tuple(fc.array(PIECES), fc.array(PIECES))
  .map(([before, after]) => [...before, MARK, ...after].join(""));

/** Some of these letters also follow the backslash of an escape. */
const LETTERS = fc.constantFrom(..."ntuxQZ79é猫𝒳");
const GAPS = fc.constantFrom("", "", "", ..." \n\t'\"\\<&-$,", " \\ ");

/** Values of six or more letters and digits, with punctuation between them. */
export const LONG_VALUES = fc
  .array(fc.tuple(LETTERS, GAPS), { minLength: 6, maxLength: 30 })
  .map((pairs) => pairs.flat().join(""));

const hex = (code: number, length: number) =>
  code.toString(16).padStart(length, "0");
const unicode = (unit: string) => `\\u${hex(unit.charCodeAt(0), 4)}`;
const python = (text: string) =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`;

/** The forms in which a node may print a value. */
export const SPELLINGS: Readonly<Record<string, (value: string) => string>> = {
  "plain": (value) => value,
  "JSON in JSON": (value) => JSON.stringify(JSON.stringify(value)),
  "Python's repr": python,
  "Python's JSON": (value) => JSON.stringify(value).replace(/[^ -~]/g, unicode),
  "Python's ascii": (value) =>
    python(value).replace(/[^ -~]/gu, (letter) => {
      const code = letter.codePointAt(0)!;
      if (code > 0xffff) return `\\U${hex(code, 8)}`;
      return code > 0xff ? unicode(letter) : `\\x${hex(code, 2)}`;
    }),
  "Go's JSON": (value) => JSON.stringify(value).replace(/[<>&]/g, unicode),
  "Rust's escape_default": (value) =>
    python(value).replace(
      /[^ -~]/gu,
      (letter) => `\\u{${hex(letter.codePointAt(0)!, 1)}}`,
    ),
  "other punctuation": (value) => [...lettersOf(value)].join(" ·· "),
};

const lettersOf = (text: string) => text.match(/\p{L}|\p{N}/gu)?.join("") ?? "";

/** Removes one level of escapes. Only the letters among them matter. */
function unescapeOnce(text: string): string {
  return text.replace(
    /\\(?:u\{([\da-f]+)\}|u([\da-f]{4})|U([\da-f]{8})|x([\da-f]{2})|(\\)|[nt])/g,
    (_, rust, short, long, byte, backslash) => {
      const code = rust ?? short ?? long ?? byte;
      return code ? String.fromCodePoint(parseInt(code, 16)) : backslash ?? " ";
    },
  );
}

/** Asserts that a text lacks a value's letters and digits in their order, at each level of escapes and without its tags. */
export function assertLacks(text: string, value: string, name = ""): void {
  const wanted = lettersOf(value);
  const withoutTags = text.replace(/<\/?[a-z][^<>]*>|&#?\w+;/g, " ");
  for (const reading of [text, withoutTags].flatMap(listLevels)) {
    const letters = reading.replace(/[^\p{L}\p{N}]/gu, "");
    const at = letters.indexOf(wanted);
    const context = letters.slice(Math.max(0, at - 60), at + 60);
    assert(at === -1, `${name} has ${wanted}: ${context}`);
  }
}

function listLevels(text: string): string[] {
  const unescaped = unescapeOnce(text);
  return unescaped === text ? [text] : [text, ...listLevels(unescaped)];
}
