/** Explains a violation to learners. */
import { describeCauseInPhrases } from "../../lib/testing/causes/rules/rules.ts";
import { say } from "../../lib/testing/causes/phrases.ts";
import type {
  Cause,
  HistoryEntry,
  Violation,
} from "../../lib/testing/sim/mod.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { isNonEmpty, type NonEmpty } from "../../lib/util/non_empty.ts";
import type { Broken } from "../frame.ts";
import type { Linked } from "../linked.ts";
import { adviceOn } from "./advice.ts";
import {
  createHeadline,
  findOperation,
  type Problem,
  summarizeProblem,
} from "./headline.ts";

/** The text and links of a sentence, without its full stop. It may be empty. */
type Sentence = Linked[];

/** A period in which a node kept clients waiting, because it couldn't reach others. */
interface Outage {
  fromMs: number;
  untilMs: number;
  middleMs: number;
}

/**
 * Describes a violation.
 *
 * @param warning The first warning in the log. It is shown if no cause is known.
 */
export function describeViolation(
  violation: Violation,
  history: readonly HistoryEntry[],
  causes: readonly Cause[] = [],
  warning?: string,
): Broken {
  const { check, event, atMs, nodes = [] } = violation;
  const operation = findOperation(violation, history);
  const outage = findOutage(violation, operation);
  const sentences = isNonEmpty(causes)
    ? explainByCauses(violation, causes)
    : [explainByFacts(violation, operation, outage)];
  // A cause of the kind "operations" only lists them, and explains nothing.
  const isUnexplained = causes.every(({ kind }) => kind === "operations");
  if (warning && isUnexplained) {
    sentences.push([`The log warns: ${warning}`]);
  }
  const said = summarizeProblem(violation, history);
  const addsToSummary = ([start]: Sentence) =>
    start !== undefined && start !== said;
  const details = joinSentences(sentences.filter(addsToSummary));
  // For a counter, the details already contain the example, so leave it out of
  // the title.
  const title = check === "counter"
    ? createHeadline(violation, history).title
    : said;
  const seenMs = outage?.middleMs;
  return { check, said, title, details, event, atMs, seenMs, nodes };
}

function joinSentences(sentences: readonly Sentence[]): Linked[] {
  return sentences.flatMap((sentence, index) =>
    index === 0 ? sentence : [". ", ...sentence]
  );
}

/**
 * Whether a cause is about the clients' own operations. Such a cause explains
 * more than one that lies in a key-value service.
 */
function isAboutAnswers({ kind }: Cause): boolean {
  return kind === "conflict" || kind === "same-id";
}

/** Returns the sentences about the most telling cause. */
function explainByCauses(
  { text }: Problem,
  causes: Readonly<NonEmpty<Cause>>,
): Sentence[] {
  const cause = causes.find(isAboutAnswers) ?? causes[0];
  // Prefer the check's own text, which names the final reads by their nodes
  // rather than by their numbers.
  const listsFinalReads = cause.kind === "operations" &&
    cause.operations?.every(({ final }) => final);
  if (listsFinalReads) return [[text]];
  const explanation = [describeCauseInPhrases(cause), adviceOn(cause)];
  // A cause about one value, or about the answers, says what the check's text does.
  const repeatsText = "value" in cause || isAboutAnswers(cause);
  return repeatsText ? explanation : [[text], ...explanation];
}

/** Returns the details of a violation that has no known cause. */
function explainByFacts(
  problem: Problem,
  operation: HistoryEntry | undefined,
  outage: Outage | undefined,
): Linked[] {
  const { kind, text, values = [] } = problem;
  if (outage !== undefined) return describeOutage(problem, outage);
  if (kind === "unknown-receiver") return [adviseOnReceiver(values[0])];
  if (kind === "malformed-reply") return [];
  if (operation === undefined || operation.final) return [text];
  if (kind === "no-progress" && operation.code === ErrorCode.keyDoesNotExist) {
    return say`${text}. kv.readOr(key, 0) returns 0 for a missing key`;
  }
  const start = { atMs: operation.invokedAt };
  return say`${text}. Operation ${operation.index} began at ${start}`;
}

/** Tells a learner which ids exist, after a message to an unknown receiver. */
function adviseOnReceiver(receiver: unknown): string {
  const isIndex = /^\d+$/.test(`${receiver}`);
  return isIndex
    ? "The ids in node.nodeIds are n0, n1 and so on. “for…in” gives their indexes: use “for…of”."
    : "The ids of the nodes are in node.nodeIds. The stores are lin-kv, seq-kv and lww-kv.";
}

function describeOutage(
  { nodes = [] }: Problem,
  { fromMs, untilMs, middleMs }: Outage,
): Linked[] {
  const [node = "", ...unreachable] = nodes;
  const others = joinWithAnd(unreachable);
  const were = unreachable.length === 1 ? "was" : "were";
  const middle = { atMs: middleMs };
  return say`${others} ${were} out of reach from ${fromMs} to ${untilMs} ms, and ${node} kept clients waiting, such as at ${middle}. Does a handler wait for all other nodes? Reply without those that don't answer, and retry in the background`;
}

/**
 * Returns the period in which a node that didn't answer was cut off from
 * others, unless its silence has another reason.
 */
function findOutage(
  { period }: Problem,
  operation: HistoryEntry | undefined,
): Outage | undefined {
  if (period === undefined) return undefined;
  if (operation && !mayBeDueToOutage(operation)) return undefined;
  const middleMs = Math.round((period.fromMs + period.untilMs) / 2);
  return { ...period, middleMs };
}

/**
 * Whether an operation failed in a way that unreachable nodes can explain: it got
 * no reply, or an error that says "try again later".
 */
function mayBeDueToOutage({ unanswered, code }: HistoryEntry): boolean {
  if (unanswered === "empty-handler") return false;
  return code === undefined || code === ErrorCode.timeout ||
    code === ErrorCode.temporarilyUnavailable;
}
