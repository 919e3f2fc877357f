/** Decides where to start debugging: the node for `gyre replay`, and the filter for `gyre show`. */
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import type { Rejection } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { exitOf } from "./analysis/node_error.ts";
import type { Blame, Conditions } from "../../testing/explain/pointers.ts";
import { problemsOf } from "./analysis/problems.ts";
import type { Summary } from "./analysis/summary.ts";
import type { Case } from "./case.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import { clientOf, isClient } from "../../testing/explain/messages/message.ts";
import {
  lookUpOperations,
  type Subject,
} from "../../testing/explain/messages/subject.ts";
import { MAX_OPERATIONS } from "./selection.ts";
import type { RuleBlame } from "../../testing/explain/causes/rule.ts";
import { STACK_RULES } from "./stacks/rules.ts";

/** The maximum number of a cause's messages that a replay marks. */
const MAX_MESSAGES = 20;

/** A blame, and the events that show the failure if those are not its operations. */
type Filtered = Blame & RuleBlame;

/** Returns the node at fault, if anything points to one, and the events that show the failure. */
export function blameOf(
  run: Case,
  summary: Summary,
): { blame?: Blame; filter: Conditions } {
  const { result } = run;
  const found: Filtered | false | undefined = result.outcome === "valid"
    ? summary.strict && ofHint(run)
    : ofFailure(run);
  if (!found) return { filter: filterOfLimits(summary) };
  const { filter = filterOf(found, result), ...blame } = found;
  const isRace = STACK_RULES.some((rule) => rule.isRace?.(run, blame));
  return { blame: { ...blame, ...isRace && { isRace } }, filter };
}

function ofFailure(run: Case): Filtered | undefined {
  const { result, main: cause } = run;
  const { rejections: [rejection], threadError: error, startUs = 0 } = result;
  const exit = exitOf(result);
  if (exit) {
    const symptom = { kind: "crash", text: exit.text! } as const;
    return { ...nodeAt(exit.node!, exit.t - startUs / 1000), symptom };
  }
  if (rejection) return ofOutput(rejection, result);
  const blame = cause ? ofCause(cause, run) : ofLastMessage(result);
  const outranks = cause && ALL_RULES[cause.kind].outranksError;
  if (!error || outranks === "always") return blame;
  const { node, atMs } = error;
  if (node === blame?.node) return { ...blame, atMs, filter: { ends: [node] } };
  return outranks === "elsewhere" ? blame : nodeAt(node, atMs);
}

function nodeAt(node: string, atMs: number): Blame {
  return { node, atMs, operations: [], messages: [] };
}

/**
 * Blames the node of the first hint, for a valid run that fails because of
 * `--strict`.
 */
function ofHint({ operations: [first], problem }: Subject): Blame | undefined {
  return first && {
    ...nodeAt(first.node, first.invokedAt),
    operations: problem.operations!,
    symptom: { kind: "messages" },
  };
}

/** Blames the node whose output Maelstrom doesn't accept. */
function ofOutput(rejection: Rejection, { history }: TestResult): Blame {
  const { kind, nodes, atUs, goneClient, line } = rejection;
  const entry = history.findLast((one) =>
    one.index === rejection.operations?.[0] || clientOf(one) === goneClient
  );
  // A reply to an operation whose client is gone was only late.
  const isMisprint = kind === "misread-output" ||
    kind === "invalid-output" && !(goneClient && entry);
  return {
    ...nodeAt(nodes[0], entry?.invokedAt ?? (atUs ?? 0) / 1000),
    operations: entry ? [entry.index] : [],
    symptom: isMisprint
      ? { kind: "misprint", text: line }
      : kind === "malformed-reply"
      ? { kind: "messages" }
      : undefined,
  };
}

function ofCause(cause: AnyCause, subject: Subject): Filtered {
  const { kind, node, atMs, messages, operations = [] } = cause;
  const failed = subject.problem.operations ?? [];
  return {
    node,
    atMs,
    operations: [...new Set(failed.concat(operations.map((one) => one.index)))],
    messages: messages.slice(0, MAX_MESSAGES).map(({ m }) => m),
    ...ALL_RULES[kind].blame(cause, subject),
  };
}

/** Without a cause, as in a failed set-up or an endless loop, the last exchange with a client is the best clue. */
function ofLastMessage(result: TestResult): Blame | undefined {
  const { looping, stacks, messages, history } = result;
  const last = messages.at(-1);
  const inSetUp = last && history.length === 0 ? [last.src, last.dest] : [];
  const node = looping ?? problemsOf(result)[0]?.nodes?.[0] ??
    stacks?.[0]?.node ??
    inSetUp.find((id) => !isClient(id));
  return node === undefined
    ? undefined
    : nodeAt(node, (last?.sentUs ?? 0) / 1000);
}

/** Selects the blamed operations, or else the node. */
function filterOf(
  blame: Blame,
  { history, rejections }: TestResult,
): Conditions {
  const operations = blame.operations.slice(0, MAX_OPERATIONS).sort((a, b) =>
    a - b
  );
  const entries = lookUpOperations(history, operations);
  if (entries.length === 0) return { ends: [blame.node] };
  // `--operation` prints events until the reply. Without one, stop at the client's timeout.
  return entries.some(({ unanswered }) => unanswered) && rejections.length === 0
    ? { operations, toMs: entries.at(-1)!.invokedAt + CLIENT_TIMEOUT_MS }
    : { operations };
}

/** Selects the slowest value after a missed latency, and the most frequent type after too many messages. */
function filterOfLimits({ limits, traffic }: Summary): Conditions {
  const missed = limits.filter(({ met }) => !met).map(({ figure }) => figure);
  const { slowest, typical, types: [frequent] = [] } = traffic ?? {};
  if (slowest && missed.some((figure) => figure !== "messagesPerOperation")) {
    const { value, startMs, totalMs } = slowest;
    return { value: String(value), toMs: startMs + totalMs };
  }
  if (missed.length === 0 || frequent === undefined) return {};
  const value = typical ? String(typical.value) : undefined;
  return { types: [frequent.type], value, fromMs: typical?.startMs ?? 0 };
}
