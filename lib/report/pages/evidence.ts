/** Describes the messages of a focus, and the faults and waits among them, for its diagram. */
import { missingAddition } from "../../diagnosis/detectors/missing_value.ts";
import {
  isBetweenNodes,
  isInternal,
  labelOf,
} from "../../diagnosis/messages/table.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { bodyOf, plainFaults } from "../../runner/trace.ts";
import { plural } from "../../util/plural.ts";
import { mainCauseOf } from "../../diagnosis/blame.ts";
import { crashOf } from "../../diagnosis/analysis/node_error.ts";
import { problemsOf } from "../../diagnosis/test_causes.ts";
import type { Arrow, Period } from "../diagram/sequence.ts";
import { briefFields } from "../text/brief_body.ts";
import type { AnyCause } from "../../diagnosis/words/cause_lines.ts";
import { shown } from "../../diagnosis/words/cause_words.ts";
import { faultText, plainText, rejectionText } from "../text/event_words.ts";
import { fileAndLine } from "../../diagnosis/words/thread_lines.ts";
import { endsOf, type Focus } from "./focus.ts";
import { contentOf, type NumberedMessage } from "./message_index.ts";

/** The largest numbers of faults and of waits in a diagram. */
const MAX_FAULTS = 3;
const MAX_WAITS = 2;
/** The largest length of a type, and of a value in a remark. */
const MAX_WORD = 40;
/** The recorded end of a wait can be a µs after the message that follows it. */
const ROUNDING_MS = 0.002;

export function arrowsOf(result: TestResult, { messages }: Focus): Arrow[] {
  const { faults: [fault], history } = result;
  const [problem] = problemsOf(result);
  const { operations: failed = [], values = [], keys = [] } = fault ??
    problem ?? {};
  const wanted = [...values.slice(0, 3), ...keys.slice(0, 1)];
  const add = !fault && problem && missingAddition({ problem, history });
  const roles = rolesOf(result, messages);
  return messages.map((message) => {
    const { m, src, dest, sentUs, lost, arrivedUs, operation } = message;
    const body = bodyOf(message);
    const isLost = lost !== undefined && arrivedUs === undefined;
    const isWrong = src === operation?.node
      ? failed.includes(operation.index) && operation !== add
      : operation?.unanswered !== undefined;
    const lack = isWrong && add && operation!.index === failed[0] &&
      `lacks the value ${shown(add.value, MAX_WORD)}`;
    const remarks = [
      lack || operationRemark(message, isWrong),
      roles.get(m),
      isLost && "lost",
    ].filter(Boolean);
    return {
      ...{ m, src, dest, atMs: sentUs / 1000, isLost },
      type: plainText(labelOf(body)).slice(0, MAX_WORD),
      fields: plainText(briefFields(body, wanted)),
      isReply: body.in_reply_to != null,
      remark: remarks.join(", ") || undefined,
      isBlamed: isLost || isWrong || roles.has(m),
    };
  });
}

/** Verdicts name operations by their numbers, so the diagram has those too. */
function operationRemark(
  { dest, operation }: NumberedMessage,
  isWrong: boolean,
): string | undefined {
  if (!operation || dest !== operation.node && !isWrong) return undefined;
  const name = `operation ${operation.index}`;
  return operation.unanswered && dest === operation.node
    ? `${name}, no reply in time`
    : name;
}

/** Returns the parts that messages have in a failure, by their numbers. */
function rolesOf(
  result: TestResult,
  messages: readonly NumberedMessage[],
): Map<number, string> {
  const cause = mainCauseOf(result);
  const first = result.setUp?.length ?? 0;
  if (cause?.kind === "circle" || cause?.kind === "storm") {
    const content = contentOf(result.messages[cause.messages[0]!.m]!);
    const [, ...copies] = messages.filter((one) =>
      isInternal(one) && contentOf(one) === content
    );
    return new Map(copies.map(({ m }) => [m, "the same again"]));
  }
  const [numbers = [], role = ""] = cause ? roleIn(cause) : [];
  return new Map(numbers.map((m) => [m + first, role]));
}

/** Returns the messages that a cause singles out, and their part in it. */
function roleIn(cause: AnyCause): [numbers?: number[], role?: string] {
  const [first, second] = cause.messages;
  const latest = "latest" in cause && shown(cause.latest?.value, MAX_WORD);
  switch (cause.kind) {
    case "stale-read":
      return [[first!.reply!], `stale: the value was ${latest}`];
    case "overwrite":
      return [[first!.m], `overwrites ${latest}`];
    case "ignored-conflict":
      return [[second!.m], "the cas failed"];
    case "value-ignored":
    case "value-forgotten":
      return [[first!.m], `${cause.node} gets the value`];
    case "kept-callback":
      return [
        [first!.m],
        `${
          cause.isCertain ? "its callback" : "its callback, or an earlier one,"
        } stays`,
      ];
    case "same-id":
      return [cause.messages.map(({ m }) => m), "the same id"];
    default:
      return [];
  }
}

export function periodsOf(result: TestResult, focus: Focus): Period[] {
  const faults = faultsOf(result, focus);
  const [next, ...later] = faults.splice(MAX_FAULTS);
  if (next) {
    const text = `from here on, ${plural(later.length + 1, "fault")} not drawn`;
    faults.push({ kind: "fault", fromMs: next.fromMs, text });
  }
  return [
    ...faults,
    ...waitsOf(result, focus),
    ...errorsOf(result),
  ].filter(({ node }) =>
    node === undefined || endsOf(focus.messages).includes(node)
  );
}

/** Returns the faults of the shown nodes, and those of the network during a shown message. */
function faultsOf(
  { causedFaults }: TestResult,
  { messages }: Focus,
): Period[] {
  const lanes = endsOf(messages);
  const timeOf = ({ sentUs }: SentMessage) => sentUs / 1000;
  const [firstMs, lastMs] = [timeOf(messages[0]!), timeOf(messages.at(-1)!)];
  const faults = plainFaults(causedFaults);
  // With latency, a partition can begin while a message is in flight.
  const cutters = messages.filter(({ lost }) => lost === "partition").map((
    one,
  ) =>
    faults.find((fault) =>
      fault.kind === "partition" && timeOf(one) <= fault.until &&
      fault.drops?.[one.dest]?.includes(one.src)
    )
  );
  return faults.flatMap((fault): Period | [] => {
    const { kind, at: fromMs, until: untilMs } = fault;
    const node = "node" in fault ? fault.node : undefined;
    const drops = Object.entries(kind === "partition" && fault.drops || {})
      .map(([dest, from]) =>
        [dest, from.filter((id) => lanes.includes(id))] as const
      )
      .filter(([dest, from]) => lanes.includes(dest) && from.length > 0);
    const matters = node === undefined
      ? cutters.includes(fault) ||
        messages.some((one) =>
          isBetweenNodes(one) && fromMs <= timeOf(one) && timeOf(one) <= untilMs
        )
      : lanes.includes(node) && fromMs <= lastMs && firstMs <= untilMs;
    if (!matters || kind === "partition" && drops.length === 0) return [];
    const isDeaf = (a: string, b: string) =>
      drops.some(([dest, from]) => dest === a && from.includes(b));
    return {
      ...{ kind: "fault", fromMs, untilMs, node },
      text: kind === "crash" ? `Gyre kills ${node}` : faultText(
        kind === "partition"
          ? { ...fault, drops: Object.fromEntries(drops) }
          : fault,
      ),
      endText: kind === "crash" ? `${node} restarts` : `the ${kind} ends`,
      cuts: (a, b) => isDeaf(a, b) || isDeaf(b, a),
    };
  });
}

/** Returns the waits of overtaken threads during which most of the shown messages were sent. */
function waitsOf({ threadSwitch }: TestResult, { messages }: Focus): Period[] {
  if (!threadSwitch?.place) return [];
  const { unit, place: { node, frames: [frame], waits } } = threadSwitch;
  const where = frame?.line ? fileAndLine(frame) : frame?.name ?? "a lock";
  const times = messages.map(({ sentUs }) => sentUs / 1000);
  const countIn = ({ fromMs, untilMs }: typeof waits[number]) =>
    times.filter((ms) => fromMs < ms && ms < untilMs - ROUNDING_MS).length;
  return waits.toSorted((a, b) => countIn(b) - countIn(a))
    .filter((wait, i) => i === 0 || i < MAX_WAITS && countIn(wait) > 0)
    .map(({ fromMs, untilMs }) => {
      const ms = Number((untilMs - fromMs).toPrecision(2));
      return {
        ...{ kind: "wait", fromMs, untilMs: untilMs - ROUNDING_MS, node },
        text: `a ${unit} waits ${ms} ms at ${where}`,
        endText: `the wait of ${ms} ms ends`,
      };
    });
}

function errorsOf(result: TestResult): Period[] {
  const { threadError, faults: [fault] } = result;
  const crash = crashOf(result);
  const error = crash ?? threadError;
  const events: Period[] = [];
  if (error) {
    const { node, atMs: fromMs, stack: [place] = [] } = error;
    const what = crash ? `${node} crashes` : "an uncaught error";
    const text = place ? `${what} at ${fileAndLine(place)}` : what;
    events.push({ kind: "error", fromMs, node, text });
  }
  if (fault?.atUs !== undefined) {
    const [node] = fault.nodes as [string];
    const text = plainText(rejectionText(node, fault.line));
    events.push({ kind: "error", fromMs: fault.atUs / 1000, node, text });
  }
  return events;
}
