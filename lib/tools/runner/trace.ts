/** A test's messages and faults in the format of a simulation's trace. */
import type { RunFacts } from "../../testing/causes/messages/links.ts";
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import { MessageTable } from "../../testing/causes/messages/table.ts";
import type { TracedBody, TraceEvent } from "../../testing/trace/event.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import {
  parseExact,
  parseUnsafeInteger,
  stringifyExact,
} from "../../util/exact_json.ts";
import type { CausedFault } from "./nemesis.ts";
import type { SentMessage } from "./network.ts";

/** The parts of a result that its table is made from. */
export interface TabledRun extends RunFacts {
  messages: readonly SentMessage[];
  setUp?: readonly SentMessage[];
  causedFaults?: readonly CausedFault[];
  pipeEvents?: readonly TraceEvent[];
  startUs?: number;
}

const tables = new WeakMap<TabledRun, MessageTable>();

/**
 * Returns the indexed messages of a finished run, cached for each run. The
 * table numbers the messages as `messages.jsonl` does.
 */
export function tableOf(run: TabledRun): MessageTable {
  const cached = tables.get(run);
  if (cached) return cached;
  const { setUp = [], messages, causedFaults = [], pipeEvents = [] } = run;
  const events = toTraceEvents(setUp.concat(messages), causedFaults);
  // An exit's time counts from the machine's start, but a message's from the first request.
  const startMs = (run.startUs ?? 0) / 1000;
  const pipes = pipeEvents.map((event) =>
    event.e === "exit" ? { ...event, t: event.t - startMs } : event
  );
  const table = new MessageTable(events.concat(pipes), run);
  tables.set(run, table);
  return table;
}

/** Returns the body of a message. Callers must not change it. */
export function bodyOf({ body, line }: SentMessage): TracedBody {
  return body ??
    (parseExact(line, parseUnsafeInteger) as { body: TracedBody }).body;
}

/**
 * Returns the events of a trace, in order. Faults that began after the last
 * message are left out. An event has a time `t` in ms and a kind `e`, and
 * refers to a message by its position `m`.
 */
export function toTraceEvents(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): TraceEvent[] {
  const events: TraceEvent[] = [];
  messages.forEach((message, m) => {
    const { sentUs, arrivedUs, againUs, lost, src, dest } = message;
    const t = sentUs / 1000;
    events.push({ t, e: "send", m, src, dest, body: bodyOf(message) });
    if (lost !== undefined) events.push({ t, e: "lost", m, why: lost });
    for (const us of [arrivedUs, againUs]) {
      if (us !== undefined) events.push({ t: us / 1000, e: "recv", m });
    }
  });
  const lastMs = events.reduce((latest, { t }) => Math.max(latest, t), 0);
  const begun = plainFaults(faults).filter(({ at }) => at <= lastMs);
  for (const [fault, { at, until, ...fields }] of begun.entries()) {
    events.push({ t: at, e: "fault", fault, ...fields });
    events.push({ t: until, e: "heal", fault });
  }
  return events.sort((a, b) => a.t - b.t);
}

/**
 * Returns faults in the simulator's terms, with the times at which they
 * happened.
 */
export function plainFaults(faults: readonly CausedFault[]): Fault[] {
  return faults.flatMap(toPlainFaults);
}

function toPlainFaults(fault: CausedFault): Fault[] {
  const { kind, fromUs, untilUs, nodes, drops, scripted } = fault;
  const times = { at: fromUs / 1000, until: untilUs / 1000 };
  if (kind === "partition") {
    // The cast only removes `readonly`.
    return [{ kind, shape: "links", drops, ...times } as Fault];
  }
  if (scripted) return [{ ...scripted, ...times }];
  // Without a script, the nemesis can otherwise only kill and pause nodes.
  const plainKind = kind === "kill" ? "crash" : "pause";
  return nodes.map((node) => ({ kind: plainKind, node, ...times }));
}

/** Returns the events of a trace as JSON lines, for the report's player. */
export function toTraceLines(
  messages: readonly SentMessage[],
  faults: readonly CausedFault[],
): string[] {
  // JSON has no time for the end of a fault that never ended.
  return toTraceEvents(messages, faults).filter(({ t }) => t < Infinity)
    .map((event) => stringifyExact(withTypeLabel(event)));
}

/**
 * The player needs a string as the type, but a faulty node may send any value.
 */
function withTypeLabel(event: TraceEvent): TraceEvent {
  const { body } = event;
  if (!body || typeof body.type === "string") return event;
  return { ...event, body: { ...body, type: typeLabelOf(body) } };
}
