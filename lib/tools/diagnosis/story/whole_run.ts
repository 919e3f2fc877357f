/** The timeline of a run: its faults, requests, messages and log lines, with repetition folded. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { type Silence, silencesOf } from "../analysis/silences.ts";
import { isSentDuring } from "../../../testing/explain/messages/timing.ts";
import {
  isLost,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import {
  formatBody,
  formatOperation,
  formatTimelineLine,
} from "../../../testing/explain/evidence_lines.ts";
import {
  formatPreciseSeconds,
  MAX_QUOTED_LINE_LENGTH,
} from "../../../testing/explain/phrases.ts";
import { waitText } from "../stacks/thread_switch.ts";
import { isSetUpClient } from "../../../testing/maelstrom/clients.ts";
import type { CausedFault } from "../../runner/nemesis.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import {
  contentText,
  fateOf,
  faultText,
  isTrouble,
  type LogLine,
  logText,
  plainText,
  rejectionText,
  sentText,
  verbOf,
} from "../words/event_words.ts";
import type { Examination, Logs } from "../examine.ts";
import { excerpt } from "../../../util/shorten.ts";

/** An event of a timeline. */
interface Step {
  atMs: number;
  /**
   * Breaks ties between steps with the same time. It is the number of messages
   * sent before this step.
   */
  order: number;
  text: string;
  /** The node that acted, or that got the request or the fault. */
  node?: string | undefined;
  /** The receiver of a message. */
  dest?: string;
  /**
   * One key for each level of folding. Steps with equal keys are folded
   * together: at level 0 exact repeats, at level 1 also those with other
   * values, and at level 2 also those at other nodes.
   */
  keys: readonly [string, string, string];
  /**
   * A group of up to this many steps isn't folded, because it can take two or
   * three identical lines to show a race.
   */
  alike: number;
  weight: number;
  /** The later steps that were folded into this one. */
  folded?: Step[];
}

/**
 * The importance of a step. The least important ones are dropped first if a
 * timeline is too long. Evidence is never folded, and related steps are folded
 * only if they repeat exactly.
 */
const EVIDENCE = 3;
const RELATED = 2;
const UNUSUAL = 1;
const PLAIN = 0;
/** Up to this many waits of a thread aren't folded. */
const MAX_WAITS = 6;
/**
 * The maximum number of lines to show from one burst of logging, such as a
 * stack trace.
 */
const MAX_BURST = 8;
const MAX_STEPS = 300;

/** Returns at most `most` lines about the events of a run, and one about those that it leaves out. */
export function wholeRunLines(
  run: Examination,
  { lines, echoes }: Logs,
  most: number = MAX_STEPS,
): string[] {
  const { result } = run;
  const own = lines.filter(({ isDump }) => !isDump);
  const logged = logSteps(own, result.history[0]?.invokedAt ?? -Infinity);
  const all = [
    ...result.causedFaults.map(faultStep),
    ...result.rejections.flatMap(rejectionStep),
    ...trafficSteps(run),
    ...silencesOf(result).map(silenceStep),
    ...switchSteps(result),
    ...logged,
  ].sort((a, b) => a.atMs - b.atMs || a.order - b.order);
  let steps = folded(all, 0);
  for (const level of [1, 2]) {
    if (steps.length > most) steps = folded(all, level);
  }
  const kept = new Set(
    steps.toSorted((a, b) => b.weight - a.weight).slice(0, most),
  );
  const repeats = [...kept].reduce(
    (sum, { folded = [] }) => sum + folded.length,
    0,
  );
  const cut = all.length - kept.size - repeats + result.messageCount -
    result.messages.length + own.length - logged.length;
  const leftOut = [
    ...repeats > 0 ? [plural(repeats, "similar line")] : [],
    ...cut > 0 ? [plural(cut, "other line")] : [],
    ...echoes > 0 ? [`${plural(echoes, "log line")} with only a message`] : [],
  ];
  return [
    ...steps.filter((step) => kept.has(step)).map(lineOf),
    ...leftOut.length === 0 ? [] : [
      `  Left out: ${
        joinWithAnd(leftOut)
      }. The report has the messages and logs.`,
    ],
  ];
}

/**
 * Folds each group of steps that have the same key at `level` into its first
 * step.
 */
function folded(steps: readonly Step[], level: number): Step[] {
  const levelOf = ({ weight }: Step) => weight === RELATED ? 0 : level;
  const keyOf = (step: Step) => step.keys[levelOf(step)]!;
  const groups = groupBy(
    steps.filter(({ weight }) => weight < EVIDENCE),
    keyOf,
  );
  return steps.flatMap((step) => {
    const group = step.weight < EVIDENCE ? groups.get(keyOf(step))! : [step];
    if (group.length <= step.alike) return step;
    return step === group[0] ? { ...step, folded: group.slice(1) } : [];
  });
}

function lineOf(step: Step): string {
  const { atMs, text, folded = [] } = step;
  const timeOf = (ms: number) => ms < 0 ? "set-up" : formatPreciseSeconds(ms);
  // Count folded steps separately if they involve other nodes or receivers, so
  // that the line doesn't attribute them to the nodes that it names.
  const kindOf = ({ node, dest }: Step) =>
    node !== step.node
      ? `${dest ? "by" : "at"} other nodes`
      : dest !== step.dest
      ? "to other receivers"
      : "more like this";
  const counts = [...new Set([step, ...folded].map(kindOf))].flatMap((kind) => {
    const steps = folded.filter((one) => kindOf(one) === kind);
    if (steps.length === 0) return [];
    const lastMs = steps.at(-1)!.atMs;
    const until = lastMs < 0 ? "" : `, until ${timeOf(lastMs)}`;
    return `${steps.length} ${kind}${until}`;
  });
  const more = counts.length === 0 ? "" : ` (${counts.join("; ")})`;
  return formatTimelineLine(atMs, plainText(text) + more, timeOf);
}

function faultStep({ fromUs, untilUs, nodes, scripted }: CausedFault): Step {
  const what = faultText(scripted!);
  const end = untilUs < Infinity ? untilUs / 1000 : scripted!.until;
  const text = `until ${formatPreciseSeconds(end)}, ${what}`;
  const { kind } = scripted!;
  const keys = [text, what, kind] as const;
  const weight = kind === "pause" ? UNUSUAL : RELATED;
  const [node] = nodes;
  return { atMs: fromUs / 1000, order: -1, text, node, keys, alike: 3, weight };
}

/** Returns a step that follows the messages of its time, and is folded only with its exact repeats. */
function remarkStep(atMs: number, text: string, weight: number): Step {
  const keys = [text, text, text] as const;
  return { atMs, order: Infinity, text, keys, alike: 1, weight };
}

function silenceStep({ node, fromMs, untilMs }: Silence): Step {
  const text = `until ${
    formatPreciseSeconds(untilMs)
  }, ${node} sent nothing, while other nodes kept sending`;
  return remarkStep(fromMs, text, RELATED);
}

function switchSteps({ threadSwitch }: TestResult): Step[] {
  if (!threadSwitch?.place) return [];
  const { unit, place: { node, frames, waits } } = threadSwitch;
  const what = waitText(unit, node, frames);
  return waits.map(({ fromMs, untilMs }) => ({
    atMs: fromMs,
    order: Infinity,
    text: `until ${formatPreciseSeconds(untilMs)}, ${what}`,
    keys: [what, what, what],
    alike: MAX_WAITS,
    weight: RELATED,
  }));
}

function rejectionStep({ atUs, nodes, line }: Rejection): Step[] {
  if (atUs === undefined) return [];
  return [remarkStep(atUs / 1000, rejectionText(nodes[0], line), EVIDENCE)];
}

/** Returns a step for each operation, and for each other message with its reply. */
function trafficSteps({ result, table, involved, marks }: Examination): Step[] {
  const ended = involved.filter(({ completedAt }) => completedAt < Infinity);
  const evidence = new Set(
    marks.filter(({ role }) => role !== "context").map(({ m }) =>
      table.at(m)!.request ?? m
    ),
  );
  const weightOf = (message: TracedMessage) => {
    const { m, lost, body, reply } = message;
    if (evidence.has(m)) return EVIDENCE;
    if (ended.some((entry) => isSentDuring(message, entry))) return RELATED;
    const { type } = table.at(reply)?.body ?? body;
    return lost || type === "error" ? UNUSUAL : PLAIN;
  };
  return table.messages.slice(result.setUp?.length).flatMap((message) => {
    const { m, src, dest, request } = message;
    const asked = table.operationOf(message);
    if (asked && request === undefined) {
      return operationStep(asked, message, involved.includes(asked));
    }
    const isSetUp = result.history.length > 0 &&
      (isSetUpClient(src) || isSetUpClient(dest));
    // A request's line already shows its first reply. That reply gets its own
    // line only if the client didn't accept it.
    const isCovered = table.at(request)?.reply === m &&
      (!asked || asked.status !== "info" || asked.code !== undefined);
    return isSetUp || isCovered
      ? []
      : messageStep(message, table.at(message.reply), weightOf(message));
  });
}

function operationStep(
  entry: HistoryEntry,
  message: TracedMessage,
  isInvolved: boolean,
): Step {
  const { node, request, result, error, status, final, probe } = entry;
  const fate = fateOf(message);
  const phase = final ? "final " : probe ? "probing " : "";
  const shape = `${phase}${request?.type} ${status} ${entry.code} ${fate}`;
  const values = formatBody({ type: shape, request, result, error });
  return {
    atMs: entry.invokedAt,
    order: message.m,
    node,
    text: phase + formatOperation(entry, formatPreciseSeconds) +
      (fate && `; request ${fate}`),
    keys: [`${node} ${values}`, `${node} ${shape}`, shape],
    alike: phase ? 1 : 3,
    weight: isInvolved ? EVIDENCE : phase ? PLAIN : UNUSUAL,
  };
}

function messageStep(
  message: TracedMessage,
  reply: TracedMessage | undefined,
  weight: number,
): Step {
  const { m, src, dest, body, sentMs } = message;
  const fate = fateOf(message);
  const answer = reply && isLost(reply) ? "lost reply" : "reply";
  const verb = verbOf(message);
  const text = `${sentText(message)}${fate && `, ${fate}`}${
    reply ? `, ${answer}: ${contentText(reply.body)}` : ""
  }`;
  const shape = `${verb} ${body.type} ${fate} ${answer} ${reply?.body.type} ${
    (reply?.body ?? body)["code"]
  }`;
  const keys = [text, `${src} ${dest} ${shape}`, shape] as const;
  const ends = { node: src, dest };
  return { atMs: sentMs, order: m, text, ...ends, keys, alike: 3, weight };
}

/** @param startMs The time of the first request. */
function logSteps(logs: readonly LogLine[], startMs: number): Step[] {
  let burst = 0;
  return logs.flatMap(({ atMs, node, text: whole, sent = 0 }, i) => {
    const before = logs[i - 1];
    const isInRow = before?.node === node && atMs - before.atMs < 0.5 &&
      sent === (before.sent ?? 0);
    burst = isInRow ? burst + 1 : 0;
    if (burst >= MAX_BURST) return [];
    const words = excerpt(logText(whole), 0, MAX_QUOTED_LINE_LENGTH);
    const text = `${node} logged: ${words}`;
    const shape = `log ${words.replace(/[[{].*[\]}]|\d+/g, "0")}`;
    const isSetUp = atMs < startMs && sent > 0 || atMs <= Math.min(0, startMs);
    return {
      atMs: isSetUp && atMs <= 0 ? -1 : atMs,
      order: sent - 0.5,
      text,
      node,
      keys: isSetUp ? [shape, shape, shape] : [text, `${node} ${shape}`, shape],
      alike: isSetUp ? 1 : 3,
      weight: isTrouble(words) ? UNUSUAL : PLAIN,
    };
  });
}
