/** Passes the result of `gyre test` to the explainer. */
import type { Finding } from "../../checkers/history.ts";
import { subjectOf } from "../../explain/explain.ts";
import { lateInput } from "../../explain/late_input.ts";
import { explainPrograms, floodOf } from "../../explain/programs.ts";
import { contains, nameIn, valuesOf } from "../../explain/relevance.ts";
import { STORM_PER_REQUEST } from "../../explain/storm.ts";
import { requestsOf } from "../../runner/conclusion.ts";
import type { TestResult } from "../../runner/result.ts";
import { eventsOf } from "../../runner/trace.ts";
import type { AnyCause } from "../text/cause_lines.ts";

/** The number of messages that are searched if a valid test gives no reason to read all. */
const SEARCHED = 20_000;

/** The verdict and the report page show the same causes. */
const explained = new WeakMap<TestResult, AnyCause[]>();

/** Returns the number of messages between nodes, and with services, per request. */
export function messagesPerRequest(
  { history, messagesBetweenNodes }: TestResult,
): number {
  const requests = requestsOf(history);
  return requests === 0 ? 0 : messagesBetweenNodes / requests;
}

/** Returns the findings behind a test's outcome. Those that may have caused others come first. */
export function problemsOf({ findings, outcome }: TestResult): Finding[] {
  const wanted = outcome === "unknown" ? "unknown" : "fail";
  const rank = ({ kind }: Finding) => kind === "none-succeeded" ? 0 : 1;
  return findings.filter((finding) => finding.outcome === wanted).sort((a, b) =>
    rank(a) - rank(b)
  );
}

/** Returns the causes of a test's first problem, or the risks of a valid one. */
export function causesOfTest(result: TestResult): AnyCause[] {
  if (!explained.has(result)) {
    const { causes = explainTest(result), isShort, outcome } = result;
    // Shrinking raises the number of messages per request without limit.
    const hasRatio = !isShort || outcome === "unknown";
    explained.set(
      result,
      causes.filter(({ kind }) => hasRatio || kind !== "storm")
        .map((cause) =>
          isUnrelated(cause, result) ? { ...cause, isUnrelated: true } : cause
        ),
    );
  }
  return explained.get(result)!;
}

/** Whether a cause is about repeated messages that have no key or value of the failed operations. */
function isUnrelated(
  { kind, messages: [message] }: AnyCause,
  result: TestResult,
): boolean {
  if (kind !== "storm" && kind !== "circle") return false;
  const [problem] = problemsOf(result);
  const operations = result.history.filter(({ index }) =>
    problem?.operations?.includes(index)
  );
  // A flood delays all replies, whatever their values.
  const isLate = operations[0]?.unanswered && kind === "circle";
  if (problem === undefined || operations.length === 0 || isLate) return false;
  const name = nameIn(message!);
  return name === undefined
    ? !valuesOf({ problem, operations })
      .some((value) => contains(message!.body, value))
    : !operations.some(({ key, value }) =>
      `${key}` === name || Object.hasOwn(Object(value), name)
    );
}

/** Explains a reply that was rejected because its client had gone. The trace is complete up to that line. */
function overdueCauses(result: TestResult): AnyCause[] {
  const { history, messages, messageCount, causedFaults, faults } = result;
  const { goneClient: dest, nodes, atUs: sentUs = 0, line = "" } = faults[0] ??
    {};
  if (dest === undefined || result.outcome === "valid") return [];
  const before = messages.filter((one) => one.sentUs <= sentUs);
  const overdue = { sentUs, src: nodes![0]!, dest, line };
  let trace;
  try {
    trace = eventsOf([...before, overdue], causedFaults);
  } catch {
    return []; // a fault has only the start of a long line
  }
  const isTruncated = messages.length < messageCount;
  const subject = subjectOf({ findings: [], history, trace, isTruncated });
  // The rejected line is not among the test's messages, so a cause can't show it.
  return [floodOf(subject), lateInput(subject)].flatMap((cause) =>
    cause
      ? {
        ...cause,
        messages: cause.messages.filter(({ m }) => m < before.length),
      }
      : []
  );
}

function explainTest(result: TestResult): AnyCause[] {
  const {
    outcome,
    history,
    messages,
    messageCount,
    causedFaults,
    faults,
    pipeEvents,
  } = result;
  const isPlain = outcome === "valid" &&
    messagesPerRequest(result) < STORM_PER_REQUEST &&
    !messages.some(({ dest }) => dest === "seq-kv");
  const searched = isPlain ? messages.slice(0, SEARCHED) : messages;
  const findings = problemsOf(result);
  const { nodes: [node] = [], operations: [operation] = [] } = findings[0] ??
    {};
  // Once a node's output is ignored, missing messages prove nothing. Other wrong
  // output is the reason for the replies that it loses.
  const isRejected = faults.some(({ kind, nodes, operations }) =>
    kind === "invalid-output" ||
    (kind === "misread-output"
      ? nodes![0] === node
      : operations?.includes(operation!))
  );
  if (isRejected) return overdueCauses(result);
  const isTruncated = searched.length < messageCount;
  const perRequest = Math.round(messagesPerRequest(result));
  return explainPrograms({
    findings,
    history,
    trace: eventsOf(searched, causedFaults).concat(pipeEvents),
    isTruncated,
  }).map((cause) =>
    isTruncated && cause.kind === "storm" ? { ...cause, perRequest } : cause
  );
}
