/** Sums up a failed check in a few words for learners. */
import { formatValue } from "../../lib/testing/causes/phrases.ts";
import type { Facts, HistoryEntry } from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";

/**
 * A failed check: a finding of the workload's checker, or a violation of an
 * invariant.
 */
export type Problem = Facts & { check: string; text: string };

/** The title of a problem, and a short example if it has one. */
export interface Headline {
  title: string;
  example?: string | undefined;
}

/** A plain description of each check's failure, by the check's name. */
const MEANINGS: ReadonlyMap<string, string> = new Map(Object.entries({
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
}));

/** Returns the headline of a problem as one text. */
export function summarizeProblem(
  problem: Problem,
  history: readonly HistoryEntry[],
): string {
  const { title, example } = createHeadline(problem, history);
  return example === undefined ? title : `${title}: ${example}`;
}

/** Returns the most specific headline that the facts of a problem allow. */
export function createHeadline(
  problem: Problem,
  history: readonly HistoryEntry[],
): Headline {
  const meaning = MEANINGS.get(problem.check) ?? problem.text;
  const operation = findOperation(problem, history);
  return headlineForKind(problem, operation) ??
    headlineForCheck(problem, meaning) ?? { title: meaning };
}

/** Returns the first operation that a problem names. */
export function findOperation(
  { operations }: Facts,
  history: readonly HistoryEntry[],
): HistoryEntry | undefined {
  if (operations === undefined) return undefined;
  return history.findLast(({ index }) => index === operations[0]);
}

/**
 * Returns a headline for the kinds of problem that mean the same in any
 * workload.
 */
function headlineForKind(
  problem: Problem,
  operation: HistoryEntry | undefined,
): Headline | undefined {
  const { kind, type, nodes: [node] = [], keys = [], values = [] } = problem;
  switch (kind) {
    case "not-linearizable":
      return headlineForRegister(problem, operation);
    case "no-progress":
      return headlineForNoProgress(problem, operation);
    case "unknown-receiver": {
      const receiver = formatValue(values[0]);
      return {
        title: `${node} sent a message to ${receiver}, which doesn’t exist`,
      };
    }
    case "unsupported":
      return {
        title: `${node} has no handler for "${type}"`,
        example: `add node.on("${type}", () => ({}))`,
      };
    case "malformed-reply":
      return {
        title: `${node}'s reply to "${type}" is malformed`,
        example: keys.length > 0
          ? `'${keys[0]}' is missing or undefined`
          : problem.detail,
      };
    case "repeated-reply":
      return { title: `${node} replied to "${type}" more than once` };
    case "cycle":
      return {
        title: "Transactions were mixed",
        example: "no order explains their results",
      };
    default:
      return undefined;
  }
}

/**
 * Explains an operation that isn't linearizable. The first of `values` is the
 * operation's own, and the others are those that clients have written.
 */
function headlineForRegister(
  { keys = [], values = [] }: Problem,
  operation: HistoryEntry | undefined,
): Headline | undefined {
  if (operation?.status !== "ok") return undefined;
  const key = formatValue(keys[0]);
  const [value, ...written] = values.map((item) => formatValue(item));
  if (operation.f === "cas") {
    return {
      title: "Wrong cas",
      example:
        `key ${key} was changed from ${value}, but its value was another one`,
    };
  }
  // `null` is the value of a key before its first write.
  const isOld = values[0] === null || written.some((other) => other === value);
  if (isOld) {
    return {
      title: "Stale read",
      example: `a client got an old value of key ${key}`,
    };
  }
  return {
    title: "Wrong read",
    example:
      `a client got ${value} from key ${key}, which no client had written`,
  };
}

/**
 * Explains why a node serves no requests. The first of `nodes` is that node, and
 * the others are those that it can't reach.
 */
function headlineForNoProgress(
  { nodes: [node, ...unreachable] = [] }: Problem,
  operation: HistoryEntry | undefined,
): Headline {
  if (operation?.code !== undefined) {
    return {
      title: `${node} answers with errors`,
      example: `error ${operation.error}`,
    };
  }
  if (operation?.unanswered === "empty-handler" && operation.request) {
    const { type } = operation.request;
    return { title: `The handler of "${type}" returned nothing` };
  }
  if (unreachable.length === 0) {
    return { title: `${node} doesn’t answer requests` };
  }
  const others = joinWithAnd(unreachable);
  const are = unreachable.length === 1 ? "is" : "are";
  return {
    title: `${node} doesn’t answer while ${others} ${are} out of reach`,
  };
}

/** Returns a headline for a problem of a counter, of unique ids or of a set. */
function headlineForCheck(
  problem: Problem,
  meaning: string,
): Headline | undefined {
  const { check, kind, nodes: [node] = [], values = [] } = problem;
  if (check === "counter" && kind !== undefined && values.length > 0) {
    const example = `${node} returned ${formatValue(values[0])}`;
    return { title: meaning, example };
  }
  if (check === "unique-ids" && kind === "duplicate") {
    const example = `${formatValue(values[0])} was handed out twice`;
    return { title: meaning, example };
  }
  return check === "set" ? headlineForSet(problem) : undefined;
}

function headlineForSet(
  { kind, nodes: [node] = [], values = [] }: Problem,
): Headline | undefined {
  switch (kind) {
    case "missing-values":
      return {
        title: "Lost values",
        example:
          `${node}, for example, lacks ${values.length} of the confirmed ones`,
      };
    case "disagreement":
      return { title: "The nodes end with different values" };
    case "duplicate":
      return { title: "A value is there twice" };
    default:
      return undefined;
  }
}
