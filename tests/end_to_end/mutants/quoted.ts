/** Decides whether Gyre's output quotes a line of source on the first screen. */

export const SCREEN = { rows: 30, columns: 100 };

/** Matches a row of an excerpt, such as `  > 12 | code  ← remark`. */
const EXCERPT_ROW = /^[ >]*(\d+) \| (.*?)(?: +← .*)?$/;

const withoutSpaces = (text: string) => text.replace(/\s/g, "");

/** Returns the lines of output that fit on the screen. A long one takes several rows. */
function firstScreen(stdout: string): string[] {
  let rows = 0;
  return stdout.split("\n").filter((text) => {
    rows += Math.ceil([...text].length / SCREEN.columns) || 1;
    return rows <= SCREEN.rows;
  });
}

/**
 * A row must have the line's number and its text, which may be cut off with "…".
 * A row that joins several lines, such as a short `if`, quotes all that it shows in full.
 */
export function isQuoted(
  stdout: string,
  { source, line }: { source: string; line: number },
): boolean {
  const lines = source.split("\n").map(withoutSpaces);
  // The rest of a wrapped line has no number.
  const rows = firstScreen(stdout).join("\n").replace(/\n +\| +(?![ ^])/g, " ")
    .split("\n");
  return rows.some((row) => {
    const [, number, code] = EXCERPT_ROW.exec(row) ?? [];
    const first = Number(number);
    if (code === undefined || first > line) return false;
    const shown = withoutSpaces(code);
    const expected = lines.slice(first - 1, line).join("");
    const isCut = first === line && /.…$/.test(shown);
    return isCut
      ? expected.startsWith(shown.slice(0, -1))
      : shown.startsWith(expected);
  });
}
