/** Selects the events of a failure's timeline: its marked messages, and the faults and log lines among them. */
import { formatOperation } from "../../../testing/causes/evidence_lines.ts";
import { REACTION_MS } from "../../../testing/causes/messages/timing.ts";
import {
  formatPreciseSeconds,
  MAX_QUOTED_LINE_LENGTH,
} from "../../../testing/causes/phrases.ts";
import { traitsOf } from "../../../testing/checkers/traits.ts";
import { isNonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import { shorten } from "../../../testing/util/shorten.ts";
import { isMistake } from "../../runner/logged_mistakes.ts";
import type { Senders } from "../analysis/source_lines.ts";
import { countUnshown } from "../contradiction.ts";
import type { Examination } from "../examine.ts";
import { messageAt } from "../message_at.ts";
import { isTrouble, type LogLine, logText } from "../words/log_lines.ts";
import { createArrows } from "./arrows.ts";
import { selectPeriods } from "./periods.ts";
import type { Aside, Story } from "./story.ts";

/** The largest number of log lines. */
const MAX_LOGS = 3;
/** Matches the line with which Gyre's and Maelstrom's libraries start a log. */
const STARTED = /^initialized as |Node \S+ initialized$/;

/** Matches a list of bytes. Maelstrom's library for Go logs a whole message like that when its handler fails. */
const BYTES = /(0x[\da-f]{1,2}, ){3,}0x[\da-f]{1,2}/g;
/** Matches the lines of a traceback in Python that only mention an error. */
const TRACEBACK = /^\s+raise |^During handling /;

/**
 * Returns the events of a run's timeline. A plain pass has none. Nor does a run
 * that has missed a limit, because its figures show that.
 */
export function selectEvents(
  run: Examination,
  senders: Senders | undefined,
  logs: readonly LogLine[],
): Pick<Story, "arrows" | "periods" | "asides"> {
  const { passed, stuck, limits } = run.summary;
  const isPlainPass = passed && !stuck;
  const missesLimit = limits.some(({ met }) => !met);
  if (isPlainPass || missesLimit) {
    return { arrows: [], periods: [], asides: [] };
  }
  const arrows = createArrows(run, senders);
  const messages = arrows.map(({ m }) => messageAt(run.table, m));
  return {
    arrows,
    periods: isNonEmpty(messages) ? selectPeriods(run.result, messages) : [],
    asides: [
      ...unshownOperations(run),
      ...unstoredOperations(run),
      ...relatedLogs(run, logs),
    ],
  };
}

/** Warns that the shown operations are only a part of those that may matter. */
function unshownOperations(
  { problem, operations, table }: Examination,
): Aside[] {
  const count = countUnshown(problem, table);
  if (count === 0 || operations.length === 0) return [];
  const atMs = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const subject = traitsOf(problem).isContradiction
    ? "the contradiction needs"
    : "the check names";
  const text = `${subject} ${plural(count, "more operation")}, not shown`;
  return [{ atMs, sent: 0, text }];
}

/** Shows the operations whose messages came too late in a long run to be kept. */
function unstoredOperations({ involved, table }: Examination): Aside[] {
  const unstored = involved.filter((entry) => !table.requestOf(entry));
  return unstored.map((entry) => ({
    atMs: entry.invokedAt,
    text: formatOperation(entry, formatPreciseSeconds),
  }));
}

/**
 * Selects the log lines of a timeline: the first errors that a node logged
 * while it failed an operation. In a short run from a search, errors from any
 * time count, and a log of only a few lines is shown whole.
 */
function relatedLogs(run: Examination, logs: readonly LogLine[]): Aside[] {
  const { isShort } = run.result;
  const inPeriod = isShort ? logs : logsDuringFailure(run, logs);
  const candidates = inPeriod.filter(isInformative);
  if (isShort && candidates.length <= MAX_LOGS) return candidates.map(toAside);
  return candidates
    .filter(({ text }) => isTrouble(text) && !TRACEBACK.test(text))
    .slice(0, MAX_LOGS)
    .map(toAside);
}

/** Returns the lines that a node logged during the first involved operation that didn't succeed. */
function logsDuringFailure(
  { involved, table }: Examination,
  logs: readonly LogLine[],
): LogLine[] {
  const failed = involved.find(({ status }) => status !== "ok");
  if (failed === undefined) return [];
  // After an indefinite error, an operation never completes.
  const repliedMs = table.replyTo(failed)?.sentMs ?? Infinity;
  const endMs = Math.min(failed.completedAt, repliedMs + REACTION_MS);
  return logs.filter(({ node, atMs }) =>
    node === failed.node && failed.invokedAt <= atMs && atMs <= endMs
  );
}

/**
 * Whether a log line belongs in a timeline. A node's start is no news, and stack
 * dumps and the library's warnings are shown in notes instead.
 */
function isInformative({ isDump, text }: LogLine): boolean {
  return !isDump && !STARTED.test(text) && !isMistake(text);
}

function toAside({ atMs, node, text, sent }: LogLine): Aside {
  const readable = logText(text).trim().replace(BYTES, "…");
  const excerpt = shorten(readable, MAX_QUOTED_LINE_LENGTH);
  return { atMs, sent, text: `${node} logged: ${excerpt}` };
}
