/** Splits a simple command line into its words. It is the reverse of `shell.ts`. */

/** Matches a word such as `node.py`, `'my node.py'`, `'it'"'"'s'` or `"my node.py"`. */
const WORD = /(?:'[^']*'|"[^"]*"|\S)+/g;
/** Captures the contents of `'a b'` or of `"a b"`. */
const QUOTED = /'([^']*)'|"((?:[^"]|"")*)"/g;
/** Captures a character that is escaped inside double quotes on Windows. */
const ESCAPED = /["`](.)/gs;

/** Returns the words without their quotes. A backslash is an ordinary character, as in a path on Windows. */
export function splitWords(command: string): string[] {
  return [...command.matchAll(WORD)].map(([word]) =>
    word.replace(QUOTED, unquote)
  );
}

/** Replaces some words by their positions. The replacements must have their quotes. */
export function replaceWords(
  command: string,
  replacements: ReadonlyMap<number, string>,
): string {
  let index = 0;
  return command.replace(WORD, (word) => replacements.get(index++) ?? word);
}

function unquote(_quoted: string, inSingle?: string, inDouble = ""): string {
  return inSingle ?? inDouble.replace(ESCAPED, "$1");
}
