/** Chooses the messages that a report draws, and the time at which its player opens. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { isClient } from "../../diagnosis/messages/table.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { blameOf, mainCauseOf } from "../../diagnosis/blame.ts";
import { crashOf } from "../../diagnosis/analysis/node_error.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import type { Stuck } from "../../diagnosis/analysis/stuck.ts";
import { causesOfTest, problemsOf } from "../../diagnosis/test_causes.ts";
import type { AnyCause } from "../../diagnosis/words/cause_lines.ts";
import { MessageIndex, type NumberedMessage } from "./message_index.ts";

/** The largest number of nodes and services in the diagram. Clients may share one more lane. */
const MAX_LANES = 5;
/** The number of messages that fit on a laptop's first screen. */
const MAX_MESSAGES = 14;
/** The largest number of operations. */
const MAX_OPERATIONS = 4;
/** The largest number of messages that a cause lists and the diagram draws. */
const MAX_EVIDENCE = 6;
/** The largest number of further copies of a message that goes round. */
const MAX_COPIES = 6;

/** The time, participants and messages of a test's first problem or hint. */
export interface Focus {
  /** The time of its first event, in ms. */
  startMs: number;
  /** The nodes, clients and services involved. */
  lanes: string[];
  /** The messages that show the problem, in the order of sending. */
  messages: NumberedMessage[];
}

/** Finds the focus. Without a problem, it has only the time of the first message. */
export function focusOf(
  result: TestResult,
  stuck?: Stuck,
  lines?: SourceLines,
): Focus {
  const cause = mainCauseOf(result) ?? causesOfTest(result)[0];
  const facts = result.faults[0] ?? problemsOf(result)[0] ?? result.hints[0];
  const named = (facts?.operations ?? []).slice(0, MAX_OPERATIONS - 1)
    .map((number) => result.history.find(({ index }) => index === number));
  const operations = [
    firstUnanswered(result, stuck),
    ...named,
    ...cause?.operations ?? [],
  ].filter((entry) => entry !== undefined);
  const blamed = lines?.fromOtherRun === "all" ? [] : lines?.sent ?? [];
  const isPlain = result.outcome === "valid" && !cause && !facts && !stuck;
  const messages = isPlain ? [] : choose(
    new MessageIndex(result),
    result,
    cause,
    [...new Set(operations.map(({ index }) => index))].slice(0, MAX_OPERATIONS),
    blamed.flatMap(({ m }) => m ?? []),
  );
  const nodes = operations.slice(0, MAX_OPERATIONS).map(({ node }) => node);
  const firstMs = Math.min(
    cause?.atMs ?? Infinity,
    ...messages.flatMap(({ sentUs }) => sentUs < 0 ? [] : sentUs / 1000),
    ...operations.slice(0, MAX_OPERATIONS).map(({ invokedAt }) => invokedAt),
  );
  return {
    startMs: firstMs < Infinity
      ? firstMs
      : (result.messages[0]?.sentUs ?? 0) / 1000,
    lanes: [...new Set([...nodes, ...endsOf(messages)])],
    messages,
  };
}

/** Returns the senders and receivers of some messages. */
export function endsOf(messages: readonly SentMessage[]): string[] {
  return [...new Set(messages.flatMap(({ src, dest }) => [src, dest]))];
}

/** Returns the first request that a stuck node left unanswered. */
export function firstUnanswered(
  { history }: TestResult,
  stuck: Stuck | undefined,
): HistoryEntry | undefined {
  return history.find(({ node, unanswered }) =>
    unanswered && stuck?.nodes.includes(node)
  );
}

/**
 * Takes groups of messages in the order of their importance, as long as they fit.
 *
 * @param blamed The messages whose lines the verdict names.
 */
function choose(
  index: MessageIndex,
  result: TestResult,
  cause: AnyCause | undefined,
  operations: readonly number[],
  blamed: readonly number[],
): NumberedMessage[] {
  let chosen = new Set<number>();
  const add = (group: readonly number[]) => {
    const more = new Set([...chosen, ...group]);
    if (more.size > MAX_MESSAGES) return;
    const ends = endsOf([...more].map((m) => index.all[m]!));
    if (ends.filter((id) => !isClient(id)).length <= MAX_LANES) chosen = more;
  };
  const asked = operations.flatMap((number) => index.requestOf(number) ?? []);
  const racing = racingRequests(index, result, asked);
  const [evidence, context] = cause ? ofCause(index, cause) : [[], []];
  const groups = [
    ...beforeError(index, result).map((m) => [m]),
    ...evidence.slice(0, 2),
    ...blamed.map((m) => [m]),
    ...[...racing, ...asked].map((m) => index.exchangeOf(m)),
    ...evidence.slice(2),
    ...[...racing, ...asked].map((m) => index.callsFor(m)),
    ...context,
  ];
  groups.forEach(add);
  // Unless a cause has its messages, any part of a shrunken run may matter.
  const isExplained = racing.length > 0 ||
    cause?.messages.length && cause.kind !== "operations";
  if (result.isShort && !isExplained) {
    const all = [...index.all.keys()].slice(index.first);
    add(all);
    const lost = all.filter((m) => index.all[m]!.lost !== undefined);
    for (const m of lost.slice(0, MAX_OPERATIONS)) add([m]);
    for (const m of [...index.requests.keys()].slice(0, MAX_MESSAGES)) {
      add([...index.exchangeOf(m), ...index.callsFor(m)]);
    }
  }
  if (chosen.size === 0) {
    const { node = "", atMs = 0 } = blameOf(result) ?? {};
    for (const m of index.lastOf(node, atMs)) add([m]);
  }
  return index.numbered([...chosen].sort((a, b) => a - b));
}

/** Returns the messages of a cause, and those that put them into context. */
function ofCause(
  index: MessageIndex,
  cause: AnyCause,
): [evidence: number[][], context: number[][]] {
  const own = cause.messages.slice(0, MAX_EVIDENCE);
  const numbers = own.map(({ m }) => m + index.first);
  if (cause.kind === "circle") {
    const copies = index.copiesOf(numbers, MAX_COPIES);
    return [[numbers], copies.map((m) => [m])];
  }
  const evidence = own.map(({ m, request = m, reply = m }) =>
    [request, m, reply].map((one) => one + index.first)
  );
  if (cause.kind === "storm") {
    const copies = index.copiesOf(numbers.slice(0, 1), MAX_COPIES / 2);
    return [evidence, copies.map((m) => [m])];
  }
  const route = "value" in cause && own.length > 0
    ? index.routeTo(numbers[0]!, cause.value, cause.operations![0]!)
    : [];
  return [evidence, [route]];
}

/** Returns the requests of a race: those that the verdict names, or else those that a node was serving while a thread waited. */
function racingRequests(
  index: MessageIndex,
  { threadSwitch }: TestResult,
  asked: readonly number[],
): number[] {
  const { node, waits = [] } = threadSwitch?.place ?? {};
  const own = [...index.requests].filter(([, one]) =>
    one.node === node && !one.final
  );
  const named = own.map(([m]) => m).filter((m) => asked.includes(m));
  if (named.length > 1) return named;
  const groups = waits.map(({ fromMs, untilMs }) =>
    own.filter(([, one]) =>
      one.invokedAt <= untilMs && fromMs <= one.completedAt
    )
      .map(([m]) => m)
  );
  const group = groups.find(({ length }) => length > 1) ?? groups[0] ?? [];
  return group.slice(0, MAX_OPERATIONS);
}

/** Returns a node's last messages before its crash, its uncaught error or its rejected output. */
function beforeError(index: MessageIndex, result: TestResult): number[] {
  const { faults: [fault], threadError } = result;
  const error = crashOf(result) ?? threadError;
  if (error) return index.lastOf(error.node, error.atMs);
  return fault?.atUs === undefined
    ? []
    : index.lastOf(fault.nodes![0]!, fault.atUs / 1000);
}
