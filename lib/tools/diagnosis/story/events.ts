/** Selects the events of a failure's timeline: its marked messages, and the faults and log lines among them. */
import type { Examination } from "../examine.ts";
import type { Senders } from "../analysis/source_lines.ts";
import { isTrouble, type LogLine, logText } from "../words/event_words.ts";
import { isMistake } from "../../runner/logged_mistakes.ts";
import type { Aside, Story } from "./story.ts";
import { arrowsOf } from "./arrows.ts";
import { periodsOf } from "./periods.ts";
import { formatOperation } from "../../../testing/explain/evidence_lines.ts";
import {
  formatPreciseSeconds,
  MAX_QUOTED_LINE_LENGTH,
} from "../../../testing/explain/phrases.ts";
import { shorten } from "../../../util/shorten.ts";
import { REACTION_MS } from "../../../testing/explain/messages/timing.ts";

/** The largest number of log lines. */
const MAX_LOGS = 3;
/** Matches the line with which Gyre's and Maelstrom's libraries start a log. */
const STARTED = /^initialized as |Node \S+ initialized$/;

/** Matches a list of bytes. Maelstrom's library for Go logs a whole message like that when its handler fails. */
const BYTES = /(0x[\da-f]{1,2}, ){3,}0x[\da-f]{1,2}/g;
/** Matches the lines of a traceback in Python that only mention an error. */
const TRACEBACK = /^\s+raise |^During handling /;

export function eventsOf(
  run: Examination,
  senders: Senders | undefined,
  logs: readonly LogLine[],
): Pick<Story, "arrows" | "periods" | "asides"> {
  const { passed, stuck, limits } = run.summary;
  // A missed limit is shown by its figures.
  if (passed && !stuck || limits.some(({ met }) => !met)) {
    return { arrows: [], periods: [], asides: [] };
  }
  const arrows = arrowsOf(run, senders);
  const messages = arrows.map(({ m }) => run.table.at(m)!);
  return {
    arrows,
    periods: messages.length > 0 ? periodsOf(run.result, messages) : [],
    asides: [...unstoredOperations(run), ...relatedLogs(run, logs)],
  };
}

/** Shows the operations whose messages came too late in a long run to be kept. */
function unstoredOperations({ involved, table }: Examination): Aside[] {
  return involved.filter((entry) => !table.requestOf(entry)).map((entry) => (
    {
      atMs: entry.invokedAt,
      text: formatOperation(entry, formatPreciseSeconds),
    }
  ));
}

/**
 * Shows the first errors that a node logged while the first of the failure's operations failed.
 * In a shrunken run, any error may matter, and so may the other lines if they are few.
 */
function relatedLogs(
  { result: { isShort }, involved, table }: Examination,
  logs: readonly LogLine[],
): Aside[] {
  const failed = involved.find(({ status }) => status !== "ok");
  const reply = failed && table.replyTo(failed);
  // After an indefinite error, an operation never completes.
  const endMs = Math.min(
    failed?.completedAt ?? 0,
    (reply?.sentMs ?? Infinity) + REACTION_MS,
  );
  const isRelated = ({ atMs, node }: LogLine) =>
    isShort ||
    failed?.node === node && failed.invokedAt <= atMs && atMs <= endMs;
  const own = logs.filter((line) =>
    !line.isDump && isRelated(line) && !STARTED.test(line.text) &&
    !isMistake(line.text) // a note has it
  );
  const shown = isShort && own.length <= MAX_LOGS
    ? own
    : own.filter(({ text }) => isTrouble(text) && !TRACEBACK.test(text)).slice(
      0,
      MAX_LOGS,
    );
  return shown.map(({ atMs, node, text, sent }) => {
    const readable = logText(text).trim().replace(BYTES, "…");
    return {
      atMs,
      sent,
      text: `${node} logged: ${shorten(readable, MAX_QUOTED_LINE_LENGTH)}`,
    };
  });
}
