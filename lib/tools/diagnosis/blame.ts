/**
 * Decides where to start debugging. The blame names the node for `gyre replay`,
 * and the filter selects the events for `gyre show`.
 */
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import type { RuleBlame } from "../../testing/causes/rules/rule.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import { clientOf, isClient } from "../../testing/causes/messages/message.ts";
import {
  lookUpOperations,
  type Subject,
} from "../../testing/causes/messages/subject.ts";
import type {
  Blame,
  Conditions,
  ReplayCheck,
} from "../../testing/causes/pointers.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import type { Rejection } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import {
  findCrash,
  findDeadThread,
  findExit,
  findSilencingError,
} from "./analysis/node_error.ts";
import { listProblems } from "./analysis/problems.ts";
import type { Summary } from "./analysis/summary.ts";
import type { Case } from "./case.ts";
import { findTellingNode, hasOwnData } from "./own_data.ts";
import { maxOperationsOf } from "./selection.ts";
import { STACK_RULES } from "./stacks/rules.ts";

/** The maximum number of a cause's messages that a replay marks. */
const MAX_MESSAGES = 20;

/**
 * A blame, and a filter for `gyre show` in case the blamed operations don't
 * show the failure.
 */
type BlameWithFilter = Blame & RuleBlame;

/** Returns the node at fault, if anything points to one, and the events that show the failure. */
export function assignBlame(
  run: Case,
  summary: Summary,
): { blame?: Blame; filter: Conditions } {
  const found = findBlame(run, summary);
  if (!found) return { filter: filterByLimits(summary) };
  const { filter: ownFilter, ...blame } = found;
  const filter = ownFilter ?? filterByBlame(blame, run);
  const isRace = STACK_RULES.some((rule) => rule.isRace?.(run, blame));
  return { blame: isRace ? { ...blame, isRace } : blame, filter };
}

function findBlame(
  run: Case,
  { strict }: Summary,
): BlameWithFilter | undefined {
  if (run.result.outcome !== "valid") return blameFailure(run);
  return strict ? blameHint(run) : undefined;
}

/**
 * Blames a crash first, then rejected output, and then the cause or an uncaught
 * error.
 */
function blameFailure(run: Case): BlameWithFilter | undefined {
  const { result } = run;
  const { rejections: [rejection], startUs = 0 } = result;
  const exit = findExit(result);
  if (exit) {
    // If Gyre has ended the node, as in an endless loop, no replay will exit.
    const symptom: ReplayCheck | undefined = findCrash(result)
      ? { kind: "crash", text: exit.text }
      : undefined;
    // An exit's time counts from the machine's start, but a blame's from the first request.
    const atMs = exit.t - startUs / 1000;
    return { ...blameNode(exit.node, atMs), symptom };
  }
  if (rejection) return blameOutput(rejection, result);
  return blameCauseOrError(run);
}

/** Weighs the main cause against an uncaught error in a thread. */
function blameCauseOrError(run: Case): BlameWithFilter | undefined {
  const { result, main: cause } = run;
  const { threadError } = result;
  const blame = cause ? blameCause(cause, run) : blameWithoutCause(run);
  // The cause's rule says whether the cause matters more than an uncaught
  // error: always, or only if the error was in another node.
  const outranksError = cause ? ALL_RULES[cause.kind].outranksError : undefined;
  if (!threadError || outranksError === "always") return blame;
  if (findSilencingError(result)) return blame;
  const { node, atMs } = threadError;
  // Both point to one node, so the error only adds its time and its log.
  if (node === blame?.node) return { ...blame, atMs, filter: { ends: [node] } };
  if (outranksError === "elsewhere") return blame;
  // An error that isn't tied to the failure may be harmless, so it is only the last resort.
  const isTied = threadError.silences || findDeadThread(result) !== undefined;
  return blame && !isTied ? blame : blameNode(node, atMs);
}

function blameNode(node: string, atMs: number): Blame {
  return { node, atMs, operations: [], messages: [] };
}

/**
 * Blames the node of the first hint, for a valid run that fails because of
 * `--strict`.
 */
function blameHint(
  { operations: [first], problem }: Subject,
): Blame | undefined {
  const { operations } = problem;
  if (!first || !operations) return undefined;
  return {
    ...blameNode(first.node, first.invokedAt),
    operations,
    symptom: { kind: "messages" },
  };
}

/** Blames the node whose output Maelstrom doesn't accept. */
function blameOutput(rejection: Rejection, { history }: TestResult): Blame {
  const { nodes: [node], operations = [], atUs, goneClient } = rejection;
  // A late reply names no operation, but the client that had timed out.
  const operation = history.findLast((entry) =>
    entry.index === operations[0] || clientOf(entry) === goneClient
  );
  // Only a line that made Maelstrom ignore its node has a time.
  const printedMs = atUs === undefined ? 0 : atUs / 1000;
  return {
    ...blameNode(node, operation?.invokedAt ?? printedMs),
    operations: operation ? [operation.index] : [],
    symptom: chooseReplayCheck(rejection, operation),
  };
}

/** Chooses the symptom that a replay must show to count as a reproduction. */
function chooseReplayCheck(
  rejection: Rejection,
  operation: HistoryEntry | undefined,
): ReplayCheck | undefined {
  const { kind, goneClient, line } = rejection;
  if (kind === "malformed-reply") return { kind: "messages" };
  // A reply to an operation whose client is gone was only late.
  const wasLate = goneClient !== undefined && operation !== undefined;
  return traitsOf(rejection).isMisprint && !wasLate
    ? { kind: "misprint", text: line }
    : undefined;
}

function blameCause(cause: AnyCause, subject: Subject): BlameWithFilter {
  const { kind, node, atMs, messages, operations = [] } = cause;
  const failed = subject.problem.operations ?? [];
  const affected = operations.map(({ index }) => index);
  return {
    node,
    atMs,
    operations: [...new Set([...failed, ...affected])],
    messages: messages.slice(0, MAX_MESSAGES).map(({ m }) => m),
    ...ALL_RULES[kind].blame(cause, subject),
  };
}

/**
 * Blames a node although the messages show no cause, as after a failed set-up
 * or an endless loop. The time of the last message is then the best clue.
 */
function blameWithoutCause(run: Case): Blame | undefined {
  const { result } = run;
  // No rule explains a user's finding, so its operations are the clue.
  const named = hasOwnData(run) ? run.operations : [];
  const tellingNode = named.length > 0 ? findTellingNode(run) : undefined;
  const nodeOfProblem = tellingNode ?? listProblems(result)[0]?.nodes?.[0];
  const nodeWithStacks = result.stacks?.[0]?.node;
  const node = result.looping ?? nodeOfProblem ?? nodeWithStacks ??
    findNodeInSetUp(result);
  if (node === undefined) return undefined;
  const last = result.messages.at(-1);
  const operations = named.map(({ index }) => index);
  return { ...blameNode(node, last ? last.sentUs / 1000 : 0), operations };
}

/** Returns the node of the last message, if the run ended before its first operation. */
function findNodeInSetUp(
  { messages, history }: TestResult,
): string | undefined {
  const last = messages.at(-1);
  if (last === undefined || history.length > 0) return undefined;
  return [last.src, last.dest].find((id) => !isClient(id));
}

/** Returns a filter for the blamed operations, or else for the blamed node. */
function filterByBlame(
  blame: Blame,
  run: Case,
): Conditions {
  const { history, rejections } = run.result;
  const shown = blame.operations.slice(0, maxOperationsOf(run));
  const operations = shown.sort((a, b) => a - b);
  const entries = lookUpOperations(history, operations);
  if (!isNonEmpty(entries)) return { ends: [blame.node] };
  // A rejected line may be the reply, so the range must not end before it.
  const lacksReply = entries.some(({ unanswered }) => unanswered) &&
    rejections.length === 0;
  if (!lacksReply) return { operations };
  // `--operation` prints the events up to the reply. As there is no reply, stop
  // at the client's timeout.
  return { operations, toMs: lastItem(entries).invokedAt + CLIENT_TIMEOUT_MS };
}

/**
 * Returns a filter for a missed limit. It selects the slowest value if a
 * latency was too high, and else the most frequent type of message.
 */
function filterByLimits({ limits, traffic }: Summary): Conditions {
  const missed = limits.filter(({ met }) => !met).map(({ figure }) => figure);
  if (missed.length === 0 || traffic === undefined) return {};
  const { slowest, typical, types: [frequent] } = traffic;
  const missesLatency = missed.some((figure) =>
    figure !== "messagesPerOperation"
  );
  if (slowest && missesLatency) {
    const { value, startMs, totalMs } = slowest;
    return { value: String(value), toMs: startMs + totalMs };
  }
  if (frequent === undefined) return {};
  // Narrow the messages down to those that spread one typical value.
  const value = typical ? String(typical.value) : undefined;
  return { types: [frequent.type], value, fromMs: typical?.startMs ?? 0 };
}
