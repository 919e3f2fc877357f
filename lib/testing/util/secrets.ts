/**
 * Finds the values of `--env` in texts. A node may print a value with any quotes,
 * escapes and line breaks, so only letters and digits are compared, and escapes
 * are decoded first.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import { orElse } from "../../util/or_else.ts";

/** The placeholder that replaces a secret. */
export const HIDDEN = "[hidden]";
/**
 * Shorter values, such as "1" or "true", are likely to occur in unrelated text.
 * They count only where they follow their variable's name.
 */
const MIN_LENGTH = 6;
/** A node may print only a part of a value. A part counts if it has this many letters and digits. */
const PART_LENGTH = 12;

const PUNCTUATION = /[^\p{L}\p{N}]+/gu;
/**
 * Matches an escape of JSON, Python, Go or Rust, or a quote as `sh` needs it. Each
 * further level of quoting doubles the backslashes, so their number doesn't matter.
 */
const ESCAPE =
  /\\+(?:x\p{AHex}{2}|u\p{AHex}{4}|u\{\p{AHex}{1,5}\}|U000\p{AHex}{5}|[abfnrtv'"/])?|'"'"'/gu;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/** A variable whose value must stay private. */
export interface Secret {
  name: string;
  value: string;
}

/** A part of a text. `to` is the index after it. */
export interface Range {
  from: number;
  to: number;
}

/** Finds and hides secrets, in time that is linear in the length of the text. */
export class Hider {
  /** The whole values, whose own punctuation must be hidden too. */
  readonly #values = new Set<string>();
  /** The values that are too short to count by themselves, by `NAME=value`. */
  readonly #assignments = new Map<string, string>();
  /** The parts of the values, without punctuation, by the hash of their start. */
  readonly #parts = new Map<number, Set<string>>();

  constructor(secrets: Iterable<Secret>) {
    for (const secret of secrets) this.add(secret);
  }

  /** Adds a secret. Its value must not be empty. */
  add({ name, value }: Secret): void {
    for (const part of [value, ...listPasswordForms(value)]) {
      this.#addValue(name, part);
    }
  }

  #addValue(name: string, value: string): void {
    const isShort = value.length < MIN_LENGTH;
    for (const reading of listReadings(value)) {
      if (isShort) this.#assignments.set(`${name}=${reading}`, reading);
      else this.#values.add(reading);
      // A log may put a time before each line of a value.
      for (const part of [reading, ...reading.split("\n")].flatMap(listParts)) {
        getOrInsert(this.#parts, hashAt(part, 0), () => new Set()).add(part);
      }
    }
  }

  /** Returns a text with a placeholder for each secret. */
  hide(text: string): string {
    return this.hideAcross([text]).join("");
  }

  /**
   * Hides the secrets in consecutive texts, such as the lines of a log. A secret that
   * spans several texts gets a placeholder in each of them.
   */
  hideAcross(texts: readonly string[]): string[] {
    const joined = texts.join("\n");
    const ranges = this.find(joined).reverse();
    if (ranges.length === 0) return [...texts]; // fast path
    let start = 0;
    return texts.map((text) => {
      const end = start + text.length;
      let hidden = "";
      let range = ranges.at(-1);
      while (range && range.from < end) {
        const from = Math.max(start, range.from);
        const to = Math.min(end, range.to);
        // The white space around a secret is part of the layout.
        hidden += joined.slice(start, from) +
          joined.slice(from, to).replace(/\S(.*\S)?/s, HIDDEN);
        start = Math.max(start, to);
        if (range.to > end) break;
        ranges.pop();
        range = ranges.at(-1);
      }
      hidden += joined.slice(start, end);
      start = end + 1;
      return hidden;
    });
  }

  /**
   * Returns the ranges of a text that have secrets. They are sorted, and don't overlap.
   *
   * @param withNames Whether the range of a short value includes the name before it.
   */
  find(text: string, withNames = false): Range[] {
    const find = (reading: string) => [
      ...this.#findWhole(reading, withNames),
      ...findAfterReplacing(reading, PUNCTUATION, () => "", this.#findParts),
    ];
    // A backslash may also be plain punctuation, so both readings count.
    const decoded = text.search(ESCAPE) >= 0
      ? findAfterReplacing(text, ESCAPE, decode, find)
      : [];
    return merge([...find(text), ...decoded]);
  }

  *#findWhole(text: string, withNames: boolean): Generator<Range> {
    for (const value of this.#values) yield* findAll(text, value);
    for (const [assignment, value] of this.#assignments) {
      for (const { from, to } of findAll(text, assignment)) {
        // `N=1` must not hide a part of `N=10`.
        if (/\w/.test(text.charAt(to))) continue;
        yield { from: withNames ? from : to - value.length, to };
      }
    }
  }

  readonly #findParts = (letters: string): Range[] => {
    const ranges: Range[] = [];
    for (let from = 0; from + MIN_LENGTH <= letters.length; from++) {
      const parts = this.#parts.get(hashAt(letters, from));
      if (parts === undefined) continue;
      for (const part of parts) {
        if (!letters.startsWith(part, from)) continue;
        ranges.push({ from, to: from + part.length });
      }
    }
    return ranges;
  };
}

/** Returns the password of a URL, encoded and decoded. A node may parse the URL, and print only that. */
function listPasswordForms(value: string): string[] {
  const password = URL.parse(value)?.password;
  if (!password) return [];
  return [password, orElse(() => decodeURIComponent(password), password)];
}

/** Returns a value as it is, as it reads with its escapes decoded, and as it reads if a node escapes each byte. */
function listReadings(value: string): Set<string> {
  const bytes = [...new TextEncoder().encode(value)];
  const byteText = bytes.map((byte) => String.fromCharCode(byte)).join("");
  return new Set([value, value.replace(ESCAPE, decode) || value, byteText]);
}

/** Returns all parts of a text's letters and digits, or else all of them if they are enough. */
function listParts(text: string): string[] {
  const letters = text.replace(PUNCTUATION, "");
  if (letters.length < MIN_LENGTH) return [];
  const length = Math.max(1, letters.length - PART_LENGTH + 1);
  return Array.from({ length }, (_, i) => letters.slice(i, i + PART_LENGTH));
}

/** Hashes `MIN_LENGTH` characters. Looking up a substring instead takes ten times as long. */
function hashAt(text: string, from: number): number {
  let hash = 0;
  for (let i = from; i < from + MIN_LENGTH; i++) {
    hash = (hash * 31 + text.charCodeAt(i)) & 0xffffff;
  }
  return hash;
}

/** Returns the character that a match of {@linkcode ESCAPE} stands for. */
function decode(escape: string): string {
  const [, digits] = /[xuU]\{?(\w+)/.exec(escape) ?? [];
  if (digits) return String.fromCodePoint(parseInt(digits, 16));
  const last = escape.slice(-1);
  // A plain backslash would merge with an escape after it, so it never counts.
  if (last === "\\") return "";
  return CONTROL_CHARACTERS[last] ?? last;
}

function* findAll(text: string, wanted: string): Generator<Range> {
  let from = text.indexOf(wanted);
  while (from !== -1) {
    const to = from + wanted.length;
    yield { from, to };
    from = text.indexOf(wanted, to);
  }
}

/** Searches a text in which each match of a pattern is replaced, and returns the ranges in the original text. */
function findAfterReplacing(
  text: string,
  pattern: RegExp,
  replace: (match: string) => string,
  find: (replaced: string) => Range[],
): Range[] {
  const ranges = merge(find(text.replace(pattern, replace)));
  if (ranges.length === 0) return ranges;
  const matches = text.matchAll(pattern);
  let match = matches.next().value;
  /** The number of characters that the replacements before `match` have removed. */
  let shift = 0;
  /** Converts an index. The indices must come in ascending order. */
  function toOriginal(index: number, isStart: boolean): number {
    while (match) {
      const { length } = replace(match[0]);
      const at = match.index - shift;
      // A range neither starts nor ends with removed text.
      const isPassed = isStart ? at + length <= index : at < index;
      if (!isPassed) break;
      shift += match[0].length - length;
      match = matches.next().value;
    }
    return index + shift;
  }
  return ranges.map(({ from, to }) => ({
    from: toOriginal(from, true),
    to: toOriginal(to, false),
  }));
}

/** Sorts ranges, and joins those that overlap. */
function merge(ranges: Range[]): Range[] {
  const merged: Range[] = [];
  for (const range of ranges.sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && range.from < last.to) last.to = Math.max(last.to, range.to);
    else merged.push(range);
  }
  return merged;
}
