/** Chooses the messages of a failed run whose lines are worth showing. */
import type { HistoryEntry } from "../checkers/history.ts";
import { missingAddition } from "../diagnosis/detectors/missing_value.ts";
import { contains } from "../diagnosis/messages/relevance.ts";
import type { Route } from "../diagnosis/messages/spread.ts";
import {
  isInternal,
  labelOf,
  type TracedMessage,
  Traffic,
} from "../diagnosis/messages/table.ts";
import { SERVICES } from "../node/reply_limits.ts";
import { mainCauseOf, STORE_CAUSES } from "../diagnosis/blame.ts";
import type {
  BlamedMessage,
  Role,
} from "../diagnosis/analysis/source_lines.ts";
import { problemsOf } from "../diagnosis/test_causes.ts";
import type { TestResult } from "../runner/result.ts";
import { eventsOf } from "../runner/trace.ts";

/** The number of a problem's operations whose replies are blamed. */
const MAX_OPERATIONS = 3;
/** Times are whole µs, but their differences in ms are not exact. */
const ROUNDING_MS = 0.0005;
const WRITES = ["write", "cas"];

type Found = readonly [
  role: Role,
  message: TracedMessage | undefined,
  operation?: number,
];

/**
 * Returns them by importance.
 *
 * @param slowest The route of the slowest value, if that has missed a limit.
 */
export function blamedMessages(
  result: TestResult,
  slowest?: Route,
): BlamedMessage[] {
  const { history, messages, setUp = [], causedFaults, hints } = result;
  const traffic = new Traffic(eventsOf(messages, causedFaults));
  const [problem] = result.outcome === "valid" ? hints : problemsOf(result);
  const add = problem && missingAddition({ problem, history });
  const failed = (problem?.operations ?? []).slice(0, MAX_OPERATIONS)
    .flatMap((number) => history.find(({ index }) => index === number) ?? []);
  const replyTo = (entry: HistoryEntry) =>
    traffic.at(traffic.requestOf(entry)?.reply);
  const receipt: Found[] = add ? [["receipt", replyTo(add), add.index]] : [];
  const requestsOf = (entry: HistoryEntry, role: "write" | "read") =>
    requestsFor(entry, history, traffic).filter(({ body }) =>
      WRITES.includes(body.type) === (role === "write")
    )
      .map((request): Found => [role, request, entry.index]);
  const replies = [
    ...failed.flatMap((
      entry,
    ): Found[] => [
      ["reply", replyTo(entry), entry.index],
      ...requestsOf(entry, "write"),
    ]),
    ...failed.slice(0, 1).flatMap((entry) => requestsOf(entry, "read")),
  ];
  const { kind, messages: evidence = [] } = mainCauseOf(result) ?? {};
  const [first, second] = evidence;
  let found: Found[];
  if (slowest) found = [["slow", longestStep(slowest, traffic)]];
  else if (kind === "value-lost") found = evidence.map((one) => ["lost", one]);
  else if (kind === "value-not-sent" || kind === "value-spreading") {
    const arrived = evidence.findLast(({ arrivals }) => arrivals > 0);
    found = [
      ["carrier", arrived],
      ["receipt", traffic.at(arrived?.reply)],
      ...receipt,
    ];
  } else if (kind === "value-ignored" || kind === "value-forgotten") {
    found = [["receipt", traffic.at(first!.reply)], ...replies, [
      "carrier",
      first,
    ]];
  } else if (kind === "waiting") found = [["last", second]];
  else if (kind === "kept-callback") found = [["kept", first]];
  else if (kind && STORE_CAUSES.includes(kind)) {
    found = [["access", first], ...replies];
  } // Such a reply has a wrong id or address, or came late.
  else if (
    first && second?.src === first.dest && !isInternal(first) ||
    kind === "wrong-address"
  ) found = [["reply", second]];
  else found = [...replies, ...receipt];
  return found.flatMap(([role, message, operation]) => {
    if (message === undefined) return [];
    const { m, src, dest, body } = message;
    return {
      role,
      m: m + setUp.length,
      src,
      dest,
      type: labelOf(body),
      operation,
    };
  });
}

/** Returns a node's requests to services during an operation, if it had no other operation then, or if they have its value. */
function requestsFor(
  entry: HistoryEntry,
  history: readonly HistoryEntry[],
  { messages }: Traffic,
): TracedMessage[] {
  const isDuring = (
    { node, invokedAt, completedAt }: HistoryEntry,
    { src, sentMs }: TracedMessage,
  ) =>
    src === node && invokedAt - ROUNDING_MS < sentMs &&
    sentMs < completedAt + ROUNDING_MS;
  return messages.filter((one) => {
    if (
      !SERVICES.has(one.dest) ||
      !isDuring(entry, one)
    ) return false;
    const hasValueOf = ({ value }: HistoryEntry) =>
      value != null && contains(one.body, value);
    const others = history.filter((other) =>
      other !== entry && isDuring(other, one)
    );
    return others.length === 0 || hasValueOf(entry) && !others.some(hasValueOf);
  });
}

function longestStep(
  { value, startMs, hops }: Route,
  { messages }: Traffic,
): TracedMessage | undefined {
  const [hop] = hops.toSorted((a, b) =>
    b.keptMs + b.travelMs - a.keptMs - a.travelMs
  );
  return messages.find(({ src, dest, sentMs, body }) =>
    src === hop?.src && dest === hop.dest && sentMs >= startMs &&
    contains(body, value)
  );
}
