/** Passes the result of `gyre test` to the explainer. */
import type { Finding } from "../checkers/history.ts";
import { requestsOf } from "../runner/conclusion.ts";
import type { SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { bodyOf, eventsOf } from "../runner/trace.ts";
import { lateInput } from "./detectors/late_input.ts";
import { floodOf } from "./detectors/programs.ts";
import { perRequestOf, STORM_PER_REQUEST } from "./detectors/storm.ts";
import { explainPrograms, subjectOf } from "./explain.ts";
import { ByRequest } from "./messages/by_request.ts";
import { contains, nameIn, valuesOf } from "./messages/relevance.ts";
import { isInternal, isRequest } from "./messages/table.ts";
import type { AnyCause } from "./words/cause_lines.ts";

/**
 * In a valid test with unremarkable traffic, only this many messages are
 * searched for risks.
 */
const SEARCHED = 20_000;

/**
 * Caches the causes of each result, because the verdict and the report both
 * need them.
 */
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
    // Shrinking removes requests but not background messages, so a short run
    // can look like a storm. Report a storm there only if the run has no
    // verdict.
    const hasRatio = !isShort || outcome === "unknown";
    explained.set(
      result,
      causes.filter(({ kind }) => hasRatio || kind !== "storm")
        .map((cause) =>
          isUnrelated(cause, result)
            ? {
              ...cause,
              isUnrelated: true,
              ...cause.kind === "storm" && { remedy: undefined },
            }
            : cause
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
  // Messages that circulate endlessly delay all replies, so they can explain a
  // missing reply whatever values they carry.
  const isLate = operations[0]?.unanswered && kind === "circle";
  if (problem === undefined || operations.length === 0 || isLate) return false;
  // Too many messages can delay a reply, but don't show why it is wrong.
  if (kind === "storm" && !operations[0]!.unanswered) return true;
  const name = nameIn(message!);
  return name === undefined
    ? !valuesOf({ problem, operations })
      .some((value) => contains(message!.body, value))
    : !operations.some(({ key, value }) =>
      `${key}` === name || Object.hasOwn(Object(value), name)
    );
}

/**
 * Explains a reply that was rejected because its client had timed out. It uses
 * only the messages up to that reply, because the node's later output was
 * ignored.
 */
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
    // A long rejected line is stored truncated, and can't be parsed.
    return [];
  }
  const isTruncated = messages.length < messageCount;
  const subject = subjectOf({ findings: [], history, trace, isTruncated });
  // The rejected line is not among the test's messages, so a cause can't show it.
  return [floodOf(subject), lateInput(subject)].flatMap((cause) =>
    cause
      ? {
        ...cause,
        messages: cause.messages.filter(({ m }) => m < before.length).map(
          ({ reply, ...one }) =>
            reply! < before.length ? { ...one, reply: reply! } : one,
        ),
      }
      : []
  );
}

/**
 * Whether the explainer can find anything in a valid test that doesn't use seq-kv.
 * A storm needs many messages, a loop needs an error, and a reused id needs two
 * requests with that id. This is much faster than linking all messages.
 */
function mayShowRisk(
  messages: readonly SentMessage[],
  history: TestResult["history"],
): boolean {
  const sent = messages.filter(isInternal);
  const lastMs = (messages.at(-1)?.sentUs ?? 0) / 1000;
  const asked = new ByRequest<true>();
  return perRequestOf(sent.length, history, lastMs) >= STORM_PER_REQUEST ||
    sent.some((message) => {
      const { src, dest } = message;
      const body = bodyOf(message);
      if (body.type === "error") return true;
      if (!isRequest({ body })) return false;
      if (asked.get(src, dest, body.msg_id)) return true;
      asked.set(src, dest, body.msg_id, true);
      return false;
    });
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
  // Don't look for other causes if bad output explains the failure. After an
  // invalid line, the node's output is ignored, so missing messages prove
  // nothing. Other bad output explains failures of the same node or operation.
  const isRejected = faults.some(({ kind, nodes, operations }) =>
    kind === "invalid-output" ||
    (kind === "misread-output"
      ? nodes![0] === node
      : operations?.includes(operation!))
  );
  if (isRejected) return overdueCauses(result);
  if (isPlain && !mayShowRisk(searched, history)) return [];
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
