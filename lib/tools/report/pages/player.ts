/** The player in a report: it shows the messages of a test in an animated picture of the network. */
import { gzipSync } from "node:zlib";
import { endsOf } from "../../diagnosis/selection.ts";
import { lookUpOperations } from "../../../testing/explain/messages/subject.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/explain/phrases.ts";
import { readAsset } from "../../process/assets.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { errorMessage } from "../../../util/describe_error.ts";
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
/** Matches a string or a number in JSON. */
const JSON_SCALAR = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Returns the player as HTML. It opens at the first marked message or operation. */
export function playerPart(
  result: TestResult,
  nodeIds: readonly string[],
  diagnosis: Diagnosis,
  logs: readonly LogLine[],
  hide: Hide | undefined,
): string {
  const { messages, messageCount, causedFaults } = result;
  if (messages.length === 0) return "<p>No messages were sent.</p>";
  const page = readPlayer();
  if (page === undefined) {
    return "<p>The player could not be built. In a clone, the first build needs access to an npm registry.</p>";
  }
  const { startMs, lanes } = focusOf(result, diagnosis);
  const kept = selectMessages(messages, startMs * 1000);
  const isWhole = kept.length === messageCount;
  const period = periodOf(kept);
  const keptLogs = logs.filter(({ atMs }) =>
    isWhole || period.fromUs / 1000 <= atMs && atMs <= period.untilUs / 1000
  );
  // The browser turns this into a trace, so that the test needn't wait for that.
  const data = compress({
    nodes: nodeIds,
    messages: kept.map((message) => recordMessage(message, hide)),
    faults: causedFaults,
    startMs,
    involved: lanes,
    logs: keptLogs.slice(0, MAX_MESSAGES).map((log) => recordLog(log, hide)),
  });
  const leftOut = isWhole ? "" : ` ${describeCut(period)}`;
  const total = formatThousands(diagnosis.counts.internal);
  return `<p>The nodes exchanged ${total} messages with each other and with services.
Press Play to watch them, and the clients' requests and replies. Without latency, a message is shown for 40 ms.${leftOut}</p>
<iframe id="player" title="Player" data-start-ms="${startMs}"></iframe>
<script type="text/plain" id="player-page">${page}</script>
<script type="text/plain" id="recording">${data}</script>`;
}

/** The times of the first and the last message in the player. */
interface Period {
  fromUs: number;
  untilUs: number;
}

/** The period is empty if not even one message fits. */
function periodOf(messages: readonly SentMessage[]): Period {
  return {
    fromUs: messages[0]?.sentUs ?? 0,
    untilUs: messages.at(-1)?.sentUs ?? 0,
  };
}

function describeCut({ fromUs, untilUs }: Period): string {
  const [from, to] = [fromUs, untilUs].map((us) => (us / 1e6).toFixed(1));
  return `The player has only those from ${from} to ${to} s; the others would make this page too large.`;
}

function recordMessage(message: SentMessage, hide: Hide | undefined): object {
  const { sentUs, arrivedUs, againUs, lost, src, dest } = message;
  const line = hide ? hideInJson(message.line, hide) : message.line;
  return { sentUs, arrivedUs, againUs, lost, src, dest, line };
}

function recordLog(
  { atMs, node, text }: LogLine,
  hide: Hide | undefined,
): object {
  const shown = excerpt(logText(text), 0, MAX_QUOTED_LINE_LENGTH);
  return { atMs, node, text: hide ? hide(shown) : shown };
}

/** Returns a recording as compressed JSON in Base64. */
function compress(recording: object): string {
  // The browser puts the JSON into a script element.
  const json = JSON.stringify(recording).replaceAll("<", "\\u003c");
  return gzipSync(new TextEncoder().encode(json), { level: LEVEL })
    .toString("base64");
}

/** Hides secrets in the strings and numbers of a message, so that it stays JSON. */
function hideInJson(json: string, hide: Hide): string {
  return json.replace(JSON_SCALAR, (token) => {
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
  const marked = marks.flatMap(({ m }) => table.at(m) ?? []);
  const entries = lookUpOperations(result.history, operations);
  const times = [
    ...marked.map(({ sentMs }) => sentMs).filter((ms) => ms >= 0),
    ...entries.map(({ invokedAt }) => invokedAt),
  ];
  const runStartMs = (result.messages[0]?.sentUs ?? 0) / 1000;
  const [firstMs = runStartMs] = times.sort((a, b) => a - b);
  return {
    // A long test's last messages were not kept, so the failure may be after them.
    startMs: Math.min(firstMs, table.messages.at(-1)?.sentMs ?? Infinity),
    lanes: [
      ...new Set([...entries.map(({ node }) => node), ...endsOf(marked)]),
    ],
  };
}

/** The page is read only once, as a checkout looks at all its sources to check that it is current. */
let playerPage: string | undefined;

/** Returns the player's compressed page. A report is still useful without it. */
function readPlayer(): string | undefined {
  try {
    return playerPage ??= readAsset("player.txt").toString();
  } catch (error) {
    console.error(`The report has no player: ${errorMessage(error)}`);
    return undefined;
  }
}

/** Returns the messages that fit into a report. If not all do, they begin shortly before a time. */
function selectMessages(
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
