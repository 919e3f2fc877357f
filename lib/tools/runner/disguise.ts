/**
 * Disguises a request so that no program knows it, and compares a program's
 * reactions to the real and the disguised request. The disguise is ROT13, which
 * keeps the request's shape and lengths. Words are compared after folding ROT13
 * away, so a log line that merely quotes the request is no difference.
 */
import type { SendBody } from "../../core/node/node.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { all } from "../languages/runtimes.ts";
import type { Reaction } from "./reaction.ts";

/**
 * Python and Ruby suggest a similar name in their errors. A disguised name may
 * have no such suggestion, so it is removed.
 */
const SUGGESTION = /Did you mean.*/;

/**
 * Lists the traits of only the first reaction with "+", and those of only the
 * second with "-".
 */
export function listDifferences(real: Reaction, madeUp: Reaction): string[] {
  const realTraits = listTraits(real);
  const madeUpTraits = listTraits(madeUp);
  return [
    ...without(realTraits, madeUpTraits).map((trait) => `+${trait}`),
    ...without(madeUpTraits, realTraits).map((trait) => `-${trait}`),
  ];
}

/**
 * Returns a request of the same shape, with its type and its fields' names in
 * ROT13. The field `key` stays, because a program may know it from the
 * services.
 */
export function disguise({ type, ...fields }: SendBody): SendBody {
  const renamed = Object.entries(fields)
    .map(([name, value]) => [name === "key" ? name : rot13(name), value]);
  return { type: rot13(type), ...Object.fromEntries(renamed) };
}

/**
 * Lists the parts of a reaction. The order of words doesn't count, because maps
 * print in any order.
 */
function listTraits({ reply, exitCode, lines, sent }: Reaction): string[] {
  const errors = all("errors").flatMap(({ find }) => find(lines));
  const ownPlaces = errors.flatMap(({ places }) => places)
    .filter(({ isOwn }) => isOwn);
  return [
    `exit ${exitCode}`,
    `error ${reply?.["code"]}`,
    ...[...sent].map((type) => `sent ${comparableWords(type)}`),
    ...ownPlaces.map(({ file, line }) => `${file}:${line}`),
    ...listNumberedWords([stringifyExact(reply ?? {}), ...lines]),
  ];
}

/**
 * Returns each word of some lines with the number of its occurrence, such as
 * "type 2".
 */
function listNumberedWords(lines: readonly string[]): string[] {
  // A timer may log the same line any number of times, so each line counts
  // once.
  const distinctLines = new Map(lines.map((line) => {
    const words = comparableWords(line).sort();
    return [words.join(), words];
  }));
  const counts = new Map<string, number>();
  return [...distinctLines.values()].flat().map((word) => {
    const count = (counts.get(word) ?? 0) + 1;
    counts.set(word, count);
    return `${word} ${count}`;
  });
}

/** Returns the comparable words of a reaction's log. */
export function loggedWords({ lines }: Reaction): string[] {
  return lines.flatMap(comparableWords);
}

/**
 * Returns the words of a text, folded so that a request and its disguise have
 * the same. Words with digits, such as times and ids, are left out.
 */
export function comparableWords(text: string): string[] {
  const folded = foldRot13(text.replace(SUGGESTION, "").toLowerCase());
  const words = folded.match(/[\p{L}\d]+/gu) ?? [];
  return words.filter((word) => !/\d/.test(word));
}

/** Maps n–z to a–m, which makes a text equal to its ROT13. */
function foldRot13(text: string): string {
  return text.replace(/[n-z]+/g, rot13);
}

function rot13(text: string): string {
  return text.replace(
    /[a-z]/g,
    (letter) =>
      String.fromCharCode(letter.charCodeAt(0) + (letter < "n" ? 13 : -13)),
  );
}

function without(some: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others);
  return some.filter((item) => !excluded.has(item));
}
