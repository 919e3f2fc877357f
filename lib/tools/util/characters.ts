/**
 * Detects and describes "odd" characters: the curly quotes, unusual spaces and
 * invisible characters that web pages and editors slip into copied text, and
 * the replacement character that stands for an undecodable byte.
 */
import { hexCode, unicodeEscape } from "../../util/unicode_escape.ts";

/** The reason why a character is odd. */
export type OddKind = "quote" | "space" | "invisible" | "undecodable";

interface Category {
  kind: OddKind;
  pattern: RegExp;
  name: string;
}

/** The first match wins, so specific categories precede general ones. */
const CATEGORIES: readonly Category[] = [
  { kind: "quote", pattern: /[\u2018-\u201f]/, name: "a curly quote" },
  { kind: "space", pattern: /[\u00a0\u202f]/, name: "a non-breaking space" },
  // `\p{Z}` matches any separator, and `(?! )` excludes the plain space.
  { kind: "space", pattern: /(?! )\p{Z}/u, name: "an unusual space" },
  { kind: "invisible", pattern: /\u200b/, name: "a zero-width space" },
  { kind: "invisible", pattern: /\p{Cf}/u, name: "an invisible character" },
  { kind: "undecodable", pattern: /\ufffd/, name: "a byte that is not UTF-8" },
];

/** Matches the candidates for odd characters, all of which are outside ASCII. */
const NOT_ASCII = /\P{ASCII}/gu;
const PRINTABLE_ASCII = /[ -~]/;
const CONTROL = /\p{Cc}/u;
/** Control characters, formatting characters, and all spaces but the plain one. */
const NEEDS_ESCAPE = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;

/** A character that {@linkcode oddCharacters} has found. */
export interface OddCharacter {
  character: string;
  kind: OddKind;
}

/** Returns the distinct odd characters in a string, in order of appearance. */
export function oddCharacters(text: string): OddCharacter[] {
  if (isAscii(text)) return []; // fast path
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
  const category = findCategory(character);
  // The decoder substitutes U+FFFD for invalid bytes. That code point is not in the
  // user's input, so it is left out.
  if (category?.kind === "undecodable") return category.name;
  const name = CONTROL.test(character)
    ? "a control character"
    : category?.name ?? `'${character}'`;
  return `${name} (U+${hexCode(character).toUpperCase()})`;
}

/**
 * Replaces control characters (including line breaks), formatting characters and
 * unusual spaces with `\uXXXX` escapes. As in JSON, a character beyond U+FFFF
 * becomes two escapes.
 */
export function escapeInvisible(text: string): string {
  return text.replace(NEEDS_ESCAPE, (character) => {
    const codeUnits = character.split("");
    return codeUnits.map(unicodeEscape).join("");
  });
}

/**
 * Removes formatting characters, such as a byte order mark, and replaces unusual
 * spaces with plain ones. Keeps control characters.
 */
export function withPlainSpaces(text: string): string {
  if (isAscii(text)) return text; // fast path
  return text.replace(/\p{Cf}/gu, "").replace(/(?! )\p{Z}/gu, " ");
}

function isAscii(text: string): boolean {
  return text.search(NOT_ASCII) === -1;
}

function findCategory(character: string): Category | undefined {
  return CATEGORIES.find(({ pattern }) => pattern.test(character));
}
