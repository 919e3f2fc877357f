/** Splits a line into shell words. */
// The specifier is complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore no-import-prefix
import parse from "npm:shell-quote@1.12.1/parse.js";
import { orElse } from "../../../util/or_else.ts";

/**
 * Returns the words of each command in a line, without redirections. A
 * parenthesis or `;;` counts as a command. A malformed line has no commands.
 *
 * @param unknown The replacement for a pattern such as `*.jar`.
 */
export function splitLine(
  line: string,
  valueOf: (variable: string) => string,
  unknown: string,
): string[][] {
  // The parser would take the 2 of "2>" for a word.
  const plain = line.replace(/\s\d>/g, " >");
  const tokens = orElse(
    () => parse(plain, valueOf, { splitUnquoted: true }),
    undefined,
  );
  if (!tokens) return [];
  const commands: string[][] = [];
  let words: string[] = [];
  let isRedirectionTarget = false;
  for (const token of tokens) {
    if (isRedirectionTarget) {
      isRedirectionTarget = false;
    } else if (typeof token === "string") {
      words.push(token);
    } else if ("comment" in token) {
      break;
    } else if (token.op === "glob") {
      words.push(token.pattern.replace(/[*?]/g, unknown));
    } else if (/[<>]/.test(token.op)) {
      isRedirectionTarget = true;
    } else { // an operator that ends a command, such as && or ;
      commands.push(words);
      words = [];
      if (/[()]|;;/.test(token.op)) commands.push([token.op]);
    }
  }
  return [...commands, words];
}
