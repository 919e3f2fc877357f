/** Adds events to a run that have no effect on any reply, and checks that its causes stay the same. */
import { findCheckedKind } from "../../../lib/testing/checkers/checked_kind.ts";
import { assertEquals } from "@std/assert";
import { ALL_RULES } from "../../../lib/testing/causes/rules/programs.ts";
import { findCauses } from "../../../lib/testing/causes/rules/rules.ts";
import type { AnyCause } from "../../../lib/testing/causes/detectors/cause.ts";
import type { ExplainedRun } from "../../../lib/testing/causes/explain.ts";
import { isClient } from "../../../lib/testing/causes/messages/message.ts";
import { createSubject } from "../../../lib/testing/causes/messages/subject.ts";
import { MessageTable } from "../../../lib/testing/causes/messages/table.ts";
import type {
  TracedBody,
  TraceEvent,
} from "../../../lib/testing/trace/event.ts";
import { listProblems } from "../../../lib/tools/diagnosis/analysis/problems.ts";
import { causeNotes } from "../../../lib/tools/diagnosis/notes.ts";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { toTraceEvents } from "../../../lib/tools/runner/trace.ts";

type Exchange = [dest: string, request: TracedBody, reply: TracedBody];
/** Returns the exchanges of a node that has the `count`-th request of the run. */
type Oddity = (count: number, request: TracedBody) => Exchange[];

const read = (store: string, value: unknown): Exchange => [
  store,
  { type: "read", key: "spare" },
  value === undefined
    ? { type: "error", code: 20, text: "key does not exist" }
    : { type: "read_ok", value },
];
const write = (store: string, value: unknown): Exchange => [
  store,
  { type: "write", key: "spare", value },
  { type: "write_ok" },
];

const ODDITIES: Record<string, Oddity> = {
  "a spare key that is overwritten": (count) => [
    read("lin-kv", count > 0 ? 999 + count : undefined),
    write("lin-kv", 1000 + count),
  ],
  "a spare key with the latest message of a log": (count, { msg }) =>
    msg === undefined ? [read("lin-kv", 1000 + count)] : [write("lin-kv", msg)],
  "a spare key that is read too early, and then overwritten": (count) => [
    read("seq-kv", undefined),
    write("seq-kv", 1000 + count),
    read("seq-kv", undefined),
  ],
  "a spare key without a value": (count) => [
    write("lin-kv", count === 0 ? null : `step ${count}`),
    read("lin-kv", count === 0 ? null : `step ${count}`),
  ],
  "a failed cas of a spare key": (_, { delta = 1 }) => [[
    "lin-kv",
    { type: "cas", key: "spare", from: 0, to: delta },
    { type: "error", code: 22, text: "current value 7 is not 0" },
  ]],
  "an error of a store": () => [[
    "seq-kv",
    { type: "read", key: "sum" },
    { type: "error", code: 11, text: "try again" },
  ]],
  "an error of a peer": (count) => [[
    "n1",
    { type: "ping" },
    { type: "error", code: count, text: "no handler" },
  ]],
};

/** Puts an oddity before the arrival of each request of a client. */
function withOddity(trace: readonly TraceEvent[], oddity: Oddity) {
  const requests = new Map<number | undefined, TraceEvent>();
  let [m, count] = [1e6, 0];
  return trace.flatMap((event): TraceEvent[] => {
    if (event.e === "send" && isClient(event.src!)) {
      requests.set(event.m, event);
    }
    const request = event.e === "recv" && requests.get(event.m);
    if (!request) return [event];
    const [{ t }, node] = [event, request.dest!];
    const pass = (src: string, dest: string, body: TracedBody) => [
      { t, e: "send", m: ++m, src, dest, body },
      { t, e: "recv", m },
    ];
    const added = oddity(count++, request.body!).flatMap((
      [dest, body, reply],
    ) => [
      ...pass(node, dest, { ...body, msg_id: m }),
      ...pass(dest, node, { ...reply, in_reply_to: m - 1 }),
    ]);
    return [...added, event];
  });
}

export function causeLines(causes: readonly AnyCause[]) {
  return statementLines(
    causes.flatMap((
      one,
    ) => [...causeNotes(one), {
      kind: one.kind,
      text: "",
      evidence: one.messages.map(({ src, dest, sentMs }) =>
        `${sentMs} ${src} ${dest}`
      ),
    }]),
  );
}

/** Returns the lines that claim a cause or give a fix. Facts, such as counts of all messages, may change. */
function claimsOn(run: ExplainedRun): string[] {
  const { trace, history, findings, isTruncated } = run;
  const dataKind = run.dataKind ?? findCheckedKind(findings, history);
  const table = new MessageTable(trace, { history, dataKind });
  const subject = createSubject(table, findings, { isTruncated });
  return causeLines(findCauses(ALL_RULES, subject))
    .filter((line) => /^(Cause| {2}Fix): /.test(line))
    .map((line) => line.replace(/\d+ messages per request/, ""));
}

export function assertSameCauses(
  run: ExplainedRun & { trace: readonly TraceEvent[] },
): void {
  const claims = claimsOn(run);
  for (const [name, oddity] of Object.entries(ODDITIES)) {
    const trace = withOddity(run.trace, oddity);
    assertEquals([name, ...claimsOn({ ...run, trace })], [name, ...claims]);
  }
}

export function assertSameCausesOfTest(result: TestResult): void {
  const { history, dataKind, messages, causedFaults, pipeEvents } = result;
  // The start of a storm is enough, and much faster.
  const trace = toTraceEvents(messages.slice(0, 2000), causedFaults).concat(
    pipeEvents,
  );
  assertSameCauses({
    findings: listProblems(result),
    history,
    trace,
    dataKind,
  });
}
