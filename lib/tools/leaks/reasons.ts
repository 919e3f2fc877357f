/** Explains why a leak check has ended without a verdict. */
import { indentedTable } from "../util/columns.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { excerpt } from "../../testing/util/shorten.ts";
import { causeNotes } from "../diagnosis/notes.ts";
import { statementLines } from "../diagnosis/words/note.ts";
import { amount, counted, rounded } from "./amounts.ts";
import type { Effort, Flow, NoVerdict, Storm } from "./verdict.ts";

const MAX_FLOWS = 4;
const MAX_DIRECTIONS = 4;
const MAX_TYPE_LENGTH = 40;

const REASONS = {
  "interrupted": "interrupted",
  "out-of-time": "time ran out. For a longer run, raise --max-seconds",
  "too-large":
    "the run was ended to protect the machine, as memory, threads or files grew too fast to tell a leak from a long timeout",
  "too-few": "the program sent too little to tell",
  "like-data": "the growth can't be told from data",
  "no-probe":
    "in real time, Gyre can measure only programs in which a probe runs",
};

export function noVerdictHeadline(verdict: NoVerdict): string {
  return `No verdict: ${reasonText(verdict)}.`;
}

/** Returns the reason as a clause without a full stop. */
export function reasonText(verdict: NoVerdict): string {
  if (verdict.reason === "failed") return verdict.failure;
  if (verdict.reason === "no-probe" && verdict.probeFailure) {
    return `Gyre's probe failed, which is no fault of the node: ${verdict.probeFailure}`;
  }
  if (verdict.reason !== "storm") return REASONS[verdict.reason];
  const messages = counted(verdict.storm.messages, "message");
  return `the nodes sent ${messages} in one round, too many to measure`;
}

/**
 * Describes a storm (a round with too many messages to measure) by its cause
 * and its most frequent types of message.
 */
export function stormLines({ loses, flows, cause }: Storm): string[] {
  const network = loses
    ? "all messages between nodes were getting lost"
    : "the network was delivering all messages";
  const causeLines = cause ? statementLines(causeNotes(cause)) : [];
  return [
    ...causeLines,
    `At the end, ${network}. The last ones were:`,
    ...indentedTable(flows.slice(0, MAX_FLOWS).map(flowRow)),
  ];
}

function flowRow({ type, share, directions }: Flow): string[] {
  const names = directions.slice(0, MAX_DIRECTIONS)
    .map(({ src, dest }) => `${src} → ${dest}`);
  const rest = directions.length - names.length;
  if (rest > 0) names.push(counted(rest, "other direction"));
  // The node chooses the type, so shorten it and drop control characters.
  const quotedType = JSON.stringify(excerpt(type, 0, MAX_TYPE_LENGTH))
    .replace(/\p{Cc}/gu, " ");
  return [`${rounded(100 * share, 2)} %`, quotedType, joinWithAnd(names)];
}

/**
 * Lists what the nodes spent real time on, the largest item first. This is
 * measured only for runs in virtual time.
 */
export function effortLines(effort: Effort): string[] {
  const { ms, messages, bytes } = effort;
  const size = amount("bytes", bytes);
  const traffic = `${counted(messages, "message")}, with ${size}`;
  const items = [
    { ms: ms.start, text: "starting" },
    { ms: ms.timers, text: describeTimers(effort) },
    { ms: ms.messages, text: `input: the cluster passed ${traffic}` },
    { ms: ms.reports, text: "the reports of the probes" },
  ];
  const rows = items.sort((a, b) => b.ms - a.ms).flatMap((item) => {
    const seconds = Math.round(item.ms / 1000);
    return seconds > 0 ? [[`${seconds} s`, item.text]] : [];
  });
  if (rows.length === 0) return [];
  return ["The nodes spent their time on:", ...indentedTable(rows)];
}

function describeTimers({ wakeUps, nodeSeconds }: Effort): string {
  if (nodeSeconds === 0) return "timers";
  const rate = counted(Math.round(wakeUps / nodeSeconds), "time");
  return `timers: each node woke up ${rate} a second without input`;
}
