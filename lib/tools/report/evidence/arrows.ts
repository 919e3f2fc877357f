/** Describes the marked messages, and the faults and waits among them, for the timeline and the diagram. */
import { crashOf } from "../../diagnosis/analysis/node_error.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { endsOf } from "../../diagnosis/selection.ts";
import { isReply } from "../../../testing/explain/messages/linker.ts";
import {
  isBetweenNodes,
  isLost,
  isStore,
  labelOf,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";
import { MAX_WORD } from "../../../testing/explain/phrases.ts";
import { fileAndLine } from "../../diagnosis/words/thread_lines.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainFaults } from "../../runner/trace.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import type { Arrow, Period } from "../diagram/sequence.ts";
import { faultText, plainText, rejectionText } from "../text/event_words.ts";
import { briefFields, briefValue, type Focus } from "./brief_body.ts";

/** The largest numbers of faults and of waits in a diagram. */
const MAX_FAULTS = 3;
const MAX_WAITS = 2;
/** The recorded end of a wait can be a µs after the message that follows it. */
const ROUNDING_MS = 0.002;

/** The fields of a store's messages that have the value of a key. */
const VALUE_FIELDS = ["value", "from", "to"];

export function arrowsOf(
  table: MessageTable,
  { marks, ...focus }: Pick<Diagnosis, "marks" | "values" | "key">,
): Arrow[] {
  const messages = marks.map(({ m }) => table.at(m)!);
  return marks.map(({ m, label, operation, more }) => {
    const message = table.at(m)!;
    const { src, dest, sentMs, body } = message;
    const fields = fieldsOf(
      message,
      focus,
      (field) => versionsOf(field, message, messages, table),
    );
    const others = more && `and ${more} more like it`;
    return {
      ...{ m, src, dest, atMs: sentMs, isLost: isLost(message) },
      type: plainText(labelOf(body)).slice(0, MAX_WORD),
      fields: plainText(fields),
      isReply: isReply(message),
      operation,
      label: [label, others].filter(Boolean).join(", ") || undefined,
      isBlamed: label !== undefined,
    };
  }).sort((a, b) => a.m - b.m);
}

/** A store's messages need few names, as in `"sum" from 1 to 3`. */
function fieldsOf(
  { src, dest, body }: TracedMessage,
  focus: Focus,
  versionsOf: (field: string) => unknown[],
): string {
  const names = ["key", ...VALUE_FIELDS].filter((name) => name in body);
  if (![src, dest].some(isStore) || names.length === 0) {
    return briefFields(body, focus, versionsOf);
  }
  return names.map((name) => {
    const text = briefValue(body[name], focus, versionsOf(name));
    return name === "key" || isStore(src) ? text : `${name} ${text}`;
  }).join(" ");
}

/** Returns the values of a field in the messages of one type, or all values of one key of a store. */
function versionsOf(
  field: string,
  message: TracedMessage,
  messages: Messages,
  table: MessageTable,
): unknown[] {
  const topicOf = (one: TracedMessage) => {
    const { dest, body } = table.at(one.request) ?? one;
    return isStore(dest) ? canonical([dest, body["key"]]) : one.body.type;
  };
  const isStored = VALUE_FIELDS.includes(field) &&
    [message.src, message.dest].some(isStore);
  return messages.filter((one) => topicOf(one) === topicOf(message))
    .flatMap(({ body }) =>
      (isStored ? VALUE_FIELDS : [field]).map((name) => body[name])
    );
}

type Messages = readonly TracedMessage[];

export function periodsOf(result: TestResult, messages: Messages): Period[] {
  const faults = faultsOf(result, messages);
  const [next, ...later] = faults.splice(MAX_FAULTS);
  if (next) {
    const text = `from here on, ${plural(later.length + 1, "fault")} not drawn`;
    faults.push({ kind: "fault", fromMs: next.fromMs, text });
  }
  return [
    ...faults,
    ...waitsOf(result, messages),
    ...errorsOf(result),
  ].filter(({ node }) => node === undefined || endsOf(messages).includes(node));
}

/** Returns the faults of the shown nodes, and those of the network during a shown message. */
function faultsOf({ causedFaults }: TestResult, messages: Messages): Period[] {
  const lanes = endsOf(messages);
  const [firstMs, lastMs] = [messages[0]!.sentMs, messages.at(-1)!.sentMs];
  const faults = plainFaults(causedFaults);
  // With latency, a partition can begin while a message is in flight.
  const cut = messages.filter(({ lost }) => lost === "partition");
  const cutters = cut.map(({ src, dest, sentMs }) =>
    faults.find((fault) =>
      fault.kind === "partition" && sentMs <= fault.until &&
      fault.drops?.[dest]?.includes(src)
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
          isBetweenNodes(one) && fromMs <= one.sentMs && one.sentMs <= untilMs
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
function waitsOf({ threadSwitch }: TestResult, messages: Messages): Period[] {
  if (!threadSwitch?.place) return [];
  const { unit, place: { node, frames: [frame], waits } } = threadSwitch;
  const where = frame?.line ? fileAndLine(frame) : frame?.name ?? "a lock";
  const times = messages.map(({ sentMs }) => sentMs);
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
  const { threadError, rejections: [fault] } = result;
  const crash = crashOf(result);
  const error = crash ?? threadError;
  const events: Period[] = [];
  if (error) {
    const { node, atMs: fromMs, stack: [place] = [] } = error;
    const what = crash ? `${node} crashes` : `${node} has an uncaught error`;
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
