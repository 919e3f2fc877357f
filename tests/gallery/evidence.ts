/** The evidence is true, no problem is printed twice, and advice fits the node's language. */
import { extname } from "node:path";
import {
  falseClaims,
  hasClient,
  isRounded,
  type StoredMessage,
  type StoredRun,
  wordsOf,
} from "./stored_run.ts";

/** The gallery's nodes put a set's values into these fields, and into no others. */
const VALUE_FIELDS = ["message", "element", "values"];
/** The words that belong to one language, by the extensions of its files. */
const LANGUAGES: Record<string, RegExp> = {
  ".go": /\bGo\b|goroutine|SyncRPC|fmt\.\w+/g,
  ".py": /Python|asyncio|flush=True|sys\.std\w+/g,
  ".rs": /\bRust\b|tokio|println!/g,
  ".cjs .ts": /JavaScript|Node\.js|console\.\w+/g,
};
/** Stored times are rounded to this many ms. */
const PRECISION_MS = 0.001;

export function falseEvidence(run: StoredRun): string[] {
  const extension = extname(run.results.program);
  return [
    ...falseMarks(run),
    ...falseSentences(run),
    ...falseRows(run),
    ...repetitions(run).map((text) => `printed twice: ${text}`),
    ...Object.entries(LANGUAGES)
      .filter(([extensions]) => !extensions.split(" ").includes(extension))
      .flatMap(([, words]) => run.printed.match(words) ?? [])
      .map((word) => `advice for another language: ${word}`),
  ];
}

function carries({ body }: StoredMessage, value: unknown): boolean {
  return VALUE_FIELDS.flatMap((name) => body[name]).includes(value);
}

function isCopy(a: StoredMessage, b: StoredMessage): boolean {
  const textOf = ({ src, dest, body }: StoredMessage) =>
    JSON.stringify([src, dest, { ...body, msg_id: undefined }]);
  return textOf(a) === textOf(b);
}

/** Whether an operation was the only open request of a call's node, and no idle node has sent that type. */
function isCertain(
  call: StoredMessage,
  operation: number,
  messages: readonly StoredMessage[],
): boolean {
  let open: StoredMessage[] = [];
  for (const message of messages) {
    const { src, dest, body, arrived } = message;
    if (body.in_reply_to) {
      open = open.filter((one) =>
        one.dest !== src || one.src !== dest ||
        one.body.msg_id !== body.in_reply_to
      );
      continue;
    }
    if (body.type === call.body.type && !hasClient(message)) {
      const [request, other] = open.filter((one) => one.dest === src);
      if (request === undefined) return false;
      if (message === call && (other || request.op !== operation)) return false;
    }
    if (body.msg_id && arrived.length > 0) open.push(message);
  }
  return true;
}

function falseMarks(
  { results: { diagnosis, lines }, messages, history }: StoredRun,
): string[] {
  const quoted = lines?.fromOtherRun === "all" ? [] : lines?.sent ?? [];
  return [...diagnosis.marks, ...quoted].flatMap(({ m, role, operation }) => {
    if (m === undefined) return [];
    const message = messages.find((one) => one.m === m);
    if (message === undefined) return `message ${m} doesn't exist`;
    const { t, src, dest, lost, arrived } = message;
    const entry = history.find(({ index }) => index === operation);
    const faults = {
      "is not marked in the diagnosis": !diagnosis.marks.some((one) =>
        one.m === m
      ),
      "was not lost": (role === "lost" || role === "missed") && !lost,
      "arrived later": role === "missed" &&
        messages.some((one) =>
          one.m > m && one.arrived.length > 0 && isCopy(one, message)
        ) && !diagnosis.notes.some(({ text }) => /the missing \d/.test(text)),
      "never arrived": role === "carrier" && arrived.length === 0,
      "lacks the value": (role === "lost" || role === "carrier") &&
        !carries(message, diagnosis.values[0]),
      [`is outside operation ${operation}`]: entry &&
        (t < entry.invokedAt - PRECISION_MS ||
          t > entry.completedAt + PRECISION_MS),
      [`may not belong to operation ${operation}`]: entry &&
        !hasClient(message) && !isCertain(message, entry.index, messages),
      [`is not at the node of operation ${operation}`]: entry &&
        src !== entry.node && dest !== entry.node,
    };
    return Object.keys(faults).filter((text) => faults[text]).map((text) =>
      `message ${m} (${role}) ${text}`
    );
  });
}

/** The timeline and the report's diagram show exactly the marked messages. */
function falseRows({ results, messages, printed, page }: StoredRun): string[] {
  const rows = [
    ...printed.matchAll(/^ {2}[ >?] .{6,9} (\S+) → (\S+) +(\S+?):?(?: |$)/gm),
  ]
    .map(([, ...row]) => row.join(" "));
  if (rows.length === 0) return [];
  const wide = printed.match(
    /^ {2}[ >?] .{6,9} \S+ → .*|^ {2}[ >] +\d+ \|.*/gm,
  )!
    .filter(({ length }) => length > 100);
  const marked = results.diagnosis.marks.map(({ m }) => m).sort((a, b) =>
    a - b
  );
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

function falseSentences(run: StoredRun): string[] {
  const { messages, history } = run;
  const to = (node: string, value: string) =>
    messages.filter((one) => one.dest === node && carries(one, +value));
  const between = (src: string, type: string, dest: string) =>
    messages.filter((one) =>
      one.src === src && one.dest === dest && one.body.type === type
    );
  const claims: [RegExp, (...parts: string[]) => boolean][] = [
    [/(n\d+) got # from (\w+)(?: at # s)?/, (node, value, src, seconds) => {
      const ms = Math.min(...to(node, value).flatMap(({ arrived }) => arrived));
      return to(node, value).some((one) =>
        one.src === src && one.arrived[0] === ms
      ) && (!seconds || isRounded(seconds, ms / 1000));
    }],
    [
      /(\w+) sent the value # to (\w+), but that message was lost/,
      (src, value, dest) =>
        to(dest, value).some((one) => one.src === src && one.lost),
    ],
    [
      /the value # to (\w+), but that message was lost in a partition\. No node tried again\./,
      (value, dest) => to(dest, value).length === 1,
    ],
    [
      /got #, but no message with it was sent to (n\d+)/,
      (value, node) => to(node, value).length === 0,
    ],
    [
      /(?<!-)# s {2}(\S+) sent (?!it )(\w+) (?:\{.*\} )?to ([\w-]+)/,
      (seconds, src, type, dest) =>
        between(src, type, dest).some(({ t, arrived }) =>
          [t, ...arrived].some((ms) => isRounded(seconds, ms / 1000))
        ),
    ],
    [
      /Seen: # "(\w+)" messages to (\w+) were lost/,
      (count, type, dest) =>
        +count <=
          messages.filter((one) =>
            one.dest === dest && one.body.type === type && one.lost
          ).length,
    ],
    [
      /(\w+) sent nothing to any node or service/,
      (node) => messages.every((one) => one.src !== node || hasClient(one)),
    ],
    [
      /(\w+) answered other requests, but none of its # "(\w+)" requests/,
      (node, count, type) => {
        const own = history.filter((one) => one.node === node);
        const alike = own.filter(({ request }) => request?.type === type);
        return alike.length === +count &&
          alike.every((one) => one.unanswered) &&
          own.some((one) => !one.unanswered);
      },
    ],
    [
      /read_ok value # +← only # had been added/,
      (result, most) =>
        history.some((read) =>
          read.result === +result &&
          +most ===
            history.filter(({ f, invokedAt }) =>
              f === "add" && invokedAt <= read.completedAt
            ).reduce((sum, { value }) => sum + Number(value), 0)
        ),
    ],
    [
      /"(\w+)" from (\S+) to (\S+) during operation #/,
      (type, src, dest, index) => {
        const { invokedAt, completedAt } = history.find((one) =>
          one.index === +index
        )!;
        return between(src, type, dest).some(({ t }) =>
          invokedAt - PRECISION_MS <= t && t <= completedAt + PRECISION_MS
        );
      },
    ],
  ];
  const words = wordsOf(run);
  return claims.flatMap((claim) => falseClaims(words, ...claim));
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
