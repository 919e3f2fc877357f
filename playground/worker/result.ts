/** Describes failed checks for learners. */
import { describeCauseInPhrases } from "../../lib/testing/explain/causes/rules.ts";
import { formatValue, say } from "../../lib/testing/explain/phrases.ts";
import type {
  Cause,
  Facts,
  HistoryEntry,
  Violation,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { Broken } from "../frame.ts";
import type { Linked } from "../linked.ts";
import { adviceOn } from "./advice.ts";

/** A finding or a violation. */
export type Problem = Facts & { check: string; text: string };

/** The meanings of failed checks, by their names. */
const MEANINGS: Readonly<Record<string, string>> = {
  linearizable: "The answers contradict each other",
  counter: "Wrong count",
  set: "Wrong values",
  "unique-ids": "Duplicate id",
  echo: "Wrong echo",
  succeeded: "No request succeeded",
  offsets: "Two messages have the same offset",
  duplicates: "A message is there twice",
  unsent: "A message that nobody sent",
  order: "Messages are in the wrong order",
  skipped: "A message was skipped",
  lost: "A message was lost",
  committed: "Wrong committed offset",
  agreement: "The nodes disagree",
  "incompatible-order": "The nodes disagree about the order",
  "own-writes": "A client doesn’t see its own write",
  monotonic: "A client got an older value than before",
  unwritten: "A value that nobody wrote",
  internal: "A transaction contradicts itself",
  "lost-update":
    "Two transactions overwrote the same value: one update is lost",
  G1a: "A transaction read a value that was never committed",
  G1b: "A transaction read a value that was only there in between",
};

/** Returns the title of a problem, and a short example if it has one. */
export function titleOf(
  problem: Problem,
  history: readonly HistoryEntry[],
): [title: string, example?: string] {
  const {
    check,
    kind,
    text,
    type,
    nodes: [node, ...others] = [],
    keys = [],
    values = [],
  } = problem;
  const [value] = values;
  const entry = operationOf(problem, history);
  const meaning = MEANINGS[check] ?? text;
  switch (kind) {
    case "not-linearizable":
      if (entry?.status !== "ok") return [meaning];
      if (entry.f === "cas") {
        return [
          "Wrong cas",
          `key ${formatValue(keys[0])} was changed from ${
            formatValue(value)
          }, but its value was another one`,
        ];
      }
      return value === null ||
          values.slice(1).some((one) => formatValue(one) === formatValue(value))
        ? [
          "Stale read",
          `a client got an old value of key ${formatValue(keys[0])}`,
        ]
        : [
          "Wrong read",
          `a client got ${formatValue(value)} from key ${
            formatValue(keys[0])
          }, which no client had written`,
        ];
    case "no-progress":
      if (entry?.code !== undefined) {
        return [`${node} answers with errors`, `error ${entry.error}`];
      }
      if (entry?.unanswered === "empty-handler") {
        return [`The handler of "${entry.request!.type}" returned nothing`];
      }
      return [
        `${node} doesn’t answer ${
          others.length === 0
            ? "requests"
            : `while ${joinWithAnd(others)} ${
              others.length === 1 ? "is" : "are"
            } out of reach`
        }`,
      ];
    case "unknown-receiver":
      return [
        `${node} sent a message to ${formatValue(value)}, which doesn’t exist`,
      ];
    case "unsupported":
      return [
        `${node} has no handler for "${type}"`,
        `add node.on("${type}", () => ({}))`,
      ];
    case "malformed-reply":
      return [
        `${node}'s reply to "${type}" is malformed`,
        keys.length > 0
          ? `'${keys[0]}' is missing or undefined`
          : problem.detail!,
      ];
    case "repeated-reply":
      return [`${node} replied to "${type}" more than once`];
    case "cycle":
      return ["Transactions were mixed", "no order explains their results"];
  }
  if (check === "counter" && kind && values.length > 0) {
    return [meaning, `${node} returned ${formatValue(value)}`];
  }
  if (check === "unique-ids" && kind === "duplicate") {
    return [meaning, `${formatValue(value)} was handed out twice`];
  }
  if (check !== "set") return [meaning];
  if (kind === "missing-values") {
    return [
      "Lost values",
      `${node}, for example, lacks ${values.length} of the confirmed ones`,
    ];
  }
  if (kind === "disagreement") return ["The nodes end with different values"];
  return [kind === "duplicate" ? "A value is there twice" : meaning];
}

/**
 * Describes a violation.
 *
 * @param warning The first warning in the log. It is shown if no cause is known.
 */
export function brokenOf(
  violation: Violation,
  history: readonly HistoryEntry[],
  causes: readonly Cause[] = [],
  warning?: string,
): Broken {
  const { check, event, atMs, nodes = [] } = violation;
  const words = titleOf(violation, history);
  const said = words.join(": ");
  const seenMs = outageOf(violation, history);
  const sentences = causes.length === 0
    ? [detailsOf(violation, history, seenMs)]
    : explanationOf(violation, causes);
  if (warning && causes.every(({ kind }) => kind === "operations")) {
    sentences.push([`The log warns: ${warning}`]);
  }
  const details = sentences.filter(([first]) =>
    first !== undefined && first !== said
  )
    .flatMap((sentence, i) => i === 0 ? sentence : [". ", ...sentence]);
  const title = check === "counter" ? words[0] : said; // its text repeats the example
  return { check, said, title, details, event, atMs, seenMs, nodes };
}

/** Returns the sentences about the first cause. A conflict on a register says more than its cause in a store. */
function explanationOf(
  { text }: Problem,
  causes: readonly Cause[],
): Linked[][] {
  const cause =
    causes.find(({ kind }) => kind === "conflict" || kind === "same-id") ??
      causes[0]!;
  // The text names final operations by their nodes, not by their numbers.
  if (
    cause.kind === "operations" && cause.operations!.every(({ final }) => final)
  ) return [[text]];
  const repeatsText = "value" in cause || cause.kind === "conflict" ||
    cause.kind === "same-id";
  return [
    repeatsText ? [] : [text],
    describeCauseInPhrases(cause),
    adviceOn(cause),
  ];
}

/** Returns the details of a violation that its facts explain. */
function detailsOf(
  problem: Problem,
  history: readonly HistoryEntry[],
  seenMs: number | undefined,
): Linked[] {
  const { kind, text, nodes: [node, ...away] = [], values, period } = problem;
  if (seenMs !== undefined) {
    return say`${joinWithAnd(away)} ${
      away.length === 1 ? "was" : "were"
    } out of reach from ${period!.fromMs} to ${
      period!.untilMs
    } ms, and ${node!} kept clients waiting, such as at ${{
      atMs: seenMs,
    }}. Does a handler wait for all other nodes? Reply without those that don't answer, and retry in the background`;
  }
  if (kind === "unknown-receiver") {
    return [
      /^\d+$/.test(`${values![0]}`)
        ? "The ids in node.nodeIds are n0, n1 and so on. “for…in” gives their indexes: use “for…of”."
        : "The ids of the nodes are in node.nodeIds. The stores are lin-kv, seq-kv and lww-kv.",
    ];
  }
  if (kind === "malformed-reply") return [];
  const entry = operationOf(problem, history);
  const isMissing = kind === "no-progress" &&
    entry?.code === ErrorCode.keyDoesNotExist;
  return entry === undefined || entry.final
    ? [text]
    : say`${text}. ${
      isMissing
        ? "kv.readOr(key, 0) returns 0 for a missing key"
        : say`Operation ${entry.index} began at ${{ atMs: entry.invokedAt }}`
    }`;
}

/** Returns the middle of the time in which a silent node couldn't reach others, unless its silence has another reason. */
function outageOf(
  problem: Problem,
  history: readonly HistoryEntry[],
): number | undefined {
  const { period } = problem;
  if (period === undefined) return undefined;
  const { unanswered, code = ErrorCode.timeout } =
    operationOf(problem, history) ?? {};
  const isRelated = unanswered !== "empty-handler" &&
    (code === ErrorCode.timeout || code === ErrorCode.temporarilyUnavailable);
  return isRelated
    ? Math.round((period.fromMs + period.untilMs) / 2)
    : undefined;
}

function operationOf(
  { operations }: Problem,
  history: readonly HistoryEntry[],
): HistoryEntry | undefined {
  return operations && history.findLast(({ index }) => index === operations[0]);
}
