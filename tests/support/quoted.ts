/** Reads the lines of source that Gyre's output quotes. */

/** The share of failing mutants whose changed line must be quoted. */
export const LEAST_SHARE = 0.9;
/** The limit on the median number of quoted lines. */
export const MOST_LINES = 60;

/** Matches a row of an excerpt, such as `  25× > 12 | code  ← remark`. */
const EXCERPT_ROW = /^(?: +(?:[\d,]+×|\?))?[ >]*(\d+) \|(.*?)(?: +← .*)?$/gm;

const withoutSpaces = (text: string) => text.replace(/\s/g, "");

function quotedLines(stdout: string): { line: number; code: string }[] {
  // The rest of a wrapped line has no number.
  const unwrapped = stdout.replace(/\n +\| +(?![ ^])/g, " ");
  return [...unwrapped.matchAll(EXCERPT_ROW)].map(([, line, code = ""]) => ({
    line: Number(line),
    code: withoutSpaces(code).replace(/⋯$/, ""),
  }));
}

/** A row must have the line's number and its text. */
export function isQuoted(
  stdout: string,
  { source, line }: { source: string; line: number },
): boolean {
  const code = withoutSpaces(source.split("\n")[line - 1] ?? "");
  return quotedLines(stdout).some((row) =>
    row.line === line && row.code === code
  );
}

/** Returns the median number of lines that some outputs quote, including blank lines. */
export function medianLines(runs: readonly { stdout: string }[]): number {
  const counts = runs.map(({ stdout }) => quotedLines(stdout).length);
  return counts.sort((a, b) => a - b)[Math.floor(counts.length / 2)] ?? 0;
}
