/** The player in a report: it shows the messages of a test in an animated picture of the network. */
import { gzipSync } from "node:zlib";
import { endsOf } from "../../diagnosis/selection.ts";
import { lookUpOperations } from "../../../testing/explain/messages/subject.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/explain/phrases.ts";
import { readAsset } from "../../process/assets.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import { type LogLine, logText } from "../../diagnosis/words/event_words.ts";
import type { Hide } from "./secrets.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { excerpt } from "../../../util/shorten.ts";

/** The largest number of messages in the player, and of log lines. */
const MAX_MESSAGES = 20_000;
/** The largest number of characters of these messages. */
const MAX_CHARACTERS = 10_000_000;
/** The lead of a shortened recording before its start time, in µs. */
const BEFORE_US = 1_000_000;
/** The level of compression. The default takes three times as long, and saves a fifth of the size. */
const LEVEL = 2;

/** Returns the player as HTML. It opens at the first marked message or operation. */
export function playerPart(
  result: TestResult,
  nodeIds: readonly string[],
  diagnosis: Diagnosis,
  logs: readonly LogLine[] = [],
  hide?: Hide,
): string {
  const { messages, messageCount, causedFaults } = result;
  if (messages.length === 0) return "<p>No messages were sent.</p>";
  const page = readPlayer();
  if (page === undefined) {
    return "<p>The player could not be built. In a clone, the first build needs access to an npm registry.</p>";
  }
  const { startMs, lanes } = focusOf(result, diagnosis);
  const part = partOf(messages, startMs * 1000);
  const recording = JSON.stringify({
    nodes: nodeIds,
    // The browser turns these into a trace, so that the test needn't wait for that.
    messages: part.map((
      { sentUs, arrivedUs, againUs, lost, src, dest, line },
    ) => (
      {
        sentUs,
        arrivedUs,
        againUs,
        lost,
        src,
        dest,
        line: hide ? hiddenIn(line, hide) : line,
      }
    )),
    faults: causedFaults,
    startMs,
    involved: lanes,
    logs: logsDuring(part, logs, part.length === messageCount).map((log) =>
      hide ? { ...log, text: hide(log.text) } : log
    ),
  })
    .replaceAll("<", "\\u003c"); // it becomes part of a script element
  const data = gzipSync(new TextEncoder().encode(recording), { level: LEVEL })
    .toString("base64");
  const [from, to] = [part[0]!, part.at(-1)!]
    .map(({ sentUs }) => (sentUs / 1e6).toFixed(1));
  const leftOut = part.length < messageCount
    ? ` The player has only those from ${from} to ${to} s; the others would make this page too large.`
    : "";
  const total = formatThousands(diagnosis.counts.internal);
  return `<p>The nodes exchanged ${total} messages with each other and with services.
Press Play to watch them, and the clients' requests and replies. Without latency, a message is shown for 40 ms.${leftOut}</p>
<iframe id="player" title="Player" data-start-ms="${startMs}"></iframe>
<script type="text/plain" id="player-page">${page}</script>
<script type="text/plain" id="recording">${data}</script>`;
}

/** Hides secrets in the strings and numbers of a message, so that it stays JSON. */
function hiddenIn(json: string, hide: Hide): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => {
    const text: string = token.startsWith('"') ? JSON.parse(token) : token;
    const hidden = hide(text);
    return hidden === text ? token : JSON.stringify(hidden);
  });
}

/** Returns the start of a failure, and the nodes, clients and services in it. */
export function focusOf(
  result: TestResult,
  { marks, operations }: Diagnosis,
): { startMs: number; lanes: string[] } {
  const table = tableOf(result);
  const marked = marks.map(({ m }) => table.at(m)!);
  const entries = lookUpOperations(result.history, operations);
  const [firstMs = (result.messages[0]?.sentUs ?? 0) / 1000] = [
    ...marked.map(({ sentMs }) => sentMs).filter((ms) => ms >= 0),
    ...entries.map(({ invokedAt }) => invokedAt),
  ].sort((a, b) => a - b);
  return {
    // A long test's last messages were not kept, so the failure may be after them.
    startMs: Math.min(firstMs, table.messages.at(-1)?.sentMs ?? Infinity),
    lanes: [
      ...new Set([...entries.map(({ node }) => node), ...endsOf(marked)]),
    ],
  };
}

/** Returns the first log lines in the time of some messages. */
function logsDuring(
  part: readonly SentMessage[],
  logs: readonly LogLine[],
  isWhole: boolean,
): Pick<LogLine, "atMs" | "node" | "text">[] {
  const [from, to] = [part[0]!.sentUs / 1000, part.at(-1)!.sentUs / 1000];
  return logs.filter(({ atMs }) => isWhole || from <= atMs && atMs <= to)
    .slice(0, MAX_MESSAGES).map(({ atMs, node, text }) => ({
      atMs,
      node,
      text: excerpt(logText(text), 0, MAX_QUOTED_LINE_LENGTH),
    }));
}

/** The page is read only once, as a checkout looks at all its sources to check that it is current. */
let playerPage: string | undefined;

/** Returns the player's compressed page. A report is still useful without it. */
function readPlayer(): string | undefined {
  try {
    return playerPage ??= readAsset("player.txt").toString();
  } catch (error) {
    console.error(`The report has no player: ${(error as Error).message}`);
    return undefined;
  }
}

/** The messages that fit into a report, from shortly before a time. */
function partOf(
  messages: readonly SentMessage[],
  startUs: number,
): readonly SentMessage[] {
  const allFit = messages.length <= MAX_MESSAGES &&
    messages.reduce((sum, { line }) => sum + line.length, 0) <= MAX_CHARACTERS;
  if (allFit) return messages;
  const first = messages.findIndex(({ sentUs }) =>
    sentUs >= startUs - BEFORE_US
  );
  let characters = 0;
  return messages.slice(first, first + MAX_MESSAGES).filter(({ line }) => {
    characters += line.length;
    return characters <= MAX_CHARACTERS;
  });
}
