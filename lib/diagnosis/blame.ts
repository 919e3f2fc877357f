/** Derives from a run's cause which node made the mistake, and how a replay would show it again. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { ValueCause } from "./detectors/cause.ts";
import { missingAddition } from "./detectors/missing_value.ts";
import { clientOf, isClient } from "./messages/table.ts";
import type { Fault } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { all } from "../runtimes/runtimes.ts";
import { type AnyCause, isRisk } from "./words/cause_lines.ts";
import { causesOfTest, problemsOf } from "./test_causes.ts";

/** The maximum number of a cause's messages that a replay marks. */
const MAX_MESSAGES = 20;
/** The causes that lie in a node's use of a key-value store. */
export const STORE_CAUSES: readonly AnyCause["kind"][] = [
  "overwrite",
  "stale-read",
  "ignored-conflict",
  "null-stored",
];

/** The behaviour that a replay looks for to tell whether a node fails again. */
export type Symptom =
  /** The node crashes with this error, or prints this invalid line. */
  | { kind: "crash" | "misprint"; text: string }
  /** The node sends the marked messages and replies again. */
  | { kind: "messages" }
  /** The node doesn't answer a marked request. */
  | { kind: "silence" }
  /**
   * The node makes no more attempts to send `value` to `dest` than in the
   * stored run.
   */
  | { kind: "withheld"; value: unknown; dest: string };

export interface Blame {
  node: string;
  /** The time of the mistake. */
  atMs: number;
  /** The operations that show the failure, at any node. */
  operations: readonly number[];
  /** The messages of the cause, by their numbers in `messages.jsonl`. */
  messages: readonly number[];
  /**
   * Undefined if replaying one node can't reproduce the failure, for example if
   * a reply was merely late.
   */
  symptom?: Symptom | undefined;
  /**
   * Whether the failure depends on thread scheduling, which a replay doesn't
   * control.
   */
  isRace?: boolean;
}

/** Returns `undefined` if all checks have passed, or if nothing points to a node. */
export function blameOf(
  result: TestResult,
  isStrict = false,
): Blame | undefined {
  const { outcome, faults: [fault], pipeEvents, threadSwitch } = result;
  if (outcome === "valid") return isStrict ? ofHint(result) : undefined;
  const exit = pipeEvents.find(({ e }) => e === "exit");
  const blame: Blame | undefined = exit
    ? {
      ...nodeAt(exit.node!, exit.t - (result.startUs ?? 0) / 1000),
      symptom: { kind: "crash", text: exit.text! },
    }
    : fault
    ? ofOutput(fault, result)
    : withThreadError(ofCause(result) ?? ofLastMessage(result), result);
  const isRace = threadSwitch !== undefined ||
    problemsOf(result)[0]?.kind === "data-race" ||
    blame && overlapsWithDataRace(blame, result) ||
    all("races").some(({ crash }) => crash?.test(exit?.text ?? ""));
  return blame && { ...blame, ...isRace && { isRace } };
}

/**
 * Returns the first cause that concerns the failed operations. Returns
 * `undefined` if a node crashed or printed invalid output, since that takes
 * priority.
 */
export function mainCauseOf(result: TestResult): AnyCause | undefined {
  const { faults, pipeEvents } = result;
  if (faults.length > 0 || pipeEvents.some(({ e }) => e === "exit")) {
    return undefined;
  }
  const causes = causesOfTest(result).filter((one) =>
    !isRisk(one) && !one.isUnrelated
  );
  // Prefer any other cause to a message storm, which may be unrelated to the
  // failure.
  return causes.find(({ kind }) => kind !== "storm") ?? causes[0];
}

function nodeAt(node: string, atMs: number): Blame {
  return { node, atMs, operations: [], messages: [] };
}

/**
 * Blames the node of the first hint, for a valid run that fails because of
 * `--strict`.
 */
function ofHint({ hints: [hint], history }: TestResult): Blame | undefined {
  const { operations = [] } = hint ?? {};
  const first = history.find(({ index }) => index === operations[0]);
  return first &&
    {
      ...nodeAt(first.node, first.invokedAt),
      operations,
      symptom: { kind: "messages" },
    };
}

/** Whether two of the failed operations ran at once in a node that has a data race. Any other data race may be harmless. */
function overlapsWithDataRace(
  { node, operations }: Blame,
  { races = [], history }: TestResult,
): boolean {
  const [first, second] = history.filter((one) =>
    one.node === node && operations.includes(one.index)
  );
  return races.some((race) => race.node === node) && second !== undefined &&
    second.invokedAt < first!.completedAt;
}

/** Blames the node whose output Maelstrom doesn't accept. */
function ofOutput(fault: Fault, { history }: TestResult): Blame {
  const { kind, nodes, atUs, goneClient, line } = fault;
  const entry = history.findLast((one) =>
    one.index === fault.operations?.[0] || clientOf(one) === goneClient
  );
  // A reply to an operation whose client is gone was only late.
  const isMisprint = kind === "misread-output" ||
    kind === "invalid-output" && !(goneClient && entry);
  return {
    ...nodeAt(nodes![0]!, entry?.invokedAt ?? (atUs ?? 0) / 1000),
    operations: entry ? [entry.index] : [],
    symptom: isMisprint
      ? { kind: "misprint", text: line }
      : kind === "malformed-reply"
      ? { kind: "messages" }
      : undefined,
  };
}

function ofCause(result: TestResult): Blame | undefined {
  const cause = mainCauseOf(result);
  if (cause === undefined) return undefined;
  const { kind, node, atMs, operations: affected = [] } = cause;
  const [problem] = problemsOf(result);
  const failed = problem?.operations ?? [];
  const blame: Blame = {
    node,
    atMs,
    operations: [
      ...new Set([...failed, ...affected.map(({ index }) => index)]),
    ],
    messages: cause.messages.slice(0, MAX_MESSAGES)
      .map(({ m }) => m + (result.setUp?.length ?? 0)),
  };
  if ("value" in cause) return { ...blame, ...ofValue(cause, result) };
  if (["circle", "storm", "undelivered", "late-input", "slow"].includes(kind)) {
    return blame;
  }
  // The messages don't show where the missing value got stuck, so start with
  // the node that accepted it from the client.
  const add = problem && missingAddition({ problem, history: result.history });
  if (add) {
    return {
      ...nodeAt(add.node, add.invokedAt),
      operations: [...failed, add.index],
    };
  }
  const first = result.history.find(({ index }) => index === failed[0]);
  const isSilence = !STORE_CAUSES.includes(kind) &&
    (!first || first.unanswered);
  return { ...blame, symptom: { kind: isSilence ? "silence" : "messages" } };
}

/**
 * Assigns the blame for a missing value. The cause names the node that lacks
 * the value, but if the value never reached that node, a sender is at fault.
 */
function ofValue(
  { kind, node: dest, value, messages, operations }: ValueCause,
  result: TestResult,
): Partial<Blame> {
  const symptom = { kind: "withheld", value, dest } as const;
  if (kind === "value-lost") return { node: messages[0]!.src, symptom };
  if (kind !== "value-not-sent" && kind !== "value-spreading") {
    return { symptom: { kind: "messages" } };
  }
  const [{ node: origin, invokedAt: atMs }] = operations as [HistoryEntry];
  const arrived = messages.filter(({ arrivals, dest }) =>
    arrivals > 0 && !dest.endsWith("-kv")
  );
  const holders = [origin, ...arrived.map(({ dest }) => dest)];
  const senders = new Set(
    result.messages.flatMap((one) => one.dest === dest ? one.src : []),
  );
  // Blame a node that had the value and sent other messages to `dest`: it
  // should have passed the value on.
  const sender = holders.length === 1
    ? origin
    : holders.find((id) => senders.has(id));
  return {
    node: sender ?? origin,
    atMs,
    symptom: sender && kind === "value-not-sent" ? symptom : undefined,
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

/**
 * Moves the blame to a thread's uncaught error, unless the messages prove an
 * independent mistake.
 */
function withThreadError(
  blame: Blame | undefined,
  result: TestResult,
): Blame | undefined {
  const { threadError: error } = result;
  const kind = mainCauseOf(result)?.kind;
  if (!error || kind && STORE_CAUSES.includes(kind)) return blame;
  if (error.node === blame?.node) return { ...blame, atMs: error.atMs };
  return kind === "value-lost" ? blame : nodeAt(error.node, error.atMs);
}
