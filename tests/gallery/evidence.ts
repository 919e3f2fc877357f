/** The outputs show the marked messages, no problem is printed twice, and advice fits the node's language. */
import { extname } from "node:path";
import { arrival, isBetweenNodes, isStore } from "./claims/queries.ts";
import type { Message, Run } from "./claims/run.ts";
import type { StoredMessage, StoredRun } from "./stored_run.ts";

/** The words that belong to one language, by the extensions of its files. */
const LANGUAGES: Record<string, RegExp> = {
  ".go": /\bGo\b|goroutine|SyncRPC|fmt\.\w+/g,
  ".py": /Python|asyncio|flush=True|sys\.std\w+/g,
  ".rs": /\bRust\b|tokio|println!/g,
  ".cjs .ts": /JavaScript|Node\.js|console\.\w+/g,
};

/** The end of the first line of a test, or of a search, that had nothing to check. */
const NOTHING_CHECKED =
  /, so (nothing was checked|there was nothing to check)\.$/m;

/** @param described The run that the story describes, which may be the repeat. */
export function falseEvidence(run: StoredRun, described: Run): string[] {
  const extension = extname(run.results.program);
  return [
    ...falseRows(run, described),
    ...missingRows(run, described),
    ...callsWithoutRequest(described),
    ...hiddenDelays(described),
    ...hiddenFaults(described),
    ...falseSource(run, described),
    ...repetitions(run).map((text) => `printed twice: ${text}`),
    ...Object.entries(LANGUAGES)
      .filter(([extensions]) => !extensions.split(" ").includes(extension))
      .flatMap(([, words]) => run.printed.match(words) ?? [])
      .map((word) => `advice for another language: ${word}`),
  ];
}

/** The report's diagram and the timeline show exactly the marked messages. */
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
    /^ {2}[ >?] .{6,9} \S+ → .*|^ {2}(?: *(?:[\d,]+×|\?))? *>? +\d+ \|.*/gm,
  )!
    .filter(({ length }) => length > 100);
  const marked = marks.map(({ m }) => m).sort((a, b) => a - b);
  const drawn = [...page.matchAll(/name="shown" value="(\d+)"/g)].map(([, m]) =>
    +m!
  ).sort((a, b) => a - b);
  const textOf = ({ src, dest, body }: StoredMessage) =>
    `${src} ${dest} ${body.type ?? "(no"}`;
  const own = messages.filter(({ m }) => marked.includes(m));
  const countIn = (texts: string[], text: string) =>
    texts.filter((one) => one === text).length;
  // A reply may share the row of its request.
  const requests = own.filter(({ body }) => !body.in_reply_to).map(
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

/** A timeline has the reply that is found wrong, and its request. */
function missingRows(
  { printed }: StoredRun,
  { story, operations }: Run,
): string[] {
  const [found, rival] = story.problems.contrast?.found ?? [];
  const request = operations.find(({ op }) => op === found?.operation);
  if (!request || rival) return [];
  return [request, request.reply ?? []].flat()
    .map(({ src, dest, body }) => `${src} → ${dest} ${body.type}`)
    .filter((row) => !printed.replace(/ +/g, " ").includes(row))
    .map((row) => `the timeline lacks "${row}"`);
}

/** A timeline has no room for the requests of a call that may serve more of them. */
const MAX_OPEN_REQUESTS = 4;

/**
 * Each call to a store belongs to a request that is shown. A call may have none if
 * any node has sent its type without an open request, as a timer does.
 */
function callsWithoutRequest({ story, messages, nodes }: Run): string[] {
  const shown = new Set(story.arrows.map(({ m }) => m));
  const open = new Map(nodes.map((node) => [node, new Set<Message>()]));
  const backgroundTypes = new Set<unknown>();
  const alone: Message[] = [];
  for (const message of messages) {
    const { m, t, src, dest, body, request } = message;
    if (request) open.get(src)?.delete(request);
    else if (body.msg_id != null && arrival(message) < Infinity) {
      open.get(dest)?.add(message);
    }
    if (!isStore(dest) && !nodes.includes(dest)) continue;
    if (!request && open.get(src)?.size === 0) backgroundTypes.add(body.type);
    if (!isStore(dest) || !shown.has(m)) continue;
    const requests = [...open.get(src) ?? []].filter((one) =>
      arrival(one) <= t
    );
    const fits = requests.length > 0 && requests.length <= MAX_OPEN_REQUESTS;
    if (fits && !requests.some((one) => shown.has(one.m))) alone.push(message);
  }
  return alone.filter(({ body }) => !backgroundTypes.has(body.type))
    .map(({ m }) => `the timeline lacks the request of call ${m}`);
}

/** A message that takes a second, or never arrives, says so. */
function hiddenDelays({ story }: Run): string[] {
  return story.arrows
    .filter(({ atMs, arrivedMs = Infinity }) => arrivedMs - atMs >= 1000)
    .filter(({ isLost, precedesCrash }) => !isLost && !precedesCrash)
    .filter(({ labels }) => !labels.some(({ kind }) => kind === "delayed"))
    .map(({ m }) => `message ${m} seems to arrive at once`);
}

/** If the nodes talk to each other, each fault between a timeline's first and last message has a row, or is counted in one. */
function hiddenFaults(
  { story: { arrows, periods }, events, messages }: Run,
): string[] {
  if (!messages.some(isBetweenNodes)) return [];
  const [fromMs = 0, untilMs = 0] = [arrows[0]?.atMs, arrows.at(-1)?.atMs];
  const rows = periods.filter(({ kind }) => kind === "fault");
  return events.filter((event) => event.e === "fault").filter(
    ({ t, until }) => {
      const startMs = Math.max(t, fromMs);
      const endMs = Math.min(until ?? Infinity, untilMs);
      return startMs < endMs &&
        !rows.some((row) =>
          row.fromMs <= startMs && endMs <= (row.end?.atMs ?? Infinity)
        );
    },
  ).map(({ t }) => `the timeline hides the fault at ${t} ms`);
}

/** Gyre quotes lines as they are, and says why it quotes none. */
function falseSource(
  { printed, results }: StoredRun,
  { story, read }: Run,
): string[] {
  const rows = [
    ...printed.matchAll(/^ {2}(?: *(?:[\d,]+×|\?))? *>? +(\d+) \| (.*)/gm),
  ];
  const explains = /^No (further )?lines|^ {2}(Gyre|This file|A script) /m.test(
    printed,
  );
  if (rows.length === 0) {
    // A run that had nothing to check blames no code.
    const isUnchecked = NOTHING_CHECKED.test(printed);
    const needsLines = !results.passed && !story.isComplete && !isUnchecked;
    return needsLines && !explains ? ["it has no source, and no reason"] : [];
  }
  const files = new Set(
    [...story.places, ...story.functions].map(({ file }) => file),
  );
  const sources = [...files].map((file) => read(file ?? "").split("\n"));
  const squeeze = (text = "") => text.replace(/\s/g, "");
  // A long line goes on in the next row.
  const isOriginal = ([, line, text = ""]: RegExpMatchArray) =>
    sources.some((lines) =>
      squeeze(lines[Number(line) - 1])
        .startsWith(squeeze(text.replace(/( ⋯)?( {2}← .*)?$/, "")))
    );
  return rows.filter((row) => !isOriginal(row))
    .map(([row]) => `"${row}" is not in the source`);
}

/** Returns the repeated notes and problems, also if a problem is quoted in another with other numbers. */
function repetitions({ printed, results: { diagnosis } }: StoredRun): string[] {
  const problems = [diagnosis.headline, ...diagnosis.problems].map((text) =>
    text.trim()
  );
  // The verdict is repeated below the commands.
  const [story = ""] = printed.split("\nDetails: ");
  const notes = story.match(/\b(Cause|Seen|Hint|Fix): .*/g) ?? [];
  const shapes = problems.map((text) =>
    text.replace(/ \(\d+ times.*?\)/, "").replace(/\d+/g, "N")
  );
  return [
    ...[...problems, ...notes].filter((text, i, all) => all.indexOf(text) < i),
    ...problems.filter((_, i) =>
      shapes.some((other) => other.includes(`: ${shapes[i]}`))
    ),
  ];
}
