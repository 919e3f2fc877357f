/** The width of the description column in a command's 80-column help. */
const DESCRIPTION_WIDTH = 56;

/** Breaks the description of a flag or a command into lines, for the help. */
export function wrapDescription(text: string): string[] {
  return wrap(text, DESCRIPTION_WIDTH);
}

/** Breaks a text into lines at its spaces. A word that is too long gets its own line. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    const extended = `${line} ${word}`.trimStart();
    const isFirstWord = extended === word;
    if (isFirstWord || extended.length <= width) {
      line = extended;
    } else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line];
}
