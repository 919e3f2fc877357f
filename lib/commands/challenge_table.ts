/** The results of several challenges: a table, or a line of JSON for each. */
import { coloured } from "../report/terminal.ts";
import { parseExact, stringifyExact } from "../util/exact_json.ts";

/** The result of one challenge. */
export interface Row {
  id: string;
  program: string | undefined;
  /** Its exit code. It is missing if the challenge doesn't count. */
  code: number | undefined;
  /** The result in one line. */
  summary: string;
  /** The output of its run, or else the reason why there was none. */
  lines: string[];
  /** The verdict for programs, if nothing has run. */
  verdict?: "no-program" | "ambiguous" | "not-started";
  candidates?: readonly string[];
}

/** Returns the table, then the details of failures, then the notes of passes. */
export function tableLines(rows: readonly Row[]): string[] {
  const width = Math.max(...rows.map(({ program = "" }) => program.length));
  const table = rows.map(({ id, program, code, summary }) => {
    const result = code === undefined
      ? summary
      : coloured(summary, code === 0 ? "valid" : "invalid");
    return `${id.padEnd(4)}${program?.padEnd(width + 3) ?? ""}${result}`;
  });
  // Equal details, such as a compiler's errors, appear once.
  const details = new Map<string, string[]>();
  const failed = rows.filter(({ code }) => code !== 0);
  for (const row of [...failed, ...rows.filter(({ code }) => code === 0)]) {
    const text = (row.code === 0 ? row.lines.slice(1) : row.lines)
      .filter((line) => row.code !== 0 || !line.startsWith("Details: "))
      .join("\n");
    if (text !== "") details.set(text, [...details.get(text) ?? [], row.id]);
  }
  return [
    ...table,
    ...[...details].map(([text, ids]) => `\n== ${ids.join(", ")}\n${text}`),
  ];
}

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function jsonOf(row: Row): string {
  const { id, program, code, summary, lines, verdict, candidates } = row;
  const result = verdict || lines.length === 0
    ? { verdict: verdict ?? "unknown", candidates, text: [summary, ...lines] }
    : parseExact(lines.at(-1)!) as object;
  const common = { challenge: { id }, program, passed: code === 0 };
  return stringifyExact({ ...common, ...result });
}
