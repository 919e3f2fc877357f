/** Finds and names the characters that web pages and editors put into copied text. */
import { hexCode, unicodeEscape } from "./unicode_escape.ts";

export type OddKind = "quote" | "space" | "invisible" | "undecodable";

interface Category {
  kind: OddKind;
  pattern: RegExp;
  name: string;
}

/** The first match counts, so the specific categories precede the general ones. */
const CATEGORIES: readonly Category[] = [
  { kind: "quote", pattern: /[\u2018-\u201f]/, name: "a curly quote" },
  { kind: "space", pattern: /[\u00a0\u202f]/, name: "a non-breaking space" },
  { kind: "space", pattern: /(?! )\p{Z}/u, name: "an unusual space" },
  { kind: "invisible", pattern: /\u200b/, name: "a zero-width space" },
  { kind: "invisible", pattern: /\p{Cf}/u, name: "an invisible character" },
  { kind: "undecodable", pattern: /\ufffd/, name: "a byte that is not UTF-8" },
];

/** Only these characters can be odd. */
const NOT_ASCII = /\P{ASCII}/gu;
const PRINTABLE_ASCII = /[ -~]/;
const CONTROL = /\p{Cc}/u;
/** Control characters, formatting characters, and all spaces but the plain one. */
const INVISIBLE = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;

export interface OddCharacter {
  character: string;
  kind: OddKind;
}

/** Returns the odd characters of a text, each only once. */
export function oddCharacters(text: string): OddCharacter[] {
  const found: OddCharacter[] = [];
  for (const character of new Set(text.match(NOT_ASCII))) {
    const category = findCategory(character);
    if (category) found.push({ character, kind: category.kind });
  }
  return found;
}

/** Names any character, as in "a curly quote (U+201C)" or "'/'". */
export function describeCharacter(character: string): string {
  if (character === "\n" || character === "\r") return "a line break";
  if (character === "'") return "a single quote";
  if (PRINTABLE_ASCII.test(character)) return `'${character}'`;
  const odd = findCategory(character);
  // This character only stands for bytes that the decoder couldn't read.
  if (odd?.kind === "undecodable") return odd.name;
  const name = CONTROL.test(character)
    ? "a control character"
    : odd?.name ?? `'${character}'`;
  return `${name} (U+${hexCode(character).toUpperCase()})`;
}

/** Spells out invisible characters, such as colours or a byte order mark. */
export function visible(text: string): string {
  return text.replace(INVISIBLE, unicodeEscape);
}

/** Removes invisible characters, and replaces unusual spaces with plain ones. */
export function withPlainSpaces(text: string): string {
  return text.replace(/\p{Cf}/gu, "").replace(/(?! )\p{Z}/gu, " ");
}

function findCategory(character: string): Category | undefined {
  return CATEGORIES.find(({ pattern }) => pattern.test(character));
}
