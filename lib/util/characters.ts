/** Finds and names the characters that web pages and editors put into copied text. */

export type OddKind = "quote" | "space" | "invisible" | "undecodable";

const KINDS: readonly { kind: OddKind; pattern: RegExp; name: string }[] = [
  { kind: "quote", pattern: /[\u2018-\u201f]/, name: "a curly quote" },
  { kind: "space", pattern: /[\u00a0\u202f]/, name: "a non-breaking space" },
  { kind: "space", pattern: /(?! )\p{Z}/u, name: "an unusual space" },
  { kind: "invisible", pattern: /\u200b/, name: "a zero-width space" },
  { kind: "invisible", pattern: /\p{Cf}/u, name: "an invisible character" },
  { kind: "undecodable", pattern: /\ufffd/, name: "a byte that is not UTF-8" },
];
const ODD = new RegExp(
  KINDS.map(({ pattern }) => pattern.source).join("|"),
  "gu",
);

export interface OddCharacter {
  character: string;
  kind: OddKind;
}

/** Returns the odd characters of a text, each only once. */
export function oddCharacters(text: string): OddCharacter[] {
  return [...new Set(text.match(ODD))].map((character) => {
    const { kind } = findKind(character)!;
    return { character, kind };
  });
}

/** Names any character, as in "a curly quote (U+201C)" or "'/'". */
export function describeCharacter(character: string): string {
  if (character === "\n" || character === "\r") return "a line break";
  if (character === "'") return "a single quote";
  if (/[ -~]/.test(character)) return `'${character}'`;
  const odd = findKind(character);
  // This character only stands for bytes that the decoder couldn't read.
  if (odd?.kind === "undecodable") return odd.name;
  const name = /\p{Cc}/u.test(character)
    ? "a control character"
    : odd?.name ?? `'${character}'`;
  return `${name} (U+${hexCode(character).toUpperCase()})`;
}

/** Spells out invisible characters, such as colours or a byte order mark. */
export function visible(text: string): string {
  return text.replace(
    /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu,
    (character) => `\\u${hexCode(character)}`,
  );
}

/** Removes invisible characters, and replaces unusual spaces with plain ones. */
export function withPlainSpaces(text: string): string {
  return text.replace(/\p{Cf}/gu, "").replace(/(?! )\p{Z}/gu, " ");
}

function findKind(character: string): typeof KINDS[number] | undefined {
  return KINDS.find(({ pattern }) => pattern.test(character));
}

function hexCode(character: string): string {
  return character.codePointAt(0)!.toString(16).padStart(4, "0");
}
