/** The player in a report: it shows the messages of a test in an animated picture of the network. */
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { traceOf } from "../runner/trace.ts";

/**
 * Where the player is: beside this module in the binary, and in `dist/` of a
 * checkout. `deno task compile` builds it from `playground/replay/`.
 */
const PLACES = ["./player.txt", "../../dist/player.txt"];
/** The largest number of messages in the player. */
const MAX_MESSAGES = 20_000;
/** The largest number of characters of these messages. */
const MAX_CHARACTERS = 10_000_000;
/** How long before the time to start at a recording begins at the latest, in µs. */
const BEFORE_US = 1_000_000;

/** Fills the player's page with the recording, and shows it. */
const SCRIPT = `(async () => {
  const read = (id) => {
    const text = atob(document.getElementById(id).textContent);
    const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0));
    const stream = new Blob([bytes]).stream();
    return new Response(stream.pipeThrough(new DecompressionStream("gzip"))).text();
  };
  const [page, recording] = await Promise.all([read("player-page"), read("recording")]);
  const frame = document.getElementById("player");
  frame.srcdoc = page.replace("START-MS", frame.dataset.startMs)
    .replace("RECORDING", () => recording);
})();`;

/**
 * The player as HTML.
 *
 * @param result The test's result.
 * @param nodeIds The nodes' ids.
 * @param startMs The time at which it starts.
 */
export function playerPart(
  { messages, messageCount, causedFaults }: TestResult,
  nodeIds: readonly string[],
  startMs: number,
): string {
  const page = readPlayer();
  if (messages.length === 0) return "<p>No messages were sent.</p>";
  if (page === undefined) {
    return "<p>The player is missing: build it by <code>deno task compile</code>.</p>";
  }
  const part = partOf(messages, startMs * 1000);
  const trace = traceOf(part, causedFaults);
  const recording = JSON.stringify({ nodes: nodeIds, trace, startMs })
    .replaceAll("<", "\\u003c"); // it becomes part of a script element
  const data = gzipSync(recording).toString("base64");
  const [from, to] = [part[0]!, part.at(-1)!]
    .map(({ sentUs }) => (sentUs / 1e6).toFixed(1));
  const leftOut = part.length < messageCount
    ? ` It contains ${part.length.toLocaleString("en")} of ${
      messageCount.toLocaleString("en")
    } messages, from ${from} to ${to} s; the others would make this page too large.`
    : "";
  return `<p>Press Play to watch all messages. Without latency, a message is shown for 40 ms.${leftOut}</p>
<iframe id="player" title="Player" data-start-ms="${startMs}"></iframe>
<script type="text/plain" id="player-page">${page}</script>
<script type="text/plain" id="recording">${data}</script>
<script>${SCRIPT}</script>`;
}

/** The player's page, compressed; `undefined` if it wasn't built. */
function readPlayer(): string | undefined {
  for (const place of PLACES) {
    try {
      return readFileSync(new URL(place, import.meta.url), "utf8");
    } catch {
      // It is at the next place, or it wasn't built.
    }
  }
  return undefined;
}

/** The messages that fit into a report, from shortly before a time. */
function partOf(
  messages: readonly SentMessage[],
  startUs: number,
): readonly SentMessage[] {
  const total = messages.reduce((sum, { line }) => sum + line.length, 0);
  if (messages.length <= MAX_MESSAGES && total <= MAX_CHARACTERS) {
    return messages;
  }
  const first = messages.findIndex(({ sentUs }) =>
    sentUs >= startUs - BEFORE_US
  );
  let characters = 0;
  return messages.slice(first, first + MAX_MESSAGES).filter(({ line }) => {
    characters += line.length;
    return characters <= MAX_CHARACTERS;
  });
}
