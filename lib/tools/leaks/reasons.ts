/** The reasons why a run has no verdict, and the facts behind them. */
import { causeNotes } from "../diagnosis/notes.ts";
import { statementLines } from "../diagnosis/words/note.ts";
import { indentedTable } from "../../util/columns.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { amount, counted, rounded } from "./amounts.ts";
import type { Effort, Flow, NoVerdict, Storm } from "./verdict.ts";
import { excerpt } from "../../util/shorten.ts";

const MAX_FLOWS = 4;
const MAX_DIRECTIONS = 4;
const MAX_TYPE = 40;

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

export function reasonText(verdict: NoVerdict): string {
  if (verdict.reason === "failed") return verdict.failure;
  if (verdict.reason === "no-probe" && verdict.probeFailure) {
    return `Gyre's probe failed, which is no fault of the node: ${verdict.probeFailure}`;
  }
  if (verdict.reason !== "storm") return REASONS[verdict.reason];
  const messages = counted(verdict.storm.messages, "message");
  return `the nodes sent ${messages} in one round, too many to measure`;
}

export function stormLines({ loses, flows, cause }: Storm): string[] {
  const network = loses
    ? "all messages between nodes were getting lost"
    : "the network was delivering all messages";
  return [
    ...cause ? statementLines(causeNotes(cause)) : [],
    `At the end, ${network}. The last ones were:`,
    ...indentedTable(flows.slice(0, MAX_FLOWS).map(flowRow)),
  ];
}

function flowRow({ type, share, directions }: Flow): string[] {
  const rest = directions.length - MAX_DIRECTIONS;
  return [
    `${rounded(100 * share, 2)} %`,
    JSON.stringify(excerpt(type, 0, MAX_TYPE)).replace(/\p{Cc}/gu, " "),
    joinWithAnd([
      ...directions.slice(0, MAX_DIRECTIONS)
        .map(({ src, dest }) => `${src} → ${dest}`),
      ...rest > 0 ? [counted(rest, "other direction")] : [],
    ]),
  ];
}

/**
 * Lists what the nodes spent real time on, the largest item first. This is
 * measured only for runs in virtual time.
 */
export function effortLines(effort: Effort): string[] {
  const { ms, wakeUps, nodeSeconds, messages, bytes } = effort;
  const rate = counted(Math.round(wakeUps / nodeSeconds), "time");
  const parts: [number, string][] = [
    [ms.start, "starting"],
    [
      ms.timers,
      nodeSeconds > 0
        ? `timers: each node woke up ${rate} a second without input`
        : "timers",
    ],
    [
      ms.messages,
      `input: the cluster passed ${counted(messages, "message")}, with ${
        amount("bytes", bytes)
      }`,
    ],
    [ms.reports, "the reports of the probes"],
  ];
  const rows = parts.sort(([x], [y]) => y - x)
    .filter(([ms]) => Math.round(ms / 1000) > 0)
    .map(([ms, text]) => [`${Math.round(ms / 1000)} s`, text]);
  return rows.length > 0
    ? ["The nodes spent their time on:", ...indentedTable(rows)]
    : [];
}
