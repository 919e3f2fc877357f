/** The end of a test: the last requests, and the checks. */
import type { RealTime } from "../process/real_time.ts";
import { checkSucceeded } from "../checkers/succeeded.ts";
import { problem } from "../checkers/finding.ts";
import type { Finding, HistoryEntry } from "../checkers/history.ts";
import { isComplete, type Load } from "./load.ts";
import type { MessageLog } from "./message_log.ts";
import type { TestWorkload } from "../maelstrom/test_workload.ts";

/** Maelstrom's time limit for nodes to reach a valid state, in ms. */
const RECOVERY_MS = 10_000;
/** The first wait before the last requests, in ms. Each later one is twice as long: some nodes agree only if nobody asks. */
const FIRST_WAIT_MS = 100;
/** The same after stale reads. */
const STALE_WAIT_MS = 1000;

/** The largest history that is searched for hints, in elements: it takes about a second. */
const MAX_HINT_SIZE = 1_000_000;

/** The parts of a test that its conclusion needs. */
export interface ConclusionContext {
  /** Real time. */
  time: RealTime;
  /** The clients, which have stopped. */
  load: Load;
  /** Creates the last requests, and checks the history. */
  workload: TestWorkload;
  /** All messages so far. */
  messages: MessageLog;
  /** The part of the requests that must succeed. */
  availability: number | undefined;
}

/** The result of all checks. */
export type Outcome = "valid" | "invalid" | "unknown";

/**
 * Sends the workload's last requests, and checks the history. Maelstrom waits
 * for 10 s before that. Here, the requests are repeated until the result is
 * valid, for up to 10 s.
 */
export async function conclude(context: ConclusionContext): Promise<Finding[]> {
  const { time, load, workload, messages } = context;
  const { history } = load;
  const count = history.length;
  const check = () => checkHistory(workload, history, context.availability);
  if ((workload.final?.(history) ?? []).length === 0) return check();
  if (workload.recoveryMs !== undefined) {
    await time.sleep(workload.recoveryMs);
    await load.finish(Infinity);
    return check();
  }
  const deadlineUs = time.nowUs() + RECOVERY_MS * 1000;
  let waitMs = messages.hasStaleReads ? STALE_WAIT_MS : FIRST_WAIT_MS;
  for (;;) {
    await time.sleep(waitMs);
    history.length = count;
    await load.finish(time.nowUs() + RECOVERY_MS * 1000);
    const findings = check();
    if (outcomeOf(findings) === "valid" || time.nowUs() >= deadlineUs) {
      return findings;
    }
    const leftMs = Math.max(1, (deadlineUs - time.nowUs()) / 1000);
    // No wait is left over that would be too short to matter.
    waitMs = 4 * waitMs > leftMs ? leftMs : 2 * waitMs;
    if (!messages.hasStaleReads) continue;
    // Repeated reads would hide stale ones, so there is only one more, and only
    // if the nodes have done something meanwhile.
    const checkedUs = time.nowUs();
    await time.sleep(leftMs);
    waitMs = 0;
    if (messages.lastBetweenNodesUs <= checkedUs) return findings;
  }
}

/**
 * Makes all checks that Maelstrom makes.
 *
 * @param availability The part of the requests that must succeed.
 */
export function checkHistory(
  workload: TestWorkload,
  history: readonly HistoryEntry[],
  availability = 0,
): Finding[] {
  return [
    ...workload.check(history),
    ...checkSucceeded(history).map(asInMaelstrom),
    checkAvailability(history, availability),
  ];
}

/**
 * Makes stricter checks than Maelstrom.
 *
 * @returns The problems; none if the history is too large to be searched quickly.
 */
export function findHints(
  workload: TestWorkload,
  history: readonly HistoryEntry[],
): Finding[] {
  const size = history.reduce(
    (sum, { result }) => sum + (Array.isArray(result) ? result.length : 1),
    0,
  );
  if (size > MAX_HINT_SIZE || !isComplete(history)) return [];
  const found = workload.checkMore?.(history) ?? [];
  return found.filter(({ outcome }) => outcome === "fail");
}

/** In Maelstrom, a test is invalid if no request of some type succeeded. */
function asInMaelstrom(finding: Finding): Finding {
  const isInvalid = finding.kind === "none-succeeded";
  return isInvalid ? { ...finding, outcome: "fail" } : finding;
}

function checkAvailability(
  history: readonly HistoryEntry[],
  availability: number,
): Finding {
  const check = "availability";
  const failed = history.filter(({ status }) => status !== "ok");
  const count = `${failed.length} of ${history.length} requests failed`;
  const ok = history.length - failed.length;
  if (ok >= availability * history.length) {
    return { check, outcome: "pass", text: count };
  }
  const limit = availability === 1
    ? "total allows no failures"
    : `${availability} allows ${
      Math.floor((1 - availability) * history.length)
    }`;
  const { index, error = "no reply" } = failed[0]!;
  const text =
    `${count}, but --availability ${limit}: operation ${index} got "${error}"`;
  return {
    check,
    outcome: "fail",
    ...problem("unavailable", [failed[0]!], text),
  };
}

/** The outcome of all checks together. */
export function outcomeOf(findings: readonly Finding[]): Outcome {
  if (findings.some(({ outcome }) => outcome === "fail")) return "invalid";
  const isUnknown = findings.some(({ outcome }) => outcome === "unknown");
  return isUnknown ? "unknown" : "valid";
}
