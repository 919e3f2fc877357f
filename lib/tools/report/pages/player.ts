/**
 * Embeds the player in a report. The player replays the messages of a test as
 * an animation of the network.
 */
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import type { Hider } from "../../../testing/util/secrets.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { listParticipants } from "../../diagnosis/selection.ts";
import type { LogLine } from "../../diagnosis/words/log_lines.ts";
import { readAsset } from "../../process/assets.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { findBlamed } from "./blamed.ts";
import {
  compressRecording,
  hideInRecording,
  record,
  type TimeRange,
} from "./recording.ts";

/** Returns the player as HTML. It opens at the first marked message or operation. */
export function playerPart(
  result: TestResult,
  nodeIds: readonly string[],
  diagnosis: Diagnosis,
  logs: readonly LogLine[],
  hider: Hider | undefined,
): string {
  if (result.messages.length === 0) return "<p>No messages were sent.</p>";
  const page = loadPlayerOrWarn();
  if (page === undefined) {
    return "<p>The player could not be built. In a clone, the first build needs access to an npm registry.</p>";
  }
  const { startMs, lanes } = focusOf(result, diagnosis);
  const blamed = findBlamed(result, diagnosis);
  const recording = hideInRecording(
    record(result, logs, startMs, blamed),
    hider,
  );
  // The browser turns this into a trace, so that the test needn't wait for that.
  const data = compressRecording({
    nodes: nodeIds,
    messages: recording.messages,
    faults: result.causedFaults,
    startMs,
    involved: lanes,
    logs: recording.logs,
  });
  const leftOut = recording.range
    ? ` ${describeCut(recording.range, blamed.size > 0)}`
    : "";
  const total = formatThousands(diagnosis.counts.internal);
  return `<p>The nodes exchanged ${total} messages with each other and with services.
Press Play to watch them, and the clients' requests and replies. Even the fastest message is shown for 40 ms.${leftOut}</p>
<iframe id="player" title="Player" data-start-ms="${startMs}"></iframe>
<script type="text/plain" id="player-page">${page}</script>
<script type="text/plain" id="recording">${data}</script>`;
}

function describeCut(
  { fromUs, untilUs }: TimeRange,
  hasBlamed: boolean,
): string {
  const [from, to] = [fromUs, untilUs].map((us) => (us / 1e6).toFixed(1));
  const extra = hasBlamed ? ", and those of the failure" : "";
  return `The player has only those from ${from} to ${to} s${extra}; the others would make this page too large.`;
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
  const lastKeptMs = table.messages.at(-1)?.sentMs ?? Infinity;
  return {
    // A long test's last messages were not kept, so the failure may be after them.
    startMs: Math.min(firstMs, lastKeptMs),
    lanes: [
      ...new Set([
        ...entries.map(({ node }) => node),
        ...listParticipants(marked),
      ]),
    ],
  };
}

/**
 * The cached page of the player. Reading it is slow in a checkout, which first
 * checks that none of its sources has changed.
 */
let playerPage: string | undefined;

/**
 * Returns the player's compressed page. If that can't be built, it prints a
 * warning and returns `undefined`, because a report is still useful without a
 * player.
 */
function loadPlayerOrWarn(): string | undefined {
  try {
    playerPage ??= readAsset("player.txt").toString();
    return playerPage;
  } catch (error) {
    console.error(`The report has no player: ${errorMessage(error)}`);
    return undefined;
  }
}
