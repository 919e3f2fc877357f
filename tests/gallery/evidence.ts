/** The outputs show the marked messages, no problem is printed twice, and advice fits the node's language. */
import { extname } from "node:path";
import type { Run } from "./claims/run.ts";
import type { StoredMessage, StoredRun } from "./stored_run.ts";

/** The words that belong to one language, by the extensions of its files. */
const LANGUAGES: Record<string, RegExp> = {
  ".go": /\bGo\b|goroutine|SyncRPC|fmt\.\w+/g,
  ".py": /Python|asyncio|flush=True|sys\.std\w+/g,
  ".rs": /\bRust\b|tokio|println!/g,
  ".cjs .ts": /JavaScript|Node\.js|console\.\w+/g,
};

/** @param described The run that the story describes, which may be the repeat. */
export function falseEvidence(run: StoredRun, described: Run): string[] {
  const extension = extname(run.results.program);
  return [
    ...falseRows(run, described),
    ...repetitions(run).map((text) => `printed twice: ${text}`),
    ...Object.entries(LANGUAGES)
      .filter(([extensions]) => !extensions.split(" ").includes(extension))
      .flatMap(([, words]) => run.printed.match(words) ?? [])
      .map((word) => `advice for another language: ${word}`),
  ];
}

/** The report's diagram shows exactly the marked messages. So does the timeline, unless it says that some did not fit. */
function falseRows(
  { printed, page }: StoredRun,
  { marks, messages }: Run,
): string[] {
  const rows = [
    ...printed.matchAll(/^ {2}[ >?] .{6,9} (\S+) → (\S+) +(\S+?):?(?: |$)/gm),
  ]
    .map(([, ...row]) => row.join(" "));
  if (rows.length === 0) return [];
  const wide = printed.match(
    /^ {2}[ >?] .{6,9} \S+ → .*|^ {2}[ >] +\d+ \|.*/gm,
  )!
    .filter(({ length }) => length > 100);
  const marked = marks.map(({ m }) => m).sort((a, b) => a - b);
  const drawn = [...page.matchAll(/name="shown" value="(\d+)"/g)].map(([, m]) =>
    +m!
  );
  const textOf = ({ src, dest, body }: StoredMessage) =>
    `${src} ${dest} ${body.type ?? "(no"}`;
  const own = messages.filter(({ m }) => marked.includes(m));
  const countIn = (texts: string[], text: string) =>
    texts.filter((one) => one === text).length;
  // A reply may share the row of its request.
  const isFolded = /--verbose shows what did not fit/.test(printed);
  const requests = own.filter(({ body }) => !isFolded && !body.in_reply_to).map(
    textOf,
  );
  return [
    ...wide.map((row) => `the row "${row}" is too wide`),
    ...`${drawn}` === `${marked}`
      ? []
      : [`the report draws ${drawn}, not ${marked}`],
    ...rows.filter((row) => countIn(rows, row) > countIn(own.map(textOf), row))
      .map((row) => `the row "${row}" is no marked message`),
    ...requests.filter((text) => countIn(requests, text) > countIn(rows, text))
      .map((text) => `"${text}" has no row`),
  ];
}

/** Returns the repeated notes and problems, also if a problem is quoted in another with other numbers. */
function repetitions({ printed, results: { diagnosis } }: StoredRun): string[] {
  const problems = [diagnosis.headline, ...diagnosis.problems].map((text) =>
    text.trim()
  );
  const notes = printed.match(/\b(Cause|Seen|Hint|Fix): .*/g) ?? [];
  const shapes = problems.map((text) =>
    text.replace(/ \(\d+ times\)/, "").replace(/\d+/g, "N")
  );
  return [
    ...[...problems, ...notes].filter((text, i, all) => all.indexOf(text) < i),
    ...problems.filter((_, i) =>
      shapes.some((other) => other.includes(`: ${shapes[i]}`))
    ),
  ];
}
